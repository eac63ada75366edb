package io.barnabas.quorum.ratis.group;

import io.barnabas.quorum.QuorumLogger;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;

/**
 * When it has committed other entries, the leader appends one that holds the commit index. Ratis
 * calls it a metadata entry, but it has nothing of the cluster's metadata.
 */
final class CommitEntries {
  private CommitEntries() {}

  /** Whether a commit entry is still to follow this log's end, even if nothing is proposed. */
  static boolean isOneDue(RaftLog log) {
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
