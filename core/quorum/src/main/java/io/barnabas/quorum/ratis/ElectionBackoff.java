package io.barnabas.quorum.ratis;

import io.barnabas.quorum.QuorumLogger;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Decides by which factor this node stretches its election timeouts. An election that takes longer
 * than the timeout is interrupted by the next one, which costs more fsyncs and processor time. So
 * the factor doubles when signs of slowness follow each other, and halves after a calm time. One
 * election or one pause alone changes nothing. For one thread.
 */
final class ElectionBackoff {
  static final int MAX_FACTOR = 16;

  private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final long timeoutNanos;
  private OptionalLong term = OptionalLong.empty();
  private OptionalLong signNanos = OptionalLong.empty();
  private long changedNanos;
  private int factor = 1;

  /** Begins with a factor of 1 for this shortest election timeout. */
  ElectionBackoff(int electionTimeoutMinMs) {
    timeoutNanos = TimeUnit.MILLISECONDS.toNanos(electionTimeoutMinMs);
  }

  /**
   * Returns the factor. To be called in each round. A new term needs a majority in the pre-vote, so
   * a node that merely lacks its peers does not back off.
   *
   * @param pauseNanos by how much this round began late
   * @param voteNanos the longest time that storing a vote has taken since the last round
   */
  int look(long currentTerm, long pauseNanos, long voteNanos, long nowNanos) {
    int before = factor;
    boolean isNewTerm = term.isPresent() && term.getAsLong() != currentTerm;
    term = OptionalLong.of(currentTerm);
    if (isNewTerm || isSlow(pauseNanos)) {
      noteSign(nowNanos);
    }
    while (isSlow(voteNanos) && factor < MAX_FACTOR) {
      change(2 * factor, nowNanos);
    }
    if (factor > 1 && !isRecent(changedNanos, nowNanos) && !hasRecentSign(nowNanos)) {
      change(factor / 2, nowNanos);
    }
    if (factor != before) {
      QuorumLogger.LOG.debug("The election timeouts are now {} times their setting", factor);
    }
    return factor;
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
    return nowNanos - nanos < CALM_NANOS + 2 * factor * timeoutNanos;
  }

  private void change(int newFactor, long nowNanos) {
    factor = newFactor;
    changedNanos = nowNanos;
  }
}
