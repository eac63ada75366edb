package io.barnabas.net.clients;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a few sums over the current and the previous time window, for computing recent rates. The
 * windows advance only when a value is added, so an idle client costs nothing. Not thread-safe.
 */
final class RecentSums {
  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(15);
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final int count;

  /** The sums of the current time window, followed by those of the previous window. */
  private final long[] sums;

  private long currentNanos;
  private long previousNanos;

  RecentSums(int count, long nowNanos) {
    this.count = count;
    sums = new long[2 * count];
    currentNanos = nowNanos;
    previousNanos = nowNanos;
  }

  void add(long nowNanos, int index, long value) {
    if (nowNanos - currentNanos >= WINDOW_NANOS) {
      advanceWindows(nowNanos);
    }
    sums[index] += value;
  }

  private void advanceWindows(long nowNanos) {
    if (nowNanos - currentNanos < 2 * WINDOW_NANOS) {
      System.arraycopy(sums, 0, sums, count, count);
      Arrays.fill(sums, 0, count, 0);
      previousNanos = currentNanos;
      currentNanos += WINDOW_NANOS;
    } else {
      Arrays.fill(sums, 0);
      previousNanos = nowNanos;
      currentNanos = nowNanos;
    }
  }

  /**
   * Returns one sum over the last two time windows in which values were added, however long ago
   * that was.
   */
  long sum(int index) {
    return sums[index] + sums[count + index];
  }

  /**
   * Returns the recent rate per second of the sum with the given index, or 0 if nothing was added
   * for two time windows.
   */
  double perSecond(long nowNanos, int index) {
    long ageNanos = nowNanos - currentNanos;
    if (ageNanos >= 2 * WINDOW_NANOS) {
      return 0;
    }
    return ageNanos >= WINDOW_NANOS
        ? perSecondOver(sums[index], ageNanos)
        : perSecondOver(sum(index), nowNanos - previousNanos);
  }

  private static double perSecondOver(long sum, long nanos) {
    return (double) sum * SECOND_NANOS / (double) Math.max(nanos, SECOND_NANOS);
  }
}
