package io.barnabas.coordinator;

import java.util.concurrent.TimeUnit;

/**
 * The recent failures of a shard. Says how long the next load waits after a defect, and whether a
 * failure was logged already. For one thread at a time.
 */
final class Obstacles {
  /** The pause after the first defect in a state that was served. */
  private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The pause after a defect that recurs. A shard that is served for as long is sound. */
  static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private volatile String told = "";
  private volatile long pauseNanos = MIN_PAUSE_NANOS;

  /** Whether the node's log does not have this obstacle as the last one. */
  boolean isNews(Throwable obstacle) {
    String why = String.valueOf(obstacle.getMessage());
    boolean isNews = !why.equals(told);
    told = why;
    return isNews;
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
      told = "";
      pauseNanos = MIN_PAUSE_NANOS;
    }
    long pause = pauseNanos;
    pauseNanos = Math.min(2 * pause, MAX_PAUSE_NANOS);
    return pause;
  }
}
