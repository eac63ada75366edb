package io.barnabas.console.metrics;

import io.barnabas.world.Counters;
import io.barnabas.world.Durations;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * The number of requests, their errors and the time to their responses, by API. For one thread at a
 * time.
 */
final class RequestMetrics {
  private static final String PREFIX = "kafka_network_requestmetrics_";

  /**
   * The kinds of fetches whose timings are reported even before the first request, so that
   * dashboards have the series on a node without followers.
   */
  private static final List<String> FETCHES = List.of("FetchConsumer", "FetchFollower");

  private final Counters counters;
  private final RecentTimes recent;

  RequestMetrics(Counters counters, RecentTimes recent) {
    this.counters = counters;
    this.recent = recent;
  }

  void write(MetricText text) throws IOException {
    writeRequestCounts(text, "requests_total");
    // jmx-monitoring-stacks reads this name, and counts fetches of consumers and followers apart.
    writeRequestCounts(text, "requestspersec");
    for (String kind : FETCHES) {
      text.sample(Labels.of("request", kind), counters.durations("request-time", kind).count());
    }
    writeErrorCounts(text, "errors_total");
    writeErrorCounts(text, "errorspersec");
    writeRequestTimes(
        text,
        "totaltimems",
        "request-time",
        "Milliseconds from the last byte of a request to the first of its response, within the last"
            + " two minutes.");
    writeRequestTimes(
        text,
        "localtimems",
        "request-local-time",
        "Milliseconds of a request's total time until its thread could go on.");
    writeRequestTimes(
        text,
        "remotetimems",
        "request-remote-time",
        "Milliseconds that a request waited for disks, other nodes and records.");
    writeRequestTimes(
        text,
        "responsequeuetimems",
        "answer-queue-time",
        "Milliseconds that a response waited in the response queue.");
    writeRequestTimes(
        text,
        "requestqueuetimems",
        "request-queue-time",
        "Milliseconds that a request waited for heap memory, from samples.");
    writeRequestTimes(
        text,
        "responsesendtimems",
        "answer-send-time",
        "Milliseconds from the first byte of a response until its last was sent, from samples.");
  }

  private void writeRequestCounts(MetricText text, String metric) throws IOException {
    text.begin(PREFIX + metric, MetricType.COUNTER, "Requests by API and version.");
    writeCountsByApi(text, "requests", "version");
  }

  private void writeErrorCounts(MetricText text, String metric) throws IOException {
    text.begin(PREFIX + metric, MetricType.COUNTER, "Error codes in responses, by API.");
    writeCountsByApi(text, "request-errors", "error");
  }

  private void writeCountsByApi(MetricText text, String counter, String secondLabel)
      throws IOException {
    for (Map.Entry<Counters.Name, Long> each : counters.countsOf(counter).entrySet()) {
      var labels = each.getKey().labels();
      text.sample(
          Labels.of("request", labels.get(0), secondLabel, labels.get(1)),
          each.getValue().longValue());
    }
  }

  private void writeRequestTimes(MetricText text, String metric, String counter, String meaning)
      throws IOException {
    text.begin(PREFIX + metric, MetricType.SUMMARY, meaning);
    for (Map.Entry<Counters.Name, Durations> each : counters.durationsOf(counter).entrySet()) {
      String kind = each.getKey().labels().getFirst();
      if (each.getValue().count() > 0 || FETCHES.contains(kind)) {
        recent.writeSummary(each.getValue(), Map.of("request", kind), text);
      }
    }
  }
}
