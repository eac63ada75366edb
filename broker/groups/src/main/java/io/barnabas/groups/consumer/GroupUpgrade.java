package io.barnabas.groups.consumer;

import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.epoch.CurrentAssignment;
import io.barnabas.groups.epoch.CurrentAssignment.State;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.groups.state.ClassicGroup;
import io.barnabas.groups.state.ClassicMember;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.reports.groups.GroupCause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.Errors;

/**
 * Converts a classic group to a consumer group when the first member of the consumer protocol
 * joins. The existing members keep their partitions and continue with the classic protocol.
 *
 * <p>The classic group may be in the middle of a rebalance, and its last assignment may be older
 * than its topics. The conversion therefore gives each partition that a member may still read
 * exactly one owner, and keeps the last assignment as the target only if it is complete.
 */
final class GroupUpgrade {
  private final ConsumerLimits limits;
  private final ConsumerMembership members;

  GroupUpgrade(ConsumerLimits limits, ConsumerMembership members) {
    this.limits = limits;
    this.members = members;
  }

  /** A classic member with its parsed subscription and the assignment that it was last sent. */
  private record Candidate(
      ClassicMember member, ClassicSubscription subscription, Set<PartitionId> lastAssignment) {}

  /**
   * Converts the group. The result is empty if the migration policy, the group's size or its
   * members' protocols forbid that.
   */
  Optional<ConsumerGroup> upgradeIfAllowed(
      GroupStep step, ClassicGroup classic, ClusterImage image) {
    if (!limits.migration().allowsUpgrade()
        || !classic.isConsumerGroup()
        || classic.members().size() > limits.maxSize()) {
      return Optional.empty();
    }
    List<Candidate> candidates = new ArrayList<>();
    for (ClassicMember member : classic.members().values()) {
      Optional<ClassicSubscription> subscription = ClassicSubscription.of(member.protocols());
      if (subscription.isEmpty()) {
        return Optional.empty();
      }
      Set<PartitionId> assignment = ClassicSubscription.parseAssignment(member.assignment(), image);
      candidates.add(new Candidate(member, subscription.get(), assignment));
    }
    // A static member that has missed rebalances may report partitions that another member has
    // received since, so the report of the later generation counts.
    candidates.sort(
        Comparator.comparingInt((Candidate it) -> it.subscription().generation()).reversed());
    return Optional.of(upgrade(step, classic, candidates, image));
  }

  private ConsumerGroup upgrade(
      GroupStep step, ClassicGroup classic, List<Candidate> candidates, ClusterImage image) {
    step.delete(classic.id());
    int epoch = classic.generation();
    ConsumerGroup group =
        ConsumerGroup.empty(classic.id()).withEpoch(epoch).withAssignmentEpoch(epoch, 0);
    Set<PartitionId> everyAssigned = new HashSet<>();
    candidates.forEach(it -> everyAssigned.addAll(it.lastAssignment()));
    Set<PartitionId> taken = new HashSet<>();
    boolean keepsAssignments = classic.is(ClassicGroup.State.STABLE);
    for (Candidate candidate : candidates) {
      ClassicMember member = candidate.member();
      step.refuseJoin(member, member.id(), Errors.REBALANCE_IN_PROGRESS);
      step.refuseSync(member, Errors.REBALANCE_IN_PROGRESS);
      Set<PartitionId> held = reportedPartitions(candidate, image);
      held.removeAll(everyAssigned);
      held.addAll(candidate.lastAssignment());
      held.removeIf(partition -> !taken.add(partition));
      CurrentAssignment<PartitionId> current = assignment(candidate, held, epoch, image);
      keepsAssignments &=
          !current.isRevoking() && current.assigned().keySet().equals(candidate.lastAssignment());
      ConsumerMember converted = new ConsumerMember(member.id(), metadata(candidate), current);
      group = members.add(step, group, converted, current.assigned().keySet());
    }
    group = group.withHash(ConsumerTargets.hash(group.topics(), image));
    step.write(group, ConsumerRecords.FORMAT.groupEpochRecord(group));
    step.write(group, ConsumerRecords.FORMAT.assignmentEpochRecord(group));
    members.startTimers(step, group.id(), image);
    return keepsAssignments && taken.size() == countPartitions(group.topics(), image)
        ? group
        : members.beginEpoch(step, group, GroupTrigger.of(GroupCause.PROTOCOL_CHANGED));
  }

  /**
   * Returns the partitions that the member owned when it last joined. A cooperative member reads
   * those that are in no assignment until it has revoked them and joins again.
   */
  private static Set<PartitionId> reportedPartitions(Candidate candidate, ClusterImage image) {
    return ClassicSubscription.toPartitionIds(candidate.subscription().owned(), image);
  }

  /**
   * Divides a member's partitions into those that it keeps and those that it must revoke. It keeps
   * the partitions of its last assignment that exist and belong to its subscription.
   */
  private static CurrentAssignment<PartitionId> assignment(
      Candidate candidate, Set<PartitionId> held, int epoch, ClusterImage image) {
    SortedMap<PartitionId, Integer> assigned = new TreeMap<>();
    SortedMap<PartitionId, Integer> revoking = new TreeMap<>();
    for (PartitionId partition : held) {
      boolean stays =
          candidate.lastAssignment().contains(partition)
              && image
                  .topicById(partition.topic())
                  .filter(topic -> candidate.subscription().topics().contains(topic.name()))
                  .filter(topic -> topic.partitions().containsKey(partition.number()))
                  .isPresent();
      (stays ? assigned : revoking).put(partition, epoch);
    }
    State state = revoking.isEmpty() ? State.STABLE : State.UNREVOKED;
    return new CurrentAssignment<>(epoch, epoch, state, assigned, revoking);
  }

  private static int countPartitions(Set<String> topics, ClusterImage image) {
    return topics.stream()
        .flatMap(name -> image.topicByName(name).stream())
        .mapToInt(topic -> topic.partitions().size())
        .sum();
  }

  private static MemberMetadata metadata(Candidate candidate) {
    ClassicMember member = candidate.member();
    return new MemberMetadata(
        member.instanceId(),
        Optional.empty(),
        member.clientId(),
        member.clientHost(),
        new TreeSet<>(candidate.subscription().topics()),
        Optional.empty(),
        member.rebalanceTimeoutMs(),
        Optional.empty(),
        Optional.of(new MemberMetadata.Classic(member.sessionTimeoutMs(), member.protocols())));
  }
}
