package io.barnabas.admin.explain.group;

import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.groups.GroupRebalance;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.admin.groups.GroupWords;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.groups.GroupCause;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.reports.groups.GroupReport;
import io.barnabas.reports.groups.GroupThresholds;
import io.barnabas.reports.groups.GroupsReport;
import io.barnabas.reports.groups.MemberName;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Why a group keeps rebalancing, and which member it waits for. */
final class RebalanceFindings {
  private static final int MIN_REJOINS = 10;
  private static final int MAX_DETAILS = 3;

  private RebalanceFindings() {}

  /**
   * Returns a finding if the group's recent events show repeated rebalances, or else a note on the
   * last member that was removed after a timeout.
   */
  static Optional<Finding> history(String group, List<GroupEvent> events, long nowMs) {
    List<GroupEvent> recent =
        events.stream().filter(it -> nowMs - it.timeMs() < GroupThresholds.FAILURES_MS).toList();
    List<GroupEvent> timeouts = recent.stream().filter(it -> it.cause().isTimeout()).toList();
    List<GroupEvent> failures =
        Stream.concat(timeouts.stream(), repeatedLeaves(recent).stream())
            .sorted(Comparator.comparingLong(GroupEvent::sequence))
            .toList();
    List<GroupEvent> rejoins = recent.stream().filter(RebalanceFindings::isRejoin).toList();
    long rebalances = recent.stream().filter(GroupEvent::startsRebalance).count();
    if (failures.size() >= GroupThresholds.MIN_FAILURES && joinsBetween(recent, failures)) {
      return Optional.of(keepsRebalancingFinding(group, rebalances, failures, nowMs));
    } else if (rejoins.size() >= MIN_REJOINS && rejoins.size() > 3 * rebalances / 4) {
      return Optional.of(keepsRebalancingFinding(group, rebalances, rejoins, nowMs));
    }
    return timeouts.reversed().stream().findFirst().map(last -> memberRemovedFinding(group, last));
  }

  /** Returns the finding that the group keeps rebalancing, or empty if it does not do so now. */
  static Optional<Finding> ongoingRebalanceProblem(String group, GroupReport report) {
    return history(group, report.events(), report.timeMs()).filter(Finding::isProblem);
  }

  /** Returns the leave events of the clients that have left the group more than once. */
  private static List<GroupEvent> repeatedLeaves(List<GroupEvent> events) {
    return IntStream.range(0, events.size())
        .filter(i -> events.get(i).cause() == GroupCause.MEMBER_LEFT && !isEndOfJobRun(events, i))
        .mapToObj(events::get)
        .collect(
            Collectors.groupingBy(
                RebalanceFindings::client, LinkedHashMap::new, Collectors.toList()))
        .values()
        .stream()
        .filter(leaves -> leaves.size() > 1)
        .flatMap(List::stream)
        .toList();
  }

  /**
   * Returns whether the leave event at this index is the normal end of a scheduled job: the members
   * leave one after the other until the group is empty.
   */
  private static boolean isEndOfJobRun(List<GroupEvent> events, int leave) {
    return !events.get(leave).isSlowPoll()
        && events.subList(leave + 1, events.size()).stream()
            .takeWhile(it -> it.cause() != GroupCause.MEMBER_JOINED)
            .anyMatch(GroupEvent::leavesGroupEmpty);
  }

  /**
   * Returns whether a member joined between the first and the last failure. Members that all fail
   * at once, or stop for good, do not keep a group rebalancing.
   */
  private static boolean joinsBetween(List<GroupEvent> events, List<GroupEvent> failures) {
    return events.stream()
        .filter(event -> event.sequence() > failures.getFirst().sequence())
        .filter(event -> event.sequence() < failures.getLast().sequence())
        .anyMatch(event -> event.cause() == GroupCause.MEMBER_JOINED);
  }

  private static boolean isRejoin(GroupEvent event) {
    return switch (event.cause()) {
      case MEMBER_REJOINED, SUBSCRIPTION_CHANGED, TOPICS_CHANGED -> true;
      default -> false;
    };
  }

  /**
   * Returns the client ID and host of the event's member as text. They identify a member across
   * failures, after which it has a new member ID.
   */
  private static String client(GroupEvent event) {
    return event
        .member()
        .map(it -> new MemberName("", it.client(), it.host()).toString())
        .orElse("");
  }

  private static Finding keepsRebalancingFinding(
      String group, long rebalances, List<GroupEvent> triggers, long nowMs) {
    List<List<GroupEvent>> byCause =
        triggers.reversed().stream()
            .collect(
                Collectors.groupingBy(
                    it -> List.of(it.cause().name(), client(it), it.clientReason().orElse("")),
                    LinkedHashMap::new,
                    Collectors.toList()))
            .values()
            .stream()
            .sorted(Comparator.comparingInt(same -> -same.size()))
            .toList();
    GroupEvent main = byCause.getFirst().getFirst();
    long firstMs = triggers.getFirst().timeMs();
    boolean goesOn = nowMs - triggers.getLast().timeMs() < GroupsReport.RECENT_MS;
    return Finding.of(
            GroupProblem.KEEPS_REBALANCING,
            "The group %s has rebalanced at least %s in the last %s minutes."
                .formatted(
                    group, Amounts.count(rebalances, "time"), GroupThresholds.FAILURES_MS / 60_000))
        .withSeverity(goesOn ? Severity.WARNING : Severity.NOTE)
        .since(firstMs)
        .because(describeRepeatedCause(main))
        .details(
            byCause.stream()
                .limit(MAX_DETAILS)
                .map(same ->
                    "%s, last at %s: %s"
                        .formatted(
                            Amounts.count(same.size(), "time"),
                            Amounts.timestampToSecond(same.getFirst().timeMs()),
                            same.getFirst().reason(group)))
                .toList())
        .step(remedy(main))
        .step(
            "Follow the group's events.",
            ShellCommand.of("events").option("--group", group).flag("--follow"));
  }

  private static String describeRepeatedCause(GroupEvent event) {
    String client = "The " + client(event);
    return switch (event.cause()) {
      case MEMBER_LEFT ->
          event.isSlowPoll()
              ? client + " exceeds max.poll.interval.ms between two polls, leaves, and joins again."
              : client
                  + " leaves and joins again. A client does so when it is restarted, or when it"
                  + " exceeds max.poll.interval.ms between two polls.";
      case SESSION_TIMEOUT ->
          client + " stops sending heartbeats: it crashes, pauses or loses its connection.";
      case REJOIN_TIMEOUT, SYNC_TIMEOUT, REVOKE_TIMEOUT ->
          client + " sends heartbeats, but does not poll in time during a rebalance.";
      case SUBSCRIPTION_CHANGED -> client + " keeps changing its subscription.";
      case TOPICS_CHANGED -> "The topics that the group subscribes to keep changing.";
      default -> client + " keeps asking for a new assignment.";
    };
  }

  private static String remedy(GroupEvent event) {
    String pollMore = "Lower max.poll.records or raise max.poll.interval.ms in that consumer.";
    return switch (event.cause()) {
      case MEMBER_LEFT ->
          event.isSlowPoll()
              ? pollMore
              : pollMore + " If it is restarted often, give it a group.instance.id.";
      case SESSION_TIMEOUT ->
          "Look for crashes and long garbage collections on that host, or raise the session"
              + " timeout.";
      case REJOIN_TIMEOUT, SYNC_TIMEOUT, REVOKE_TIMEOUT -> pollMore;
      default -> "Subscribe once, and to topics that are not created and deleted all the time.";
    };
  }

  private static Finding memberRemovedFinding(String group, GroupEvent last) {
    return Finding.of(
            GroupProblem.MEMBER_REMOVED,
            "The coordinator removed a member. The next owner of its partitions reads the records"
                + " after its last commit again.")
        .since(last.timeMs())
        .because(last.reason(group) + ".")
        .step(remedy(last));
  }

  /**
   * Returns a finding about the members that a running rebalance waits for, or empty if there are
   * none.
   */
  static Optional<Finding> waitingForMemberFinding(GroupEvidence evidence) {
    GroupView group = evidence.group();
    List<GroupView.Member> late =
        group.members().stream().filter(it -> it.awaited().isPresent()).toList();
    if (late.isEmpty()) {
      return Optional.empty();
    }
    GroupView.Member first = late.getFirst();
    long sinceMs =
        group.rebalances().stream()
            .filter(each -> each.durationMs().isEmpty())
            .mapToLong(GroupRebalance::timeMs)
            .min()
            .orElse(evidence.nowMs());
    long silentMs = evidence.nowMs() - first.lastHeartbeatMs().orElse(evidence.nowMs());
    return Optional.of(
        Finding.of(
                GroupProblem.WAITING_FOR_MEMBER,
                GroupWords.describeAwaitedMember(first, first.awaited().orElseThrow()))
            .withSeverity(
                evidence.nowMs() - sinceMs < GroupThresholds.REBALANCE_MS
                    ? Severity.NOTE
                    : Severity.WARNING)
            .since(sinceMs)
            .because(
                ("A consumer takes part in a rebalance only when it polls. Its last heartbeat was"
                        + " %s ago.")
                    .formatted(Amounts.duration(silentMs)))
            .details(
                late.stream()
                    .skip(1)
                    .limit(MAX_DETAILS)
                    .map(it -> "It also waits for " + GroupWords.name(it) + ".")
                    .toList())
            .step("Check that process. The coordinator removes it when its timeout runs out."));
  }
}
