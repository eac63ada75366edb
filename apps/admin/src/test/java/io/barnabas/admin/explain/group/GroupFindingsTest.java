package io.barnabas.admin.explain.group;

import static io.barnabas.reports.groups.GroupCause.MEMBER_JOINED;
import static io.barnabas.reports.groups.GroupCause.MEMBER_LEFT;
import static io.barnabas.reports.groups.GroupCause.SESSION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.reports.groups.GroupCause;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.reports.groups.GroupReport;
import io.barnabas.reports.groups.GroupReport.Backlog;
import io.barnabas.reports.groups.LagTrend;
import io.barnabas.reports.groups.MemberName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** The limits between findings about groups that look alike. */
class GroupFindingsTest {
  private static final long NOW_MS = 10_000_000;
  private static final OptionalLong NONE = OptionalLong.empty();

  private final List<GroupEvent> events = new ArrayList<>();

  private void add(GroupEvent.Kind kind, GroupCause cause, String client, int count) {
    events.add(
        new GroupEvent(
            events.size(),
            NOW_MS,
            kind,
            cause,
            1,
            Optional.of(new MemberName("m", client, "10.0.0.1")),
            Optional.empty(),
            NONE,
            count,
            List.of()));
  }

  private void add(GroupCause cause, String client) {
    add(GroupEvent.Kind.EPOCH_BUMPED, cause, client, 0);
  }

  private Optional<Finding> rebalancing(long nowMs) {
    return RebalanceFindings.history("g", events, nowMs);
  }

  @Test
  void aStartAndARollingRestartAreNoProblem() {
    List<String> clients = List.of("a", "b", "c", "d", "e");
    clients.forEach(client -> add(MEMBER_JOINED, client));
    for (String client : clients) {
      add(MEMBER_LEFT, client);
      add(MEMBER_JOINED, client);
    }
    assertThat(rebalancing(NOW_MS)).isEmpty();
  }

  @Test
  void aJobThatRunsAloneNowAndThenIsNoProblem() {
    for (int run = 0; run < 5; run++) {
      add(MEMBER_JOINED, "job");
      add(MEMBER_LEFT, "job");
      add(GroupEvent.Kind.STABILIZED, GroupCause.REBALANCE_COMPLETED, "job", 0);
    }
    assertThat(rebalancing(NOW_MS)).isEmpty();
  }

  @Test
  void membersThatFailOnceAreOnlyNoted() {
    List.of("a", "b", "c").forEach(client -> add(SESSION_TIMEOUT, client));
    assertThat(rebalancing(NOW_MS).map(Finding::cause)).contains("MEMBER_REMOVED");
  }

  @Test
  void theClientThatFailsMostIsNamedUntilItIsLongAgo() {
    for (String client : List.of("flaky", "flaky", "unlucky")) {
      add(SESSION_TIMEOUT, client);
      add(MEMBER_JOINED, client);
    }
    Finding finding = rebalancing(NOW_MS).orElseThrow();
    assertThat(finding.severity()).isEqualTo(Severity.WARNING);
    assertThat(finding.why().orElseThrow())
        .startsWith("The client flaky at 10.0.0.1 stops sending");
    assertThat(rebalancing(NOW_MS + 900_000).map(Finding::severity)).contains(Severity.NOTE);
    assertThat(rebalancing(NOW_MS + 1_800_000)).isEmpty();
  }

  @Test
  void expiredOffsetsNameTheSetting() {
    add(GroupEvent.Kind.OFFSETS_CHANGED, GroupCause.OFFSETS_EXPIRED, "", 2);
    Finding finding = OffsetFindings.history("g", events).getFirst();
    assertThat(finding.is(GroupProblem.OFFSETS_EXPIRED)).isTrue();
    assertThat(finding.why().orElseThrow()).contains("offsets.retention.minutes");
  }

  /** A group whose lag grows, with one member that owns all partitions. */
  private static GroupEvidence growing(Backlog... backlogs) {
    List<GroupView.Partition> partitions = new ArrayList<>();
    List<GroupReport.Commit> commits = new ArrayList<>();
    OptionalLong now = OptionalLong.of(NOW_MS);
    double produced = 0;
    for (Backlog each : backlogs) {
      long lag = each.end() - each.offset();
      produced += each.producedPerSecond();
      commits.add(new GroupReport.Commit("t", partitions.size(), now, Optional.of(each), NONE));
      partitions.add(
          new GroupView.Partition(
              new TopicPartition("t", partitions.size()),
              OptionalLong.of(each.offset()),
              OptionalLong.of(each.end()),
              OptionalLong.of(lag),
              Optional.of("m"),
              OptionalLong.of(0),
              OptionalLong.of((long) (1_000 * lag / each.producedPerSecond())),
              now,
              false));
    }
    var owns = partitions.stream().map(GroupView.Partition::id).toList();
    var member =
        new GroupView.Member(
            "m",
            Optional.empty(),
            "c",
            "10.0.0.1",
            Optional.empty(),
            owns,
            now,
            now,
            Optional.empty());
    var report =
        new GroupReport(
            NOW_MS,
            OptionalInt.of(1),
            Set.of("t"),
            Set.of(),
            List.of(),
            commits,
            List.of(),
            List.of(),
            0);
    var trend = new LagTrend(LagTrend.Direction.GROWING, produced, 1, 60_000, NONE);
    return new GroupEvidence(
        new GroupView(
            "g",
            GroupType.CLASSIC,
            GroupState.STABLE,
            "range",
            1,
            1,
            List.of(member),
            0,
            partitions,
            OptionalInt.of(1),
            NONE,
            Optional.of(trend),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.of(report)),
        List.of(),
        NOW_MS);
  }

  @Test
  void aHotPartitionIsSkewAndEvenOnesAreASlowConsumer() {
    Backlog hot = new Backlog(10, NOW_MS, 9_000, 100, 10);
    Backlog quiet = new Backlog(10, NOW_MS, 11, 5, 5);
    assertThat(LagFindings.growing(growing(quiet, hot, quiet)).flatMap(Finding::why).orElseThrow())
        .startsWith("t-1 gets 91 % of the records");
    assertThat(LagFindings.growing(growing(hot, hot, hot)).map(Finding::cause))
        .contains("CONSUMERS_TOO_SLOW");
  }

  @Test
  void aPartitionThatWaitsForItsBusyOwnerIsNotStuck() {
    Backlog standing = new Backlog(10, NOW_MS - 90_000, 9_000, 100, 0);
    assertThat(LagFindings.stuck(growing(standing, new Backlog(10, NOW_MS, 9_000, 100, 10))))
        .isEmpty();
    assertThat(LagFindings.stuck(growing(standing, new Backlog(10, NOW_MS, 20, 100, 100))))
        .isPresent();
  }
}
