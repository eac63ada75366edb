package io.barnabas.console.metrics;

import io.barnabas.world.Counters;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.internals.Topic;

/** The times of the controller's and the coordinators' work. For one thread at a time. */
final class WorkTimes {
  private static final String EVENTS = "kafka_controller_controllereventmanager_eventqueue";

  private final Counters counters;
  private final RecentTimes recent;

  WorkTimes(Counters counters, RecentTimes recent) {
    this.counters = counters;
    this.recent = recent;
  }

  void write(MetricText text) throws IOException {
    text.begin(
        EVENTS + "timems",
        MetricType.SUMMARY,
        "Milliseconds that a command waited for the controller.");
    recent.writeSummary(counters.durations("controller-queue-time"), Map.of(), text);
    text.begin(
        EVENTS + "processingtimems",
        MetricType.SUMMARY,
        "Milliseconds from the beginning of a decision to its response.");
    recent.writeSummary(counters.durations("controller-processing-time"), Map.of(), text);
    RecentTimes.Period elections = recent.of("quorum-election");
    String leaderless = "Milliseconds in which this node knew no leader of the quorum.";
    writeAverageAndMax(QuorumMetrics.PREFIX + "election_latency", leaderless, elections, text);
    writeAverageAndMax(
        QuorumMetrics.PREFIX_IN_STACKS + "election_latency", leaderless, elections, text);
    double commitMs = recent.of("metadata-commit").maxMs();
    for (String prefix : List.of(QuorumMetrics.PREFIX, QuorumMetrics.PREFIX_IN_STACKS)) {
      text.writeSingleSample(
          prefix + "commit_latency_max",
          MetricType.GAUGE,
          "Most milliseconds from a decision of the active controller to its commit.",
          commitMs);
    }
    writePartitionLoadTimes("transaction", Topic.TRANSACTION_STATE_TOPIC_NAME, text);
    writePartitionLoadTimes("group", Topic.GROUP_METADATA_TOPIC_NAME, text);
  }

  private void writePartitionLoadTimes(String coordinator, String topic, MetricText text)
      throws IOException {
    writeAverageAndMax(
        "kafka_server_" + coordinator + "_coordinator_metrics_partition_load_time",
        "Milliseconds in which the coordinator loaded a partition.",
        recent.of("coordinator-load", topic),
        text);
  }

  private static void writeAverageAndMax(
      String stem, String meaning, RecentTimes.Period period, MetricText text) throws IOException {
    text.writeSingleSample(stem + "_avg", MetricType.GAUGE, meaning, period.averageMs());
    text.writeSingleSample(stem + "_max", MetricType.GAUGE, meaning, period.maxMs());
  }
}
