package io.barnabas.quorum.ratis;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.ratis.group.RatisGroup;
import io.barnabas.quorum.ratis.group.ReplicationProgress;
import java.io.IOException;
import org.apache.ratis.server.RaftServer;

/**
 * Ends this node's leadership if Ratis sends nothing to a member any more. The next leader sends to
 * all members. For the supervisor's thread.
 */
final class ForgottenMembers {
  /** A state that is seen in fewer rounds than this may pass by itself. */
  private static final int MIN_ROUNDS = 5;

  private int rounds;

  /** To be called in each round. Returns whether it has tried to end the leadership. */
  boolean endLeadership(
      RatisGroup group, ReplicationProgress progress, RaftServer.Division division)
      throws IOException {
    rounds = progress.isMemberForgotten() ? rounds + 1 : 0;
    if (rounds < MIN_ROUNDS) {
      return false;
    }
    rounds = 0;
    QuorumLogger.LOG.info(
        "Ratis sends nothing to a member of the quorum any more: its leadership restarts");
    if (division.getRaftConf().getCurrentPeers().size() == 1) {
      group.restart();
    } else if (!group.handOver()) {
      QuorumLogger.LOG.info("No other voter is ready to lead; tried again soon");
    }
    return true;
  }
}
