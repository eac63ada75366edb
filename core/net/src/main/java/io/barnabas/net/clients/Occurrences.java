package io.barnabas.net.clients;

import java.util.concurrent.TimeUnit;

/** A series of repeated events: their number, and the times of the first and the last. */
record Occurrences(long count, long firstNanos, long lastNanos) {
  /**
   * An event that follows the previous one after a longer gap than this begins a new series. The
   * longest pause that a quota imposes is shorter.
   */
  private static final long MAX_GAP_NANOS = TimeUnit.MINUTES.toNanos(10);

  static Occurrences first(long nowNanos) {
    return new Occurrences(1, nowNanos, nowNanos);
  }

  Occurrences withAnotherOccurrence(long nowNanos) {
    return nowNanos - lastNanos > MAX_GAP_NANOS
        ? first(nowNanos)
        : new Occurrences(count + 1, firstNanos, nowNanos);
  }
}
