package io.barnabas.replica.fetcher;

import java.util.concurrent.TimeUnit;

/**
 * The pause before a stream or a subscription that has ended is tried again. It doubles for as long
 * as the attempts stay short. Not thread-safe.
 */
final class RetryPause {
  private static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(30);

  private long pauseNanos;
  private long beganNanos;
  private long notBeforeNanos;

  RetryPause(long nowNanos) {
    notBeforeNanos = nowNanos;
  }

  boolean isOver(long nowNanos) {
    return nowNanos - notBeforeNanos >= 0;
  }

  /** Begins the shortest pause, after a decision to make no attempt. */
  void recordAttemptSkipped(long nowNanos) {
    notBeforeNanos = nowNanos + FIRST_NANOS;
  }

  void recordAttemptBegan(long nowNanos) {
    beganNanos = nowNanos;
  }

  void recordAttemptEnded(long nowNanos) {
    boolean wasLong = nowNanos - beganNanos >= MAX_NANOS;
    pauseNanos = wasLong ? FIRST_NANOS : Math.clamp(2 * pauseNanos, FIRST_NANOS, MAX_NANOS);
    notBeforeNanos = nowNanos + pauseNanos;
  }
}
