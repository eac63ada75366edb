package io.barnabas.admin.explain.group;

import static io.barnabas.reports.groups.GroupCause.MEMBER_JOINED;
import static io.barnabas.reports.groups.GroupCause.MEMBER_LEFT;
import static io.barnabas.reports.groups.GroupCause.SESSION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.reports.groups.Absence;
import io.barnabas.reports.groups.GroupCause;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.reports.groups.MemberName;
import io.barnabas.reports.groups.Restarts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** The limits between findings about groups that look alike. */
class GroupFindingsTest {
  private static final long NOW_MS = 10_000_000;
  private static final OptionalLong NONE = OptionalLong.empty();

  private final List<GroupEvent> events = new ArrayList<>();

  private void add(GroupEvent.Kind kind, GroupCause cause, String client, int count) {
    add(NOW_MS, 1, kind, cause, client, count);
  }

  private void add(
      long timeMs,
      int generation,
      GroupEvent.Kind kind,
      GroupCause cause,
      String client,
      int count) {
    events.add(
        new GroupEvent(
            events.size(),
            timeMs,
            kind,
            cause,
            generation,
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
  void aJobWhoseMembersLeaveOneAfterTheOtherIsNoProblem() {
    for (int run = 0; run < 5; run++) {
      List.of("a", "b", "c").forEach(client -> add(MEMBER_JOINED, client));
      List.of("a", "b", "c").forEach(client -> add(MEMBER_LEFT, client));
      add(GroupEvent.Kind.STABILIZED, GroupCause.REBALANCE_COMPLETED, "c", 0);
    }
    assertThat(rebalancing(NOW_MS)).isEmpty();
  }

  @Test
  void aRollingRestartIsNoCrashLoopButRepeatedTimeoutsAre() {
    for (String client : List.of("a", "b", "c", "d")) {
      add(MEMBER_LEFT, client);
      add(MEMBER_JOINED, client);
      add(GroupCause.STATIC_MEMBER_REPLACED, "static-" + client);
    }
    for (int crash = 0; crash < Restarts.COUNT; crash++) {
      assertThat(Restarts.of(events.reversed().stream())).isEmpty();
      add(SESSION_TIMEOUT, "a");
      add(MEMBER_JOINED, "a");
    }
    assertThat(Restarts.of(events.reversed().stream())).isPresent();
  }

  @Test
  void aGroupWhoseLastMemberCrashedIsOverdueAtOnce() {
    add(MEMBER_LEFT, "a");
    assertThat(Absence.of(events).orElseThrow().isOverdue(NOW_MS)).isFalse();
    add(SESSION_TIMEOUT, "b");
    assertThat(Absence.of(events).orElseThrow().isOverdue(NOW_MS)).isTrue();
  }

  /** A member joins the empty group in that generation, and closes its consumer later. */
  private void addRun(int generation, int fromHour, int toHour) {
    add(hours(fromHour), generation, GroupEvent.Kind.EPOCH_BUMPED, MEMBER_JOINED, "a", 0);
    add(hours(toHour), generation, GroupEvent.Kind.EPOCH_BUMPED, MEMBER_LEFT, "a", 0);
    add(
        hours(toHour),
        generation,
        GroupEvent.Kind.STABILIZED,
        GroupCause.REBALANCE_COMPLETED,
        "a",
        0);
  }

  private static long hours(int count) {
    return NOW_MS + count * 3_600_000L;
  }

  private boolean isOverdueAt(int hour) {
    return Absence.of(events).orElseThrow().isOverdue(hours(hour));
  }

  @Test
  void aNewJobMayPauseForADay() {
    addRun(1, 0, 3);
    assertThat(isOverdueAt(28)).isFalse();
    assertThat(isOverdueAt(29)).isTrue();
  }

  @Test
  void aServiceIsOverdueAfterAnHourAlsoIfItsLastRunWasShort() {
    addRun(1, 0, 100);
    assertThat(isOverdueAt(101)).isTrue();
    addRun(3, 100, 101);
    assertThat(isOverdueAt(102)).isTrue();
  }

  @Test
  void aRunWhoseBeginningHasLeftTheHistoryDoesNotPassForShort() {
    addRun(40, 0, 1);
    assertThat(isOverdueAt(2)).isTrue();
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
}
