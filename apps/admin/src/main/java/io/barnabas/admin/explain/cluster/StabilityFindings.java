package io.barnabas.admin.explain.cluster;

import io.barnabas.admin.cluster.ClusterView.Member;
import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.units.Amounts;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.history.Flapping;
import io.barnabas.reports.events.Event;
import io.barnabas.reports.events.EventKind;
import io.barnabas.reports.events.EventsQuery;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Detects nodes and quorum leaders that fail repeatedly, although the cluster appears healthy
 * between two failures.
 *
 * @param events the response to {@link #query}, oldest first
 */
record StabilityFindings(List<Member> members, List<Event> events) {
  private static final int MAX_REASONS = 3;

  /**
   * The minimum number of partitions for reporting that one node leads them all. With fewer, that
   * can happen by chance.
   */
  private static final int MIN_LEADERSHIPS = 10;

  private static final ShellCommand EVENTS = ShellCommand.of("events --only nodes --since 10m");

  static EventsQuery query(long nowMs) {
    return EventsQuery.latest(EventsQuery.MAX_LIMIT)
        .ofKinds(
            Set.of(
                EventKind.BROKER_FENCED, EventKind.BROKER_REGISTERED, EventKind.CONTROLLER_CHANGED))
        .between(OptionalLong.of(nowMs - Flapping.WINDOW_MS), OptionalLong.empty());
  }

  List<Finding> all() {
    List<Finding> findings = new ArrayList<>();
    members.forEach(member -> flappingNodeFinding(member.id()).ifPresent(findings::add));
    frequentElectionsFinding().ifPresent(findings::add);
    allLeadersOnOneNodeFinding().ifPresent(findings::add);
    return findings;
  }

  private Optional<Finding> flappingNodeFinding(int node) {
    List<Event> own = events.stream().filter(it -> it.node().equals(OptionalInt.of(node))).toList();
    List<Event> failures = Flapping.failures(own, it -> it.kind().name(), Event::cause);
    if (failures.size() < Flapping.FAILURES) {
      return Optional.empty();
    }
    boolean hasCrashed = failures.getFirst().kind() == EventKind.BROKER_REGISTERED;
    String what = "Node %s %s".formatted(node, hasCrashed ? "has crashed" : "was fenced");
    return Optional.of(
        repeatedEventsFinding(ClusterCause.NODE_FLAPPING, what, failures)
            .onNode(OptionalInt.of(node))
            .step(
                "See the node's log output, and whether its machine is overloaded, short of memory"
                    + " or has a slow disk.",
                EVENTS));
  }

  /**
   * Returns a finding if the quorum has recently had more elections than a rolling restart
   * explains, which takes up to one for each voter.
   */
  private Optional<Finding> frequentElectionsFinding() {
    List<Event> elections =
        events.stream()
            .filter(it -> it.kind() == EventKind.CONTROLLER_CHANGED)
            .filter(it -> it.cause().equals(Cause.Type.QUORUM_ELECTION.name()))
            .toList();
    long voters = members.stream().filter(Member::isController).count();
    if (elections.size() <= Math.max(voters, Flapping.FAILURES) + 1) {
      return Optional.empty();
    }
    return Optional.of(
        repeatedEventsFinding(
                ClusterCause.CONTROLLER_FLAPPING, "The voters lost their leader", elections)
            .step("Check the load, the disks and the network of the voters' machines.", EVENTS));
  }

  private static Finding repeatedEventsFinding(
      ClusterCause cause, String what, List<Event> events) {
    Map<String, List<Event>> byCause = new LinkedHashMap<>();
    events
        .reversed()
        .forEach(it -> byCause.computeIfAbsent(it.cause(), _ -> new ArrayList<>()).add(it));
    long sinceMs = events.getFirst().timeMs();
    return Finding.of(
            cause,
            "%s %s times in %s."
                .formatted(
                    what, events.size(), Amounts.duration(events.getLast().timeMs() - sinceMs)))
        .since(sinceMs)
        .details(
            byCause.values().stream()
                .limit(MAX_REASONS)
                .map(alike ->
                    "%s, because %s."
                        .formatted(Amounts.count(alike.size(), "time"), alike.getFirst().reason()))
                .toList());
  }

  private Optional<Finding> allLeadersOnOneNodeFinding() {
    List<Member> hosts =
        members.stream().filter(it -> it.state() == Member.State.OK && it.replicas() > 0).toList();
    List<Member> leaders = members.stream().filter(it -> it.leads() > 0).toList();
    if (hosts.size() < 2 || leaders.size() != 1 || leaders.getFirst().leads() < MIN_LEADERSHIPS) {
      return Optional.empty();
    }
    Member only = leaders.getFirst();
    return Optional.of(
        Finding.of(
                ClusterCause.LEADERS_ON_ONE_NODE,
                "Node %s leads all %s."
                    .formatted(only.id(), Amounts.count(only.leads(), "partition")))
            .onNode(OptionalInt.of(only.id()))
            .step(
                "Give the leaderships back to the preferred replicas now.",
                ShellCommand.of("cluster elect-leaders")));
  }
}
