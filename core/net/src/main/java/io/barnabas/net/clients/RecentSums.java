package io.barnabas.net.clients;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * A few sums over the current and the previous window of time. The windows move when a value comes,
 * so an idle client costs nothing. For one thread at a time.
 */
final class RecentSums {
  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(15);
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final int count;

  /** The sums of the current window, then those of the previous one. */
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
      move(nowNanos);
    }
    sums[index] += value;
  }

  private void move(long nowNanos) {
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

  /** The sum in the last windows that had values, however long ago that was. */
  long sum(int index) {
    return sums[index] + sums[count + index];
  }

  /** The rate up to now. */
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
