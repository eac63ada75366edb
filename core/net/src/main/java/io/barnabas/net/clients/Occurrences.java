package io.barnabas.net.clients;

import java.util.concurrent.TimeUnit;

/** How often something happened in a row, and when first and last. */
record Occurrences(long count, long firstNanos, long lastNanos) {
  /** After a longer gap, a new series begins. The longest pause of a quota is shorter. */
  private static final long MAX_GAP_NANOS = TimeUnit.MINUTES.toNanos(10);

  static Occurrences first(long nowNanos) {
    return new Occurrences(1, nowNanos, nowNanos);
  }

  Occurrences again(long nowNanos) {
    return nowNanos - lastNanos > MAX_GAP_NANOS
        ? first(nowNanos)
        : new Occurrences(count + 1, firstNanos, nowNanos);
  }
}
