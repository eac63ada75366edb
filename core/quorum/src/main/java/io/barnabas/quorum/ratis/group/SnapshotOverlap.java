package io.barnabas.quorum.ratis.group;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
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
   * Makes this node a follower in the term of the snapshot's sender, with a heartbeat in that
   * leader's name. A node that still leads or campaigns in an older term could otherwise append
   * entries while its log is being prepared.
   */
  static void followSender(RaftServer.Division member, InstallSnapshotRequestProto request)
      throws IOException {
    if (isForGroupOf(member, request)
        && request.getLeaderTerm() > member.getInfo().getCurrentTerm()) {
      member
          .getRaftServer()
          .appendEntries(
              AppendEntriesRequestProto.newBuilder()
                  .setServerRequest(request.getServerRequest())
                  .setLeaderTerm(request.getLeaderTerm())
                  .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                  // Any other heartbeat would end the startup of a member that is still joining.
                  .setInitializing(true)
                  .build());
    }
  }

  /**
   * Commits or truncates the log as the snapshot demands, and returns the request to pass to Ratis.
   * No entry may be on its way into the log until Ratis has processed that request.
   */
  static InstallSnapshotRequestProto resolve(
      RaftServer.Division follower, InstallSnapshotRequestProto request) {
    RaftLog log = follower.getRaftLog();
    TermIndex snapshotEnd = TermIndex.valueOf(request.getSnapshotChunk().getTermIndex());
    long index = snapshotEnd.getIndex();
    if (!isFromCurrentLeader(follower, request)
        || (log.getLastCommittedIndex() >= index && log.getNextIndex() > index + 1)) {
      return withoutMembers(request);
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
    return isForGroupOf(follower, request)
        && request.getLeaderTerm() >= follower.getInfo().getCurrentTerm()
        && !follower.getInfo().isLeader();
  }

  private static boolean isForGroupOf(
      RaftServer.Division member, InstallSnapshotRequestProto request) {
    return ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId())
        .equals(member.getMemberId().getGroupId());
  }

  /**
   * Removes the members from a request whose snapshot will not be installed. Ratis would revert to
   * those members even if the sender is deposed, and write their file while it applies the log's
   * entries.
   */
  private static InstallSnapshotRequestProto withoutMembers(InstallSnapshotRequestProto request) {
    return request.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
  }
}
