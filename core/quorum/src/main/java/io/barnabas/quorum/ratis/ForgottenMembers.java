package io.barnabas.quorum.ratis;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.ratis.group.RatisGroup;
import io.barnabas.quorum.ratis.group.ReplicationProgress;
import java.io.IOException;
import org.apache.ratis.server.RaftServer;

/**
 * Ends this node's leadership if Ratis has stopped replicating to a member, because a new leader
 * replicates to all members again. Only the supervisor's thread may use this class.
 */
final class ForgottenMembers {
  /**
   * The number of consecutive supervisor rounds for which a member must be left out of replication
   * before the leader steps down. A shorter gap may resolve itself.
   */
  private static final int MIN_ROUNDS = 5;

  private int rounds;

  /**
   * Transfers the leadership, or restarts Raft on an only voter, if a member has been left out of
   * replication for several rounds. Returns whether it tried to. The supervisor calls this in each
   * round.
   */
  boolean stepDownIfMemberNotReplicated(
      RatisGroup group, ReplicationProgress progress, RaftServer.Division division)
      throws IOException {
    rounds = progress.isAnyMemberWithoutSender() ? rounds + 1 : 0;
    if (rounds < MIN_ROUNDS) {
      return false;
    }
    rounds = 0;
    QuorumLogger.LOG.info(
        "Ratis sends nothing to a member of the quorum any more: its leadership restarts");
    if (division.getRaftConf().getCurrentPeers().size() == 1) {
      group.restart();
    } else if (!group.transferLeadership()) {
      QuorumLogger.LOG.info("No other voter is ready to lead; tried again soon");
    }
    return true;
  }
}
