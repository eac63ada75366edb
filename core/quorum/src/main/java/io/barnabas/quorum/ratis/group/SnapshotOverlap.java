package io.barnabas.quorum.ratis.group;

import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ProtoUtils;

/**
 * Prepares a follower's log for a leader's snapshot that the log already reaches. A leader sends
 * such a snapshot to a member that joins, and repeats a slow one. Ratis (3.3.0) assumes that the
 * log ends before any snapshot that the follower has not committed. If the log is longer, its next
 * append fails and stops it for good, or it keeps entries that the snapshot contradicts.
 */
final class SnapshotOverlap {
  private SnapshotOverlap() {}

  /**
   * Commits or truncates the log as the snapshot demands, and returns the request to pass to Ratis.
   * No entry may be on its way into the log until Ratis has processed that request.
   */
  static InstallSnapshotRequestProto resolve(
      RaftServer.Division follower, InstallSnapshotRequestProto request) {
    RaftLog log = follower.getRaftLog();
    TermIndex snapshotEnd = TermIndex.valueOf(request.getSnapshotChunk().getTermIndex());
    long index = snapshotEnd.getIndex();
    if (log.getLastCommittedIndex() >= index && log.getNextIndex() > index + 1) {
      return withoutMembers(request);
    }
    if (!isFromCurrentLeader(follower, request)) {
      return request;
    }
    TermIndex own = log.getTermIndex(index);
    if (snapshotEnd.equals(own)) {
      // A snapshot has only committed entries, and the log has the same ones. Once they are
      // committed here too, Ratis responds that it needs no snapshot.
      log.updateCommitIndex(index, request.getLeaderTerm(), /* isLeader= */ false);
      return withoutMembers(request);
    }
    if (own != null && log.getLastCommittedIndex() < index) {
      // Another entry is committed at this index, so neither ours nor a later one ever will be.
      log.truncate(index).join();
    }
    return request;
  }

  private static boolean isFromCurrentLeader(
      RaftServer.Division follower, InstallSnapshotRequestProto request) {
    return ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId())
            .equals(follower.getMemberId().getGroupId())
        && request.getLeaderTerm() >= follower.getInfo().getCurrentTerm()
        && !follower.getInfo().isLeader();
  }

  /**
   * Removes the members from the request, because this node learns them from its log. Ratis would
   * revert to the request's members, and write their file while it applies the log's entries.
   */
  private static InstallSnapshotRequestProto withoutMembers(InstallSnapshotRequestProto request) {
    return request.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
  }
}
