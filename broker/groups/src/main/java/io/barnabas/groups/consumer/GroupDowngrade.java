package io.barnabas.groups.consumer;

import io.barnabas.coordinator.Bytes;
import io.barnabas.groups.classic.ClassicRebalance;
import io.barnabas.groups.state.ClassicGroup;
import io.barnabas.groups.state.ClassicGroup.State;
import io.barnabas.groups.state.ClassicMember;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.groups.state.GroupStep;
import java.util.Optional;
import org.pcollections.HashTreePSet;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Converts a consumer group to a classic group when its last member of the consumer protocol has
 * left. The classic members then rejoin.
 */
public final class GroupDowngrade {
  private final GroupLimits limits;
  private final ConsumerLimits consumers;
  private final ClassicRebalance rebalance;

  public GroupDowngrade(GroupLimits limits, ConsumerLimits consumers, ClassicRebalance rebalance) {
    this.limits = limits;
    this.consumers = consumers;
    this.rebalance = rebalance;
  }

  /**
   * Returns whether a consumer group should be converted to a classic group now: all its members
   * are classic, and the policy allows it. After a load this waits until a member's request has
   * given the group a metadata image, because classic assignments need topic names.
   */
  public boolean isDue(ConsumerGroup group) {
    return consumers.migration().allowsDowngrade()
        && group.seenImage().isPresent()
        && !group.members().isEmpty()
        && group.members().size() <= limits.maxSize()
        && group.members().values().stream().allMatch(ConsumerMember::isClassic);
  }

  /**
   * Converts the consumer group to a classic group, and starts a rebalance. The stored group has no
   * leader, which tells a later coordinator that the rebalance is still due.
   */
  public void downgradeToClassic(GroupStep step, ConsumerGroup group) {
    ClassicGroup classic = classic(step, group);
    step.delete(group.id());
    step.store(classic);
    classic.members().keySet().forEach(member -> step.cancelDeadlines(group.id(), member));
    rebalance.resume(step, classic);
  }

  private static ClassicGroup classic(GroupStep step, ConsumerGroup group) {
    PSortedMap<String, ClassicMember> members = TreePMap.empty();
    for (ConsumerMember member : group.members().values()) {
      members = members.plus(member.id(), classic(group, member));
    }
    ClassicGroup unled =
        new ClassicGroup(
            group.id(),
            State.STABLE,
            Optional.of(ConsumerGroup.TYPE),
            group.epoch(),
            Optional.empty(),
            Optional.empty(),
            members,
            HashTreePSet.empty(),
            HashTreePSet.empty(),
            Optional.empty(),
            step.nowMs());
    return unled.withProtocol(unled.chooseProtocol());
  }

  private static ClassicMember classic(ConsumerGroup group, ConsumerMember member) {
    MemberMetadata said = member.metadata();
    MemberMetadata.Classic classic = said.classic().orElseThrow();
    Bytes assignment =
        group
            .seenImage()
            .map(seenImage ->
                ClassicSubscription.serializeAssignment(
                    member.current().assigned().keySet(), classic.protocols(), seenImage.image()))
            .orElse(Bytes.EMPTY);
    return new ClassicMember(
        member.id(),
        said.instanceId(),
        said.clientId(),
        said.clientHost(),
        said.rebalanceTimeoutMs(),
        classic.sessionTimeoutMs(),
        classic.protocols(),
        assignment,
        false,
        ClassicMember.NO_WAITER,
        ClassicMember.NO_WAITER);
  }
}
