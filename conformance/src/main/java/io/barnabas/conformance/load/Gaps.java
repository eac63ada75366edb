package io.barnabas.conformance.load;

import java.util.concurrent.TimeUnit;

/** Measures the times between events. Thread-safe. */
final class Gaps {
  private long lastNanos = System.nanoTime();
  private long longestNanos;

  /** An event has happened. */
  synchronized void note() {
    long nowNanos = System.nanoTime();
    longestNanos = Math.max(longestNanos, nowNanos - lastNanos);
    lastNanos = nowNanos;
  }

  /** The longest gap that has ended since the last call. */
  synchronized long takeLongestMs() {
    long longestMs = TimeUnit.NANOSECONDS.toMillis(longestNanos);
    longestNanos = 0;
    return longestMs;
  }
}
