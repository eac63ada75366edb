package io.barnabas.console.metrics;

import io.barnabas.quorum.QuorumStatus;
import io.barnabas.quorum.QuorumStatus.Progress;
import io.barnabas.server.NodeParts;
import io.barnabas.world.Counters;
import io.barnabas.world.Durations;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The state of the metadata quorum, as this node sees it. For one thread at a time. */
public final class QuorumMetrics {
  static final String PREFIX = "kafka_server_raftmetrics_";
  static final String PREFIX_IN_STACKS = "kafka_server_raft_metrics_";
  private static final double SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final double MILLISECOND_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /**
   * The number and total latency of the metadata commits that this node has made as the active
   * controller.
   */
  private record Commits(long count, long totalNanos) {}

  /**
   * A metric under the name of its attribute in Kafka's MBean.
   *
   * @param value an Integer, a Long or a Double, as in that attribute
   */
  private record Value(String name, String meaning, Number value) {
    String inPrometheus() {
      return name.replace('-', '_');
    }
  }

  private final int nodeId;
  private final Counters counters;
  private final LongSupplier clock;
  private final Durations commits;
  private final WindowBaseline<Commits> recentCommits;
  private final WindowBaseline<Long> recentIndex;

  public QuorumMetrics(int nodeId, Counters counters, LongSupplier clock) {
    this.nodeId = nodeId;
    this.counters = counters;
    this.clock = clock;
    commits = counters.durations("metadata-commit");
    recentCommits = new WindowBaseline<>(clock);
    recentIndex = new WindowBaseline<>(clock);
  }

  void write(NodeParts parts, MetricText text) throws IOException {
    QuorumStatus status = parts.controller().quorumStatus();
    text.begin(PREFIX + "current_state", MetricType.UNTYPED, "Role of this node in the quorum.");
    text.sample(Labels.of("current_state", state(status)), 1);
    for (Value each : gauges(status)) {
      for (String prefix : List.of(PREFIX, PREFIX_IN_STACKS)) {
        text.writeSingleSample(
            prefix + each.inPrometheus(),
            MetricType.GAUGE,
            each.meaning(),
            each.value().doubleValue());
      }
    }
    text.writeSingleSample(
        "kafka_controller_kafkacontroller_lastappliedrecordlagms",
        MetricType.GAUGE,
        "Milliseconds since this node last had all committed changes of the metadata.",
        (double) status.own().lagMs());
    for (Value each : traffic()) {
      String name = "kafka_server_raftchannelmetrics_" + each.inPrometheus();
      text.writeSingleSample(name, MetricType.COUNTER, each.meaning(), each.value().doubleValue());
    }
  }

  /** The attributes of Kafka's MBean raft-metrics. */
  public Map<String, Object> attributes(NodeParts parts) {
    QuorumStatus status = parts.controller().quorumStatus();
    Map<String, Object> all = byName(gauges(status));
    all.put("current-state", state(status));
    return all;
  }

  /** The attributes of Kafka's MBean raft-channel-metrics. Any thread may call this. */
  public Map<String, Object> channelAttributes() {
    return byName(traffic());
  }

  private static Map<String, Object> byName(List<Value> values) {
    Map<String, Object> all = new TreeMap<>();
    values.forEach(each -> all.put(each.name(), each.value()));
    return all;
  }

  private List<Value> gauges(QuorumStatus status) {
    double rate = changesPerSecond(status.committedIndex());
    return List.of(
        new Value(
            "current-leader",
            "Node that leads the quorum; -1 if it is not known.",
            status.leadership().leaderId().orElse(-1)),
        new Value(
            "current-vote",
            "Node that this one has voted for in its epoch; -1 if it has not voted.",
            status.own().vote().orElse(-1)),
        new Value(
            "current-epoch",
            "Epoch of the quorum, which grows with each election.",
            Math.toIntExact(status.leadership().epoch())),
        new Value(
            "high-watermark",
            "Last committed change of the metadata that this node knows.",
            status.committedIndex()),
        new Value(
            "log-end-offset", "Last change of the metadata that this node has.", ownIndex(status)),
        new Value("number-of-voters", "Voters of the quorum.", status.voters().size()),
        new Value(
            "append-records-rate",
            "Changes of the metadata per second that this node leads, within the last two"
                + " minutes.",
            leads(status) ? rate : 0),
        new Value(
            "fetch-records-rate",
            "Changes of the metadata per second that this node follows, within the last two"
                + " minutes.",
            leads(status) ? 0 : rate),
        new Value(
            "commit-latency-avg",
            "Milliseconds from a decision of the active controller to its commit, within the last"
                + " two minutes.",
            commitLatencyMs()));
  }

  private List<Value> traffic() {
    return List.of(
        total("request", "Requests that came to the quorum's port.", "quorum-requests"),
        total(
            "incoming-byte", "Bytes of the requests at the quorum's port.", "quorum-request-bytes"),
        total("response", "Responses sent from the quorum's port.", "quorum-answers"),
        total(
            "outgoing-byte",
            "Bytes of the responses at the quorum's port.",
            "quorum-answer-bytes"));
  }

  private Value total(String name, String meaning, String counter) {
    return new Value(name + "-total", meaning, (double) counters.count(counter).sum());
  }

  private boolean leads(QuorumStatus status) {
    return status.leadership().leaderId().equals(OptionalInt.of(nodeId));
  }

  private long ownIndex(QuorumStatus status) {
    return status.voters().stream()
        .filter(each -> each.member().nodeId() == nodeId)
        .mapToLong(Progress::lastIndex)
        .findFirst()
        .orElse(status.committedIndex());
  }

  private String state(QuorumStatus status) {
    if (leads(status)) {
      return "leader";
    } else if (status.leadership().leaderId().isEmpty()) {
      return "unattached";
    }
    boolean votes = status.voters().stream().anyMatch(each -> each.member().nodeId() == nodeId);
    return votes ? "follower" : "observer";
  }

  private double changesPerSecond(long index) {
    WindowBaseline.Reading<Long> before = recentIndex.recordAndGetBaseline(index);
    double seconds = (clock.getAsLong() - before.atNanos()) / SECOND_NANOS;
    return seconds > 0 ? (index - before.value()) / seconds : 0;
  }

  private double commitLatencyMs() {
    Commits now = new Commits(commits.count(), commits.totalNanos());
    Commits then = recentCommits.recordAndGetBaseline(now).value();
    long count = now.count() - then.count();
    return count > 0 ? (now.totalNanos() - then.totalNanos()) / MILLISECOND_NANOS / count : 0;
  }
}
