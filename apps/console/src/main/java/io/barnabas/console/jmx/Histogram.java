package io.barnabas.console.jmx;

import io.barnabas.world.Durations;
import java.util.Arrays;
import javax.management.ObjectName;

/**
 * An MBean with statistics of durations. The percentiles cover the last one to two minutes. As in
 * Kafka, the other attributes cover the time since the node started. One thread calls {@link
 * #tick}, and others may read.
 */
class Histogram implements HistogramMBean, Bean {
  private static final double MILLISECOND_NANOS = 1e6;
  private static final int TICKS_PER_MINUTE = 60 / Meter.TICK_SECONDS;

  private final ObjectName objectName;
  private final Durations durations;

  /** The buckets as they were one to two minutes ago. */
  private volatile long[] baseline;

  private long[] nextBaseline;
  private int ticks;

  Histogram(String name, Durations durations) {
    objectName = Bean.named(name);
    this.durations = durations;
    nextBaseline = new long[durations.buckets().length];
    baseline = nextBaseline;
  }

  @Override
  public void tick() {
    ticks = (ticks + 1) % TICKS_PER_MINUTE;
    if (ticks == 0) {
      baseline = nextBaseline;
      nextBaseline = durations.buckets();
    }
  }

  private double recentMs(double share) {
    // The baseline is read first, so that it is not newer than the buckets.
    long[] before = baseline;
    long[] recent = durations.buckets();
    Arrays.setAll(recent, i -> recent[i] - before[i]);
    return Durations.quantileNanos(share, recent) / MILLISECOND_NANOS;
  }

  @Override
  public long getCount() {
    return durations.count();
  }

  @Override
  public double getMin() {
    return Durations.quantileNanos(Double.MIN_VALUE, durations.buckets()) / MILLISECOND_NANOS;
  }

  @Override
  public double getMax() {
    return Durations.quantileNanos(1, durations.buckets()) / MILLISECOND_NANOS;
  }

  @Override
  public double getMean() {
    return durations.totalNanos() / MILLISECOND_NANOS / Math.max(1, durations.count());
  }

  @Override
  public double getStdDev() {
    return Durations.standardDeviationNanos(durations.buckets()) / MILLISECOND_NANOS;
  }

  @Override
  public double get50thPercentile() {
    return recentMs(0.5);
  }

  @Override
  public double get75thPercentile() {
    return recentMs(0.75);
  }

  @Override
  public double get95thPercentile() {
    return recentMs(0.95);
  }

  @Override
  public double get98thPercentile() {
    return recentMs(0.98);
  }

  @Override
  public double get99thPercentile() {
    return recentMs(0.99);
  }

  @Override
  public double get999thPercentile() {
    return recentMs(0.999);
  }

  @Override
  public ObjectName objectName() {
    return objectName;
  }
}
