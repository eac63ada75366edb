package io.barnabas.replica;

import io.barnabas.world.Clock;
import java.util.concurrent.TimeUnit;

/**
 * The last time at which this node led a partition or was expected in vain to lead it. Thread-safe.
 */
final class LastLed {
  /**
   * For this long after a leadership, clients may still write here because they have not heard of
   * its end.
   */
  private static final long LATELY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Clock clock;
  private volatile long nanos;

  /** Begins as if the last time was long ago. */
  LastLed(Clock clock) {
    this.clock = clock;
    nanos = clock.nanoTime() - LATELY_NANOS;
  }

  /** Sets the last time to now. */
  void note() {
    nanos = clock.nanoTime();
  }

  boolean isLongAgo() {
    return clock.nanoTime() - nanos >= LATELY_NANOS;
  }
}
