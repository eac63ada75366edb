package io.barnabas.coordinator.group.consumer;

import io.barnabas.coordinator.assignor.PartitionId;
import io.barnabas.coordinator.group.epoch.CurrentAssignment;
import io.barnabas.coordinator.group.epoch.CurrentAssignment.State;
import io.barnabas.coordinator.group.state.ClassicGroup;
import io.barnabas.coordinator.group.state.ClassicMember;
import io.barnabas.coordinator.group.state.GroupStep;
import io.barnabas.coordinator.group.state.GroupTimer;
import io.barnabas.metadata.ClusterImage;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.Errors;

/**
 * A classic group becomes a consumer group when the first member of the consumer protocol joins.
 * The other members keep their partitions, and go on in the classic protocol.
 */
final class GroupUpgrade {
  private final ConsumerLimits limits;
  private final ConsumerMembership members;

  GroupUpgrade(ConsumerLimits limits, ConsumerMembership members) {
    this.members = members;
    this.limits = limits;
  }

  /** The group in the other protocol; empty if it must stay as it is. */
  Optional<ConsumerGroup> upgraded(GroupStep step, ClassicGroup classic, ClusterImage image) {
    boolean allAreConsumers =
        classic.isConsumerGroup()
            && classic.members().values().stream()
                .allMatch(member -> ClassicSubscription.of(member.protocols()).isPresent());
    if (!limits.migration().isUp()
        || !allAreConsumers
        || classic.members().size() > limits.maxSize()) {
      return Optional.empty();
    }
    return Optional.of(carryOut(step, classic, image));
  }

  private ConsumerGroup carryOut(GroupStep step, ClassicGroup classic, ClusterImage image) {
    step.forget(classic.id());
    int epoch = classic.generation();
    ConsumerGroup group = ConsumerGroup.empty(classic.id()).inEpoch(epoch).assigned(epoch, 0);
    Set<PartitionId> taken = new HashSet<>();
    for (ClassicMember member : classic.members().values()) {
      step.refuseJoin(member, member.id(), Errors.REBALANCE_IN_PROGRESS);
      step.refuseSync(member, Errors.REBALANCE_IN_PROGRESS);
      SortedMap<PartitionId, Integer> assigned = new TreeMap<>();
      for (PartitionId partition : ClassicSubscription.assigned(member.assignment(), image)) {
        if (taken.add(partition)) {
          assigned.put(partition, epoch);
        }
      }
      ConsumerMember as =
          new ConsumerMember(
              member.id(),
              metadata(member),
              new CurrentAssignment<>(epoch, epoch, State.STABLE, assigned, new TreeMap<>()));
      group = members.add(step, group, as, assigned.keySet());
      step.timer(new GroupTimer.Session(group.id(), as.id()), member.sessionTimeoutMs());
    }
    group = group.withHash(ConsumerTargets.hash(group.topics(), image));
    group = step.write(group, ConsumerRecords.FORMAT.epoch(group));
    return step.write(group, ConsumerRecords.FORMAT.targetEpoch(group));
  }

  private static MemberMetadata metadata(ClassicMember member) {
    return new MemberMetadata(
        member.instanceId(),
        Optional.empty(),
        member.clientId(),
        member.clientHost(),
        new TreeSet<>(ClassicSubscription.of(member.protocols()).orElseThrow().topics()),
        Optional.empty(),
        member.rebalanceTimeoutMs(),
        Optional.empty(),
        Optional.of(new MemberMetadata.Classic(member.sessionTimeoutMs(), member.protocols())));
  }
}
