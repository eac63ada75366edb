package io.barnabas.chaos.clients;

import java.util.concurrent.TimeUnit;

/** Measures the times between events. The time before the first one is no gap. Thread-safe. */
final class Gaps {
  private boolean hasBegun;
  private long lastNanos;
  private long longestNanos;

  /** An event has happened. */
  synchronized void note() {
    long nowNanos = System.nanoTime();
    if (hasBegun) {
      longestNanos = Math.max(longestNanos, nowNanos - lastNanos);
    }
    hasBegun = true;
    lastNanos = nowNanos;
  }

  /** The longest gap that has ended since the last call. */
  synchronized long takeLongestMs() {
    long longestMs = TimeUnit.NANOSECONDS.toMillis(longestNanos);
    longestNanos = 0;
    return longestMs;
  }
}
