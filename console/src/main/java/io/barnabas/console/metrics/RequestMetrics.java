package io.barnabas.console.metrics;

import io.barnabas.world.Counters;
import io.barnabas.world.Durations;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** The number of requests and the time to their answers, by API. For one thread at a time. */
final class RequestMetrics {
  private static final String PREFIX = "kafka_network_requestmetrics_";
  private static final double MILLISECOND_NANOS = 1e6;

  /** As jmx_exporter writes them. */
  private static final List<String> SHARES =
      List.of("0.50", "0.75", "0.95", "0.98", "0.99", "0.999");

  private final Counters counters;
  private final LongSupplier clock;
  private final Map<Counters.Name, Recent<long[]>> recent = new HashMap<>();

  /**
   * The first scrape has the times since the node's start. Later scrapes have those of the last
   * minutes.
   */
  RequestMetrics(Counters counters, LongSupplier clock) {
    this.counters = counters;
    this.clock = clock;
  }

  void write(MetricText text) throws IOException {
    counts(text, "requests_total");
    // The name in jmx-monitoring-stacks, whose dashboards also read the fetches by their senders.
    counts(text, "requestspersec");
    for (String kind : List.of("FetchConsumer", "FetchFollower")) {
      text.sample(Labels.of("request", kind), counters.durations("request-time", kind).count());
    }
    times(
        text,
        "totaltimems",
        "request-time",
        "Milliseconds from the last byte of a request to the first of its answer, within the last"
            + " two minutes.");
    times(
        text,
        "localtimems",
        "request-local-time",
        "Milliseconds of a request's total time until its thread could go on.");
    times(
        text,
        "remotetimems",
        "request-remote-time",
        "Milliseconds that a request waited for disks, other nodes, records and earlier"
            + " answers.");
  }

  private void counts(MetricText text, String metric) throws IOException {
    text.begin(PREFIX + metric, MetricType.COUNTER, "Requests by API and version.");
    for (Map.Entry<Counters.Name, Long> each : counters.counts().entrySet()) {
      if (each.getKey().kind().equals("requests") && each.getValue() > 0) {
        var labels = each.getKey().labels();
        text.sample(
            Labels.of("request", labels.get(0), "version", labels.get(1)),
            each.getValue().longValue());
      }
    }
  }

  private void times(MetricText text, String metric, String counter, String meaning)
      throws IOException {
    text.begin(PREFIX + metric, MetricType.SUMMARY, meaning);
    for (Map.Entry<Counters.Name, Durations> each : counters.durations().entrySet()) {
      if (each.getKey().kind().equals(counter) && each.getValue().count() > 0) {
        times(text, each.getKey(), each.getValue());
      }
    }
  }

  private void times(MetricText text, Counters.Name name, Durations durations) throws IOException {
    String api = name.labels().getFirst();
    long[] present = durations.buckets();
    long[] before = recent.computeIfAbsent(name, _ -> new Recent<>(clock)).since(present).value();
    long[] within = present.clone();
    if (before != present) {
      Arrays.setAll(within, i -> present[i] - before[i]);
    }
    for (String share : SHARES) {
      text.sample(
          Labels.of("request", api, "quantile", share),
          Durations.quantileNanos(Double.parseDouble(share), within) / MILLISECOND_NANOS);
    }
    Labels labels = Labels.of("request", api);
    text.part("_sum", labels, durations.totalNanos() / MILLISECOND_NANOS);
    text.part("_count", labels, (double) durations.count());
  }
}
