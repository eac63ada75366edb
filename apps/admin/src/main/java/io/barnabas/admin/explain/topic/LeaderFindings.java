package io.barnabas.admin.explain.topic;

import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.topics.PartitionView;
import io.barnabas.admin.units.Amounts;
import io.barnabas.metadata.Cause;
import io.barnabas.reports.events.Event;
import io.barnabas.reports.events.EventKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.kafka.common.TopicPartition;

/** Why partitions have their present leaders. Those with the same cause share a finding. */
final class LeaderFindings {
  private static final int MAX_FINDINGS = 3;

  private record Election(PartitionView partition, Event event, Event.Change change) {}

  private record Key(TopicCause cause, String reason) {}

  private LeaderFindings() {}

  /**
   * Returns notes on the elections that chose the partitions' current leaders, the latest first.
   */
  static List<Finding> of(List<PartitionView> partitions) {
    List<Election> elections = new ArrayList<>();
    for (PartitionView partition : partitions) {
      partition
          .leaderEvent()
          .filter(event -> event.kind() == EventKind.LEADER_CHANGED)
          .flatMap(event -> event.change().map(change -> new Election(partition, event, change)))
          .filter(it -> partition.leader().equals(OptionalInt.of(it.change().leader())))
          .ifPresent(elections::add);
    }
    Map<Key, List<Election>> alike = new LinkedHashMap<>();
    elections.stream()
        .sorted(Comparator.comparingLong((Election each) -> each.event().timeMs()).reversed())
        .forEach(each ->
            alike
                .computeIfAbsent(
                    new Key(cause(each), each.event().reason()), _ -> new ArrayList<>())
                .add(each));
    return alike.values().stream().limit(MAX_FINDINGS).map(LeaderFindings::finding).toList();
  }

  private static TopicCause cause(Election election) {
    if (election.change().unclean()) {
      return TopicCause.UNCLEAN_ELECTION;
    }
    if (election.change().leaderBefore() < 0) {
      return TopicCause.LEADER_RETURNED;
    }
    Cause.Type type =
        Arrays.stream(Cause.Type.values())
            .filter(each -> each.name().equals(election.event().cause()))
            .findFirst()
            .orElse(Cause.Type.UNRECORDED);
    return switch (type) {
      case CONNECTION_LOST, CONNECTION_REFUSED, SESSION_TIMEOUT, CRASH -> TopicCause.LEADER_FAILED;
      case CONTROLLED_SHUTDOWN -> TopicCause.LEADER_SHUT_DOWN;
      case DISK_HUNG, DISK_FULL, DISK_FAILED, REPLICA_CORRUPT -> TopicCause.LEADER_STORAGE_FAILED;
      case PREFERRED_AUTOMATIC, PREFERRED_REQUESTED -> TopicCause.PREFERRED_ELECTION;
      case REASSIGNMENT_COMPLETED,
          REASSIGNMENT_CANCELLED,
          BROKER_LOST,
          DISK_LOST,
          RACK_SPREAD,
          DISK_USAGE,
          BROKER_FILL,
          BALANCE_REQUESTED,
          REMOVAL_REQUESTED,
          REPLICAS_REQUESTED ->
          TopicCause.LEADER_REASSIGNED;
      default -> TopicCause.LEADER_CHANGED;
    };
  }

  private static Finding finding(List<Election> elections) {
    Election latest = elections.getFirst();
    Finding finding =
        Finding.of(cause(latest), describeLeaderChange(elections))
            .since(latest.event().timeMs())
            .because(capitalized(latest.event().reason()) + ".");
    if (latest.change().unclean()) {
      finding =
          finding.details(List.of("The election was unclean: acknowledged records may be lost."));
    }
    return !latest.event().cause().equals(Cause.Type.MAINTENANCE.name())
            && elections.stream()
                .map(Election::partition)
                .anyMatch(LeaderFindings::canPreferredLeaderReturn)
        ? finding.step(
            "The preferred leader is in the ISR. With auto.leader.rebalance.enable it leads again"
                + " after seconds, or minutes if it keeps failing. This does it at once.",
            ShellCommand.of("cluster elect-leaders"))
        : finding;
  }

  private static String describeLeaderChange(List<Election> elections) {
    PartitionNames names =
        new PartitionNames(
            elections.stream()
                .map(Election::partition)
                .sorted(Comparator.comparingInt(PartitionView::partition))
                .map(each -> new TopicPartition(each.topic(), each.partition()))
                .toList());
    List<Integer> now =
        elections.stream().map(it -> it.change().leader()).distinct().sorted().toList();
    List<Integer> before =
        elections.stream().map(it -> it.change().leaderBefore()).distinct().sorted().toList();
    return before.getFirst() < 0
        ? "%s led by %s, after a time without a leader."
            .formatted(names.withVerb("is", "are"), Amounts.nodes(now))
        : "The leadership of %s moved from %s to %s."
            .formatted(names, Amounts.nodes(before), Amounts.nodes(now));
  }

  private static boolean canPreferredLeaderReturn(PartitionView partition) {
    PartitionView.ReplicaPosition preferred = partition.replicas().getFirst();
    return preferred.isInSync() && !preferred.isLeader();
  }

  private static String capitalized(String clause) {
    // The name of a setting keeps its spelling.
    return clause.isEmpty() || clause.split(" ", 2)[0].contains(".")
        ? clause
        : Character.toUpperCase(clause.charAt(0)) + clause.substring(1);
  }
}
