package io.barnabas.world;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/**
 * A histogram of durations. Its buckets are a quarter of a power of two wide, so a quantile is at
 * most a quarter too high. Thread-safe.
 */
public final class Durations {
  /** The number of histogram buckets into which each power of two is divided. */
  private static final int BUCKETS_PER_POWER_OF_TWO = 4;

  private static final int PART_BITS = 2;

  /**
   * All durations below 2 to this power of nanoseconds, about a microsecond, share the first
   * bucket.
   */
  private static final int SHORTEST_BITS = 10;

  /** The number of histogram buckets. They reach from a microsecond to more than an hour. */
  private static final int BUCKET_COUNT = 33 * BUCKETS_PER_POWER_OF_TWO;

  private final AtomicLongArray bucketCounts = new AtomicLongArray(BUCKET_COUNT);
  private final LongAdder totalNanos = new LongAdder();

  /** Adds one duration. A negative one counts as 0. */
  public void add(long nanos) {
    long counted = Math.max(0, nanos);
    bucketCounts.getAndIncrement(bucketOf(counted));
    totalNanos.add(counted);
  }

  private static int bucketOf(long nanos) {
    int bits = Long.SIZE - Long.numberOfLeadingZeros(nanos);
    if (bits <= SHORTEST_BITS) {
      return 0;
    }
    int part = (int) (nanos >>> (bits - 1 - PART_BITS)) & (BUCKETS_PER_POWER_OF_TWO - 1);
    return Math.min(
        BUCKET_COUNT - 1, (bits - SHORTEST_BITS - 1) * BUCKETS_PER_POWER_OF_TWO + part + 1);
  }

  /** The exclusive upper bound of a bucket. */
  private static long bucketUpperBoundNanos(int number) {
    if (number == 0) {
      return 1L << SHORTEST_BITS;
    }
    int bits = (number - 1) / BUCKETS_PER_POWER_OF_TWO + SHORTEST_BITS;
    long parts = 1L + (number - 1) % BUCKETS_PER_POWER_OF_TWO;
    return (1L << bits) + (parts << (bits - PART_BITS));
  }

  public long count() {
    long count = 0;
    for (int i = 0; i < BUCKET_COUNT; i++) {
      count += bucketCounts.get(i);
    }
    return count;
  }

  public static long count(long[] buckets) {
    long count = 0;
    for (long each : buckets) {
      count += each;
    }
    return count;
  }

  public long totalNanos() {
    return totalNanos.sum();
  }

  /** Returns a snapshot of the number of recorded durations in each bucket. */
  public long[] buckets() {
    long[] now = new long[BUCKET_COUNT];
    for (int i = 0; i < BUCKET_COUNT; i++) {
      now[i] = bucketCounts.get(i);
    }
    return now;
  }

  /** The standard deviation, as if each duration were at the upper bound of its bucket. */
  public static double standardDeviationNanos(long[] buckets) {
    long count = count(buckets);
    if (count < 2) {
      return 0;
    }
    double mean = 0;
    for (int i = 0; i < buckets.length; i++) {
      mean += (double) buckets[i] * (double) bucketUpperBoundNanos(i) / (double) count;
    }
    double squares = 0;
    for (int i = 0; i < buckets.length; i++) {
      squares += (double) buckets[i] * Math.pow((double) bucketUpperBoundNanos(i) - mean, 2);
    }
    return Math.sqrt(squares / (double) (count - 1));
  }

  /**
   * Returns a quantile of a histogram, rounded up to the upper bound of its bucket, or 0 if the
   * histogram is empty.
   *
   * @param quantile the quantile from 0 to 1, such as 0.99
   * @param buckets a result of {@link #buckets}, or the difference of two such results
   */
  public static long quantileNanos(double quantile, long[] buckets) {
    long wanted = (long) Math.ceil(quantile * count(buckets));
    long seen = 0;
    for (int i = 0; i < buckets.length && wanted > 0; i++) {
      seen += buckets[i];
      if (seen >= wanted) {
        return bucketUpperBoundNanos(i);
      }
    }
    return 0;
  }
}
