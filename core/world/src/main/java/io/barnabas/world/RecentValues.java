package io.barnabas.world;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * The sum and average of the values recorded in the last ten seconds, for metrics. Not thread-safe.
 */
public final class RecentValues {
  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The number of one-second windows: the current second and the ten before it. Kafka's quotas use
   * as many by default.
   */
  private static final int WINDOWS = 11;

  private final double[] sums = new double[WINDOWS];
  private final int[] counts = new int[WINDOWS];
  private long newest;

  public RecentValues(long nowNanos) {
    newest = Math.floorDiv(nowNanos, WINDOW_NANOS);
  }

  public void add(long nowNanos, double value) {
    forgetOld(nowNanos);
    int place = Math.floorMod(newest, WINDOWS);
    sums[place] += value;
    counts[place]++;
  }

  /**
   * Returns the recent rate: the sum of the values of the last ten to eleven seconds, divided by
   * that time.
   */
  public double perSecond(long nowNanos) {
    forgetOld(nowNanos);
    double seconds =
        WINDOWS - 1 + (double) Math.floorMod(nowNanos, WINDOW_NANOS) / (double) WINDOW_NANOS;
    return Arrays.stream(sums).sum() / seconds;
  }

  /**
   * Returns the average of the values of the last ten to eleven seconds, or 0 if there are none.
   */
  double average(long nowNanos) {
    forgetOld(nowNanos);
    int count = Arrays.stream(counts).sum();
    return count == 0 ? 0 : Arrays.stream(sums).sum() / count;
  }

  private void forgetOld(long nowNanos) {
    long current = Math.floorDiv(nowNanos, WINDOW_NANOS);
    newest = Math.max(newest, current - WINDOWS);
    while (newest < current) {
      newest++;
      int place = Math.floorMod(newest, WINDOWS);
      sums[place] = 0;
      counts[place] = 0;
    }
  }
}
