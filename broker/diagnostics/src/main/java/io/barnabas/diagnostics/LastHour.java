package io.barnabas.diagnostics;

import io.barnabas.replica.Replica;
import io.barnabas.replica.TrafficCounters;
import io.barnabas.replica.TrafficCounters.Kind;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.replica.manager.ReplicationHealth;
import io.barnabas.reports.node.SamplesQuery;
import io.barnabas.reports.node.SamplesReport;
import io.barnabas.reports.node.SamplesReport.Sample;
import io.barnabas.world.Clock;
import io.barnabas.world.Counters;
import io.barnabas.world.Durations;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;

/** An hour of samples, from the counters that the node keeps for its metrics. */
final class LastHour {
  static final int INTERVAL_MS = 5_000;
  private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);

  private record Totals(
      long atNanos, long bytesIn, long bytesOut, long recordsIn, long requests, long errors) {}

  private final Clock clock;
  private final Counters counters;
  private final Replicas replicas;

  /**
   * The samples of the last hour, oldest first. Their times are at least one interval apart, which
   * bounds their number. Guarded by itself.
   */
  private final Deque<Sample> samples = new ArrayDeque<>();

  // The totals at the previous sample. Only the sampling thread uses these three fields.
  private Optional<Totals> last = Optional.empty();
  private long[] produceBuckets = {};
  private long[] fetchBuckets = {};

  LastHour(Clock clock, Counters counters, Replicas replicas) {
    this.clock = clock;
    this.counters = counters;
    this.replicas = replicas;
  }

  /**
   * Records a sample of the activity since the previous call. The first call only sets the
   * baseline. Called only by the sampling thread.
   */
  void sample() {
    TrafficCounters traffic = replicas.traffic();
    Totals now =
        new Totals(
            clock.nanoTime(),
            traffic.total(Kind.BYTES_IN),
            traffic.total(Kind.BYTES_OUT),
            traffic.total(Kind.RECORDS_IN),
            sumCounters("requests"),
            sumCounters("request-errors"));
    long[] produce = counters.durations("request-time", "Produce").buckets();
    long[] fetch = counters.durations("request-time", "FetchConsumer").buckets();
    last.ifPresent(before ->
        add(
            sampleBetween(
                before, now, minus(produce, produceBuckets), minus(fetch, fetchBuckets))));
    last = Optional.of(now);
    produceBuckets = produce;
    fetchBuckets = fetch;
  }

  /**
   * Returns the sum of all counters of one kind, without those for the error code NONE, which count
   * successes.
   */
  private long sumCounters(String kind) {
    long sum = 0;
    for (Map.Entry<Counters.Name, Long> each : counters.countsOf(kind).entrySet()) {
      sum += each.getKey().labels().contains(Errors.NONE.name()) ? 0 : each.getValue();
    }
    return sum;
  }

  private Sample sampleBetween(Totals before, Totals now, long[] produce, long[] fetch) {
    long bytes = 0;
    int underReplicated = 0;
    for (Replica replica : replicas.all()) {
      bytes += replica.log().sizeBytes();
      underReplicated +=
          ReplicationHealth.of(replica).filter(ReplicationHealth::isUnderReplicated).isPresent()
              ? 1
              : 0;
    }
    long nanos = now.atNanos() - before.atNanos();
    return new Sample(
        Math.floorDiv(clock.wallTimeMillis() + INTERVAL_MS / 2, INTERVAL_MS) * INTERVAL_MS,
        Rounding.perSecond(now.bytesIn() - before.bytesIn(), nanos),
        Rounding.perSecond(now.bytesOut() - before.bytesOut(), nanos),
        Rounding.perSecond(now.recordsIn() - before.recordsIn(), nanos),
        Rounding.perSecond(now.requests() - before.requests(), nanos),
        Rounding.perSecond(now.errors() - before.errors(), nanos),
        quantileMs(0.5, produce),
        quantileMs(0.99, produce),
        quantileMs(0.5, fetch),
        quantileMs(0.99, fetch),
        bytes,
        underReplicated);
  }

  private static long[] minus(long[] buckets, long[] earlier) {
    long[] rest = new long[buckets.length];
    Arrays.setAll(rest, i -> buckets[i] - earlier[i]);
    return rest;
  }

  private static OptionalDouble quantileMs(double share, long[] buckets) {
    return Durations.count(buckets) == 0
        ? OptionalDouble.empty()
        : OptionalDouble.of(Rounding.millis(Durations.quantileNanos(share, buckets)));
  }

  private void add(Sample sample) {
    synchronized (samples) {
      // The clock may have been set back.
      samples.removeIf(
          each -> each.timeMs() >= sample.timeMs() || each.timeMs() <= sample.timeMs() - HOUR_MS);
      samples.add(sample);
    }
  }

  /** Returns the newest stored samples that match the query. May be called from any thread. */
  SamplesReport report(SamplesQuery query) {
    synchronized (samples) {
      return new SamplesReport(
          INTERVAL_MS,
          samples.stream()
              .skip(Math.max(0, samples.size() - (long) query.limit()))
              .filter(each -> each.timeMs() > query.afterMs())
              .toList());
    }
  }
}
