package io.barnabas.groups.consumer;

import io.barnabas.coordinator.Bytes;
import io.barnabas.groups.classic.ClassicRebalance;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.groups.state.ClassicGroup;
import io.barnabas.groups.state.ClassicGroup.State;
import io.barnabas.groups.state.ClassicMember;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.reports.groups.GroupCause;
import java.util.Optional;
import org.pcollections.HashTreePSet;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * A consumer group becomes a classic group when its last member of the consumer protocol has gone.
 * The classic members join anew.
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
   * Whether a group has only classic members and may change its protocol. It may not before it has
   * seen an image since the load, because classic assignments need the topics' names. It sees an
   * image as soon as a member joins.
   */
  public boolean isDue(ConsumerGroup group) {
    return consumers.migration().isDown()
        && group.seenImage().isPresent()
        && !group.members().isEmpty()
        && group.members().size() <= limits.maxSize()
        && group.members().values().stream().allMatch(ConsumerMember::isClassic);
  }

  /** Turns the group into a classic group that is about to rebalance. */
  public void carryOut(GroupStep step, ConsumerGroup group) {
    ClassicGroup classic = classic(step, group);
    step.forget(group.id());
    step.store(classic);
    for (ClassicMember member : classic.members().values()) {
      step.cancelDeadlines(group.id(), member.id());
      step.heard(classic, member);
    }
    rebalance.begin(step, classic, GroupTrigger.of(GroupCause.PROTOCOL_CHANGED));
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
            members.keySet().stream().findFirst(),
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
                ClassicSubscription.assignment(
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
