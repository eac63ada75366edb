package io.barnabas.log.directory;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The checkpoints, marker files and folder names of a data directory.
 *
 * @param offsetCheckpoints the log start offsets and recovery points
 * @param cleanerCheckpoint the offsets below which the logs are compacted
 * @param deferredFsyncTopics the topics that may have lost acknowledged records in a crash
 * @param failure the marker that shows whether the directory failed when it was last used
 */
public record DirectoryFiles(
    Disk disk,
    PartitionFolders folders,
    OffsetCheckpoints offsetCheckpoints,
    HighWatermarkCheckpoint watermarks,
    CleanerCheckpoint cleanerCheckpoint,
    DeferredFsyncTopics deferredFsyncTopics,
    FailureMarker failure) {
  public static DirectoryFiles read(Disk disk, Path path, boolean wasCleanlyClosed)
      throws IOException {
    PartitionFolders folders = new PartitionFolders(disk, path);
    return new DirectoryFiles(
        disk,
        folders,
        new OffsetCheckpoints(disk, path, folders, wasCleanlyClosed),
        new HighWatermarkCheckpoint(disk, path),
        new CleanerCheckpoint(disk, path),
        new DeferredFsyncTopics(disk, path),
        new FailureMarker(disk, path));
  }
}
