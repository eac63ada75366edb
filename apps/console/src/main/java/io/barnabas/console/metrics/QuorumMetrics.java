package io.barnabas.console.metrics;

import io.barnabas.quorum.QuorumStatus;
import io.barnabas.quorum.QuorumStatus.Progress;
import io.barnabas.server.NodeParts;
import io.barnabas.world.Counters;
import io.barnabas.world.Durations;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The state of the metadata quorum, as this node sees it. For one thread at a time. */
final class QuorumMetrics {
  static final String PREFIX = "kafka_server_raftmetrics_";
  static final String PREFIX_IN_STACKS = "kafka_server_raft_metrics_";
  private static final double SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final double MILLISECOND_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** The decisions of this node as the active controller. */
  private record Commits(long count, long totalNanos) {}

  private final int nodeId;
  private final Counters counters;
  private final LongSupplier clock;
  private final Durations commits;
  private final WindowBaseline<Commits> recentCommits;
  private final WindowBaseline<Long> recentIndex;

  QuorumMetrics(int nodeId, Counters counters, LongSupplier clock) {
    this.nodeId = nodeId;
    this.counters = counters;
    this.clock = clock;
    commits = counters.durations("metadata-commit");
    recentCommits = new WindowBaseline<>(clock);
    recentIndex = new WindowBaseline<>(clock);
  }

  void write(NodeParts parts, MetricText text) throws IOException {
    QuorumStatus status = parts.controller().quorumStatus();
    OptionalInt leader = status.leadership().leaderId();
    boolean leads = leader.isPresent() && leader.getAsInt() == nodeId;
    text.begin(PREFIX + "current_state", MetricType.UNTYPED, "Role of this node in the quorum.");
    text.sample(Labels.of("current_state", state(status, leads)), 1);
    gauge(
        text,
        "current_leader",
        "Node that leads the quorum; -1 if it is not known.",
        leader.orElse(-1));
    gauge(
        text,
        "current_vote",
        "Node that this one has voted for in its epoch; -1 if it has not voted.",
        status.own().vote().orElse(-1));
    gauge(
        text,
        "current_epoch",
        "Epoch of the quorum, which grows with each election.",
        status.leadership().epoch());
    gauge(
        text,
        "high_watermark",
        "Last committed change of the metadata that this node knows.",
        (double) status.committedIndex());
    gauge(
        text,
        "log_end_offset",
        "Last change of the metadata that this node has.",
        (double) ownIndex(status));
    gauge(text, "number_of_voters", "Voters of the quorum.", status.voters().size());
    rates(status.committedIndex(), leads, text);
    text.single(
        "kafka_controller_kafkacontroller_lastappliedrecordlagms",
        MetricType.GAUGE,
        "Milliseconds since this node last had all committed changes of the metadata.",
        (double) status.own().lagMs());
    traffic(text, "request", "Requests that came to the quorum's port.", "quorum-requests");
    traffic(
        text,
        "incoming_byte",
        "Bytes of the requests at the quorum's port.",
        "quorum-request-bytes");
    traffic(text, "response", "Responses sent from the quorum's port.", "quorum-answers");
    traffic(
        text,
        "outgoing_byte",
        "Bytes of the responses at the quorum's port.",
        "quorum-answer-bytes");
  }

  private void traffic(MetricText text, String name, String meaning, String counter)
      throws IOException {
    text.begin("kafka_server_raftchannelmetrics_" + name + "_total", MetricType.COUNTER, meaning);
    text.sample(Labels.NONE, counters.count(counter).sum());
  }

  private static void gauge(MetricText text, String name, String meaning, double value)
      throws IOException {
    text.single(PREFIX + name, MetricType.GAUGE, meaning, value);
    text.single(PREFIX_IN_STACKS + name, MetricType.GAUGE, meaning, value);
  }

  private long ownIndex(QuorumStatus status) {
    return status.voters().stream()
        .filter(each -> each.member().nodeId() == nodeId)
        .mapToLong(Progress::lastIndex)
        .findFirst()
        .orElse(status.committedIndex());
  }

  private String state(QuorumStatus status, boolean leads) {
    if (leads) {
      return "leader";
    } else if (status.leadership().leaderId().isEmpty()) {
      return "unattached";
    }
    boolean votes = status.voters().stream().anyMatch(each -> each.member().nodeId() == nodeId);
    return votes ? "follower" : "observer";
  }

  private void rates(long index, boolean leads, MetricText text) throws IOException {
    WindowBaseline.Reading<Long> before = recentIndex.since(index);
    double seconds = (clock.getAsLong() - before.atNanos()) / SECOND_NANOS;
    double rate = seconds > 0 ? (index - before.value()) / seconds : 0;
    gauge(
        text,
        "append_records_rate",
        "Changes of the metadata per second that this node leads, within the last two minutes.",
        leads ? rate : 0);
    gauge(
        text,
        "fetch_records_rate",
        "Changes of the metadata per second that this node follows, within the last two minutes.",
        leads ? 0 : rate);
    Commits now = new Commits(commits.count(), commits.totalNanos());
    Commits then = recentCommits.since(now).value();
    long count = now.count() - then.count();
    gauge(
        text,
        "commit_latency_avg",
        "Milliseconds from a decision of the active controller to its commit, within the last two"
            + " minutes.",
        count > 0 ? (now.totalNanos() - then.totalNanos()) / MILLISECOND_NANOS / count : 0);
  }
}
