package io.barnabas.quorum.ratis.group;

import io.barnabas.quorum.QuorumLogger;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;

/**
 * Inspects Ratis's commit entries. After committing other entries, the leader appends one that
 * holds the commit index. Ratis calls it a metadata entry, but it is unrelated to the cluster
 * metadata.
 */
final class CommitEntries {
  private CommitEntries() {}

  /**
   * Returns whether the leader will still append an entry with the commit index to this log, even
   * if nothing more is proposed.
   */
  static boolean isCommitEntryDue(RaftLog log) {
    // The commit of index 0 gets no entry.
    long covered = 0;
    try {
      for (long index = log.getNextIndex() - 1; index > covered; index--) {
        LogEntryProto entry = log.get(index);
        if (entry == null) {
          return false; // A snapshot has replaced it.
        }
        if (!entry.hasMetadataEntry()) {
          return true;
        }
        covered = Math.max(covered, entry.getMetadataEntry().getCommitIndex());
      }
      return false;
    } catch (RaftLogIOException e) {
      QuorumLogger.LOG.warn("The end of the quorum's log cannot be read: {}", e.getMessage());
      return false;
    }
  }
}
