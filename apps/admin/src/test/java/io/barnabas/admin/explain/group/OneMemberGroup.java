package io.barnabas.admin.explain.group;

import io.barnabas.admin.clients.ClientView;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.admin.transactions.HeldUpPartition;
import io.barnabas.admin.transactions.TransactionSummary;
import io.barnabas.reports.clients.ClientKey;
import io.barnabas.reports.clients.PartitionFetch;
import io.barnabas.reports.clients.Rates;
import io.barnabas.reports.clients.TopicTraffic;
import io.barnabas.reports.groups.GroupReport;
import io.barnabas.reports.groups.GroupReport.Backlog;
import io.barnabas.reports.groups.LagTrend;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/** Builds the evidence about a group whose lag grows. All times are seconds before now. */
final class OneMemberGroup {
  static final long NOW_MS = 10_000_000;
  static final long END = 9_000;
  static final long NO_COMMIT = -1;
  private static final OptionalLong NONE = OptionalLong.empty();

  private final List<GroupView.Partition> partitions = new ArrayList<>();
  private final List<GroupReport.Commit> commits = new ArrayList<>();
  private final List<PartitionFetch> fetches = new ArrayList<>();
  private final List<TransactionSummary> transactions = new ArrayList<>();
  private final Optional<String> software;
  private final List<GroupView.Sample> latest = new ArrayList<>();
  private int sampled = 3_000;
  private boolean hasAllFetches = true;
  private boolean hasAges = true;

  private OneMemberGroup(Optional<String> software) {
    this.software = software;
  }

  static OneMemberGroup ofJava() {
    return new OneMemberGroup(Optional.of("apache-kafka-java 4.4.0"));
  }

  static OneMemberGroup ofLibrdkafka() {
    return new OneMemberGroup(Optional.of("librdkafka 2.0.2"));
  }

  /** A consumer that assigns its own partitions. */
  static OneMemberGroup ofOutsider() {
    return new OneMemberGroup(Optional.empty());
  }

  static long ago(int seconds) {
    return NOW_MS - seconds * 1_000L;
  }

  OneMemberGroup withSilentNode() {
    hasAllFetches = false;
    return this;
  }

  /** The ages of the records are unknown in the partitions that are added from now on. */
  OneMemberGroup tiered() {
    hasAges = false;
    return this;
  }

  OneMemberGroup sampledFor(int seconds) {
    sampled = seconds;
    return this;
  }

  /** Adds the latest samples, the oldest first. */
  OneMemberGroup withLags(long... lags) {
    for (int i = 0; i < lags.length; i++) {
      latest.add(new GroupView.Sample(ago(10 * (lags.length - i)), lags[i]));
    }
    return this;
  }

  /** Adds a partition whose first unread record is as old as its last commit. */
  OneMemberGroup partition(int committed, Backlog backlog) {
    return partition(backlog.offset(), committed, Optional.of(backlog));
  }

  OneMemberGroup partition(long offset, int committed, Optional<Backlog> backlog) {
    boolean has = offset != NO_COMMIT;
    OptionalLong commitMs = has ? OptionalLong.of(ago(committed)) : NONE;
    commits.add(new GroupReport.Commit("t", partitions.size(), commitMs, backlog, NONE));
    partitions.add(
        new GroupView.Partition(
            new TopicPartition("t", partitions.size()),
            has ? OptionalLong.of(offset) : NONE,
            OptionalLong.of(END),
            has ? OptionalLong.of(END - offset) : NONE,
            software.map(_ -> "m"),
            OptionalLong.of(0),
            has && hasAges ? OptionalLong.of(committed * 1_000L) : NONE,
            commitMs,
            false));
    return this;
  }

  /** Adds the last fetch of the last partition. */
  OneMemberGroup fetched(long offset, int seconds) {
    fetches.add(new PartitionFetch(partitions.size() - 1, offset, ago(seconds), offset == END));
    return this;
  }

  /** Lets the member wait at a transaction that begins at the last committed offset. */
  OneMemberGroup heldFor(int seconds) {
    GroupView.Partition last = partitions.getLast();
    var producer = new ProducerState(1, 0, 0, 0, OptionalInt.empty(), last.committed());
    transactions.add(
        new TransactionSummary(
            Optional.of("tx"),
            "Ongoing",
            OptionalLong.of(ago(seconds)),
            OptionalLong.of(seconds * 1_000L),
            1,
            1,
            List.of(new HeldUpPartition(last.id(), 1, producer))));
    long offset = last.committed().orElseThrow();
    fetches.add(new PartitionFetch(last.id().partition(), offset, ago(seconds), true));
    // The consumer goes on fetching, although its session skips that partition.
    fetches.add(new PartitionFetch(99, 0, NOW_MS, true));
    return this;
  }

  Explanation explain() {
    return GroupExplainer.explainFromEvidence(
        new GroupEvidence(
            view(), software.stream().map(this::client).toList(), hasAllFetches, NOW_MS),
        Explanation.of("Group g", NOW_MS));
  }

  private ClientView client(String name) {
    long lastMs = fetches.stream().mapToLong(PartitionFetch::lastMs).max().orElse(NOW_MS);
    return new ClientView(
        new ClientKey("c", "User:bob", "10.0.0.1", "CLIENTS"),
        Optional.of(name),
        List.of(1),
        1,
        0,
        NOW_MS,
        Rates.NONE,
        List.of(),
        List.of(new TopicTraffic("t", 1, lastMs, fetches)),
        List.of(),
        List.of(),
        List.of(),
        false,
        false);
  }

  private GroupView.Member member() {
    return new GroupView.Member(
        "m",
        Optional.empty(),
        "c",
        "10.0.0.1",
        Optional.empty(),
        partitions.stream().map(GroupView.Partition::id).toList(),
        OptionalLong.of(NOW_MS),
        partitions.stream().flatMapToLong(it -> it.lastCommitMs().stream()).max(),
        Optional.empty());
  }

  private GroupReport report() {
    return new GroupReport(
        NOW_MS,
        OptionalInt.of(1),
        Set.of("t"),
        Set.of(),
        List.of(),
        commits,
        List.of(),
        List.of(),
        0,
        OptionalLong.of(ago(sampled)));
  }

  private GroupView view() {
    double produced =
        commits.stream()
            .flatMap(it -> it.backlog().stream())
            .filter(it -> it.offset() != NO_COMMIT)
            .mapToDouble(Backlog::producedPerSecond)
            .sum();
    return new GroupView(
        "g",
        GroupType.CLASSIC,
        GroupState.STABLE,
        "range",
        1,
        partitions.stream().flatMapToLong(it -> it.lag().stream()).sum(),
        software.stream().map(_ -> member()).toList(),
        END * partitions.stream().filter(it -> it.committed().isEmpty()).count(),
        partitions,
        OptionalInt.of(1),
        NONE,
        Optional.of(new LagTrend(LagTrend.Direction.GROWING, produced, 1, 60_000, NONE)),
        Stream.concat(Stream.of(new GroupView.Sample(ago(sampled), 0)), latest.stream()).toList(),
        transactions,
        List.of(),
        List.of(),
        Optional.empty(),
        Optional.of(report()));
  }
}
