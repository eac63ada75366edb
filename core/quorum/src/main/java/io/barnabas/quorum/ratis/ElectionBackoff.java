package io.barnabas.quorum.ratis;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.ratis.group.RaftNode;
import io.barnabas.quorum.ratis.group.RatisGroup;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;

/**
 * Decides by which factor this node stretches its election timeouts. An election that takes longer
 * than the timeout is interrupted by the next one, which costs more fsyncs and processor time. So
 * the factor doubles when signs of slowness follow each other, and halves after a calm time. One
 * quick election or one pause alone changes nothing. The factor also rises ahead of any election
 * while this node's threads keep waking late, because a leader on such a machine pauses now and
 * then. For one thread.
 */
final class ElectionBackoff {
  private static final int MAX_FACTOR = 16;

  private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Beside 30 busy loops threads woke 5 ms late on average, and processes paused for a second. */
  private static final int PAUSE_PER_LATENESS = 256;

  /** Keeps one long pause from dominating the average. */
  private static final long MAX_LATENESS_NANOS = TimeUnit.MILLISECONDS.toNanos(12);

  private static final int AVERAGED_ROUNDS = 16;

  /** With the default setting, this gives about the timeout of Kafka's voters. */
  private static final int MAX_FACTOR_FOR_LOAD = 8;

  private final long timeoutNanos;
  private long latenessNanos;
  private OptionalLong term = OptionalLong.empty();
  private OptionalLong signNanos = OptionalLong.empty();
  private long changedNanos;
  private int factor = 1;

  /** Begins with a factor of 1 for this shortest election timeout. */
  ElectionBackoff(int electionTimeoutMinMs) {
    timeoutNanos = TimeUnit.MILLISECONDS.toNanos(electionTimeoutMinMs);
  }

  /** Stretches the timeouts of a running group. To be called in each round. */
  void look(RatisGroup group, RaftServer.Division division, long pauseNanos, long nowNanos) {
    long currentTerm = division.getInfo().getCurrentTerm();
    boolean led = group.leadership().leaderId().isPresent();
    RaftNode node = group.node();
    node.stretchTimeouts(look(currentTerm, led, pauseNanos, node.takeVoteNanos(), nowNanos));
  }

  /**
   * Returns the factor. A new term needs a majority in the pre-vote, so a node that merely lacks
   * its peers does not back off.
   *
   * @param led whether a leader is known
   * @param pauseNanos by how much this round began late; negative if early
   * @param voteNanos the longest time that storing a vote has taken since the last round
   */
  int look(long currentTerm, boolean led, long pauseNanos, long voteNanos, long nowNanos) {
    int before = factor;
    boolean isNewTerm = term.isPresent() && term.getAsLong() != currentTerm;
    term = OptionalLong.of(currentTerm);
    if (isNewTerm || isSlow(pauseNanos)) {
      noteSign(nowNanos);
    }
    // Storing a vote is a part of each election, but one write may have been a rare stall.
    while (isSlow(voteNanos) && factor < Math.min(4 * before, MAX_FACTOR)) {
      change(2 * factor, nowNanos);
    }
    int forLoad = factorForLoad(pauseNanos);
    if (led && forLoad >= factor) {
      change(forLoad, nowNanos);
    }
    if (factor > 1 && !isRecent(changedNanos, nowNanos) && !hasRecentSign(nowNanos)) {
      change(factor / 2, nowNanos);
    }
    if (factor != before) {
      QuorumLogger.LOG.debug("The election timeouts are now {} times their setting", factor);
    }
    return factor;
  }

  private int factorForLoad(long pauseNanos) {
    if (pauseNanos >= 0) {
      latenessNanos += (Math.min(pauseNanos, MAX_LATENESS_NANOS) - latenessNanos) / AVERAGED_ROUNDS;
    }
    int needed = 1;
    while (needed * timeoutNanos < PAUSE_PER_LATENESS * latenessNanos
        && needed < MAX_FACTOR_FOR_LOAD) {
      needed *= 2;
    }
    return needed;
  }

  /** Whether a delay takes as long as the interval between a leader's heartbeats would. */
  private boolean isSlow(long nanos) {
    return nanos > factor * timeoutNanos / 2;
  }

  private void noteSign(long nowNanos) {
    // A node that was frozen sees its pause and the new term together.
    if (signNanos.isPresent() && nowNanos - signNanos.getAsLong() < timeoutNanos) {
      return;
    }
    if (hasRecentSign(nowNanos)) {
      change(Math.min(2 * factor, MAX_FACTOR), nowNanos);
    }
    signNanos = OptionalLong.of(nowNanos);
  }

  private boolean hasRecentSign(long nowNanos) {
    return signNanos.isPresent() && isRecent(signNanos.getAsLong(), nowNanos);
  }

  /** The longer the timeouts, the further apart are the elections of one storm. */
  private boolean isRecent(long nanos, long nowNanos) {
    return nowNanos - nanos < CALM_NANOS + 2 * timeoutNanos * factor;
  }

  private void change(int newFactor, long nowNanos) {
    factor = newFactor;
    changedNanos = nowNanos;
  }
}
