package io.barnabas.console.metrics;

import io.barnabas.world.Counters;
import io.barnabas.world.Durations;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Computes statistics of recent durations, in milliseconds. The first scrape covers the time since
 * the node started, and later scrapes cover the last minutes. Not thread-safe.
 */
public final class RecentTimes {
  private static final double MILLISECOND_NANOS = 1e6;

  /** The quantiles of each summary, formatted as jmx_exporter writes them. */
  private static final List<String> SHARES =
      List.of("0.50", "0.75", "0.95", "0.98", "0.99", "0.999");

  private final Counters counters;
  private final LongSupplier clock;
  private final Map<Durations, WindowBaseline<Period>> recent = new HashMap<>();

  public static final class Period {
    private final long[] buckets;
    private final long totalNanos;

    private Period(long[] buckets, long totalNanos) {
      this.buckets = buckets;
      this.totalNanos = totalNanos;
    }

    private Period without(Period earlier) {
      long[] rest = new long[buckets.length];
      for (int i = 0; i < rest.length; i++) {
        rest[i] = buckets[i] - earlier.buckets[i];
      }
      return new Period(rest, totalNanos - earlier.totalNanos);
    }

    private long count() {
      return Durations.count(buckets);
    }

    private double quantileMs(double share) {
      return Durations.quantileNanos(share, buckets) / MILLISECOND_NANOS;
    }

    /** Returns the mean duration in milliseconds, or NaN if the period has none, as in Kafka. */
    public double averageMs() {
      return count() == 0 ? Double.NaN : totalNanos / MILLISECOND_NANOS / count();
    }

    /** Returns the longest duration in milliseconds, or NaN if the period has none, as in Kafka. */
    public double maxMs() {
      return count() == 0 ? Double.NaN : quantileMs(1);
    }
  }

  public RecentTimes(Counters counters, LongSupplier clock) {
    this.counters = counters;
    this.clock = clock;
  }

  public Period of(String kind, String... labels) {
    return of(counters.durations(kind, labels));
  }

  private Period of(Durations durations) {
    Period present = new Period(durations.buckets(), durations.totalNanos());
    Period before =
        recent
            .computeIfAbsent(durations, _ -> new WindowBaseline<>(clock))
            .recordAndGetBaseline(present)
            .value();
    return before.equals(present) ? present : present.without(before);
  }

  /** Writes the samples of a summary: the recent quantiles, and the sum and count of all time. */
  void writeSummary(Durations durations, Map<String, String> labels, MetricText text)
      throws IOException {
    Period period = of(durations);
    Map<String, String> withShare = new LinkedHashMap<>(labels);
    for (String share : SHARES) {
      withShare.put("quantile", share);
      text.sample(Labels.of(withShare), period.quantileMs(Double.parseDouble(share)));
    }
    Labels plain = labels.isEmpty() ? Labels.NONE : Labels.of(labels);
    text.writeSuffixedSample("_sum", plain, durations.totalNanos() / MILLISECOND_NANOS);
    text.writeSuffixedSample("_count", plain, (double) durations.count());
  }
}
