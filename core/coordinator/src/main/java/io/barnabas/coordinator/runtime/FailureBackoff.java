package io.barnabas.coordinator.runtime;

import io.barnabas.world.Clock;
import io.barnabas.world.RareLog;
import java.util.concurrent.TimeUnit;

/**
 * The recent failures of a shard. Limits their log lines, and says how long the next load waits
 * after a defect. For one thread at a time.
 */
final class FailureBackoff {
  /** The pause after the first defect in a state that was served. */
  private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The pause after a defect that recurs. A shard that is served for as long is sound. */
  static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The pause between two log lines about the same failure. */
  private static final long LOG_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(10);

  private static final int MAX_LOGGED = 16;

  private final RareLog lines;
  private volatile long pauseNanos = MIN_PAUSE_NANOS;

  FailureBackoff(Clock clock) {
    lines = new RareLog(clock, LOG_PAUSE_NANOS, MAX_LOGGED);
  }

  /** Whether a line about the failure may be logged now. If so, it counts as logged. */
  boolean isDue(Throwable failure) {
    return lines.isDue(failure.toString());
  }

  /**
   * Takes notice of a defect in a state that was served.
   *
   * @param servedNanos for how long
   * @return the pause before the next load: twice the last one, unless the shard was sound
   *     meanwhile
   */
  long pauseNanos(long servedNanos) {
    if (servedNanos >= MAX_PAUSE_NANOS) {
      pauseNanos = MIN_PAUSE_NANOS;
    }
    long pause = pauseNanos;
    pauseNanos = Math.min(2 * pause, MAX_PAUSE_NANOS);
    return pause;
  }
}
