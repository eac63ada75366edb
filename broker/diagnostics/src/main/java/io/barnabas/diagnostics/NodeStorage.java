package io.barnabas.diagnostics;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.reports.node.DiskState;

/**
 * The replicas and log directories of this node.
 *
 * @param hungNanos a disk that has not responded for this long is hung
 */
public record NodeStorage(Replicas replicas, LogDirectories directories, long hungNanos) {
  /** Returns whether the directory's disk is failed, hung, full or OK. Does not block. */
  DiskState stateOf(LogDirectory directory) {
    if (directory.failure().isPresent()) {
      return DiskState.FAILED;
    } else if (directory.oldestDiskCallNanos() > hungNanos) {
      return DiskState.HUNG;
    }
    return directories.fullDirectoryIds().contains(directories.idOf(directory))
        ? DiskState.FULL
        : DiskState.OK;
  }
}
