package io.barnabas.quorum.ratis;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.ratis.group.RaftNode;
import io.barnabas.quorum.ratis.group.RatisGroup;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;

/**
 * Computes the factor by which this node lengthens its election timeouts. It is the larger of two
 * factors. Not thread-safe.
 *
 * <ul>
 *   <li>An election that takes longer than the timeout is interrupted by the next one, which costs
 *       more fsyncs. So the election factor doubles when elections follow each other or a vote is
 *       slow to store, and halves after a calm period.
 *   <li>A leader on an overloaded machine pauses now and then. So the load factor follows how late
 *       this node's threads wake up, and falls as soon as they are on time again.
 * </ul>
 */
final class ElectionBackoff {
  private static final int MAX_FACTOR = 16;

  /**
   * The largest factor by which CPU load lengthens the election timeouts. With the default setting,
   * it gives about the timeout of Kafka's voters.
   */
  private static final int MAX_LOAD_FACTOR = 8;

  private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * The ratio of the longest expected process pause to the average wake-up delay of threads.
   * Measured beside 30 busy loops: threads woke 5 ms late on average, and processes paused for a
   * second.
   */
  private static final int PAUSE_PER_LATENESS = 256;

  /**
   * The cap on one measured wake-up delay, which keeps a single long pause from dominating the
   * average.
   */
  private static final long MAX_LATENESS_NANOS = TimeUnit.MILLISECONDS.toNanos(12);

  private static final int AVERAGED_ROUNDS = 16;

  private final long timeoutNanos;
  private OptionalLong term = OptionalLong.empty();
  private OptionalLong electedNanos = OptionalLong.empty();
  private long changedNanos;
  private int electionFactor = 1;
  private long latenessNanos;
  private int loadFactor = 1;

  /** Starts with a factor of 1, that is, with the configured minimum election timeout. */
  ElectionBackoff(int electionTimeoutMinMs) {
    timeoutNanos = TimeUnit.MILLISECONDS.toNanos(electionTimeoutMinMs);
  }

  /**
   * Recomputes the factor for the election timeouts and applies it to the running Raft group. The
   * supervisor calls this in each round.
   */
  void updateTimeoutFactor(
      RatisGroup group, RaftServer.Division division, long lateNanos, long nowNanos) {
    long currentTerm = division.getInfo().getCurrentTerm();
    boolean led = group.leadership().leaderId().isPresent();
    RaftNode node = group.node();
    node.stretchTimeouts(
        updateTimeoutFactor(currentTerm, led, lateNanos, node.takeMaxVoteWriteNanos(), nowNanos));
  }

  /**
   * Updates and returns the factor for the election timeouts from one round's observations.
   *
   * @param led whether a leader is known
   * @param lateNanos by how much this round began late; negative if early
   * @param voteNanos the longest time that storing a vote has taken since the last round
   */
  int updateTimeoutFactor(
      long currentTerm, boolean led, long lateNanos, long voteNanos, long nowNanos) {
    int before = factor();
    updateElectionFactor(currentTerm, voteNanos, nowNanos);
    updateLoadFactor(led, lateNanos);
    if (factor() != before) {
      QuorumLogger.LOG.debug("The election timeouts are now {} times their setting", factor());
    }
    return factor();
  }

  private int factor() {
    return Math.max(electionFactor, loadFactor);
  }

  /**
   * Doubles the election factor if elections follow each other quickly or storing a vote was slow,
   * and halves it after a calm period. A node that cannot reach its peers sees no elections,
   * because a new term needs a majority in the pre-vote.
   */
  private void updateElectionFactor(long currentTerm, long voteNanos, long nowNanos) {
    boolean isNewTerm = term.isPresent() && term.getAsLong() != currentTerm;
    boolean followsAnother = electedNanos.stream().anyMatch(nanos -> isRecent(nanos, nowNanos));
    term = OptionalLong.of(currentTerm);
    if (isNewTerm) {
      electedNanos = OptionalLong.of(nowNanos);
    }
    if ((isNewTerm && followsAnother) || voteNanos > electionFactor * timeoutNanos / 2) {
      electionFactor = Math.min(2 * electionFactor, MAX_FACTOR);
      changedNanos = nowNanos;
    } else if (electionFactor > 1 && !isRecent(changedNanos, nowNanos)) {
      electionFactor /= 2;
      changedNanos = nowNanos;
    }
  }

  /**
   * Returns whether the given time is within the calm period before now. That period grows with the
   * timeouts, because longer timeouts spread repeated elections further apart.
   */
  private boolean isRecent(long nanos, long nowNanos) {
    return nowNanos - nanos < CALM_NANOS + 2 * timeoutNanos * factor();
  }

  /**
   * Updates the load factor from the average delay with which this node's threads wake up. The
   * factor does not rise while there is no leader, so that a startup on a busy machine is not
   * delayed.
   */
  private void updateLoadFactor(boolean led, long lateNanos) {
    if (lateNanos >= 0) {
      latenessNanos += (Math.min(lateNanos, MAX_LATENESS_NANOS) - latenessNanos) / AVERAGED_ROUNDS;
    }
    int most = led ? MAX_LOAD_FACTOR : loadFactor;
    loadFactor = 1;
    while (loadFactor < most && loadFactor * timeoutNanos < PAUSE_PER_LATENESS * latenessNanos) {
      loadFactor *= 2;
    }
  }
}
