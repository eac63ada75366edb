package io.barnabas.groups.consumer;

import io.barnabas.coordinator.Bytes;
import io.barnabas.groups.state.ClassicMember.Protocol;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.GroupTimer;
import io.barnabas.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles JoinGroup requests of classic members to a consumer group. The response is immediate: it
 * has the member epoch as the generation and names no leader, because the coordinator computes the
 * assignment.
 */
public final class MixedJoins {
  private final GroupLimits limits;
  private final ConsumerLimits consumers;
  private final ConsumerMembership members;

  public MixedJoins(GroupLimits limits, ConsumerLimits consumers, ConsumerMembership members) {
    this.limits = limits;
    this.consumers = consumers;
    this.members = members;
  }

  public void decide(GroupStep step, ConsumerGroup group, GroupCommand.Join command, long waiter) {
    JoinGroupRequestData request = command.request();
    List<Protocol> protocols = protocols(request);
    Errors refusal = refusal(group, request, protocols);
    if (refusal != Errors.NONE) {
      String id = refusal == Errors.GROUP_MAX_SIZE_REACHED ? "" : request.memberId();
      step.respond(waiter, GroupStep.refusedJoin(id, refusal));
      return;
    }
    Optional<String> instanceId = Optional.ofNullable(request.groupInstanceId());
    boolean isNewcomer = request.memberId().isEmpty();
    String prefix = instanceId.orElse(command.client().id());
    String id = isNewcomer ? prefix + "-" + command.uniquePart() : request.memberId();
    if (isNewcomer && instanceId.isEmpty() && command.requiresKnownMemberId()) {
      step.respond(waiter, GroupStep.refusedJoin(id, Errors.MEMBER_ID_REQUIRED));
      return;
    }
    Optional<ConsumerMember> sameInstance = instanceId.flatMap(group::staticMember);
    if (sameInstance.isPresent() && !sameInstance.get().id().equals(id)) {
      if (!isNewcomer) {
        step.respond(waiter, GroupStep.refusedJoin(id, Errors.FENCED_INSTANCE_ID));
        return;
      }
      ConsumerGroup replaced = members.replaceStaticMember(step, group, sameInstance.get(), id);
      join(step, replaced, replaced.member(id).orElseThrow(), command, waiter);
      return;
    } else if (instanceId.isPresent() && !isNewcomer && sameInstance.isEmpty()) {
      step.respond(waiter, GroupStep.refusedJoin(id, Errors.UNKNOWN_MEMBER_ID));
      return;
    }
    join(step, group, group.member(id).orElseGet(() -> ConsumerMember.named(id)), command, waiter);
  }

  private static List<Protocol> protocols(JoinGroupRequestData request) {
    List<Protocol> protocols = new ArrayList<>();
    request
        .protocols()
        .forEach(each -> protocols.add(new Protocol(each.name(), Bytes.of(each.metadata()))));
    return protocols;
  }

  private Errors refusal(
      ConsumerGroup group, JoinGroupRequestData request, List<Protocol> protocols) {
    int timeout = request.sessionTimeoutMs();
    if (timeout < limits.minSessionTimeoutMs() || timeout > limits.maxSessionTimeoutMs()) {
      return Errors.INVALID_SESSION_TIMEOUT;
    }
    boolean isKnown =
        group.members().containsKey(request.memberId())
            || (request.groupInstanceId() != null
                && group.staticMember(request.groupInstanceId()).isPresent());
    if (!isKnown && group.members().size() >= consumers.maxSize()) {
      return Errors.GROUP_MAX_SIZE_REACHED;
    }
    boolean fits =
        request.protocolType().equals(ConsumerGroup.TYPE)
            && ClassicSubscription.of(protocols).isPresent()
            && hasCommonProtocol(group, request.memberId(), protocols);
    return fits ? Errors.NONE : Errors.INCONSISTENT_GROUP_PROTOCOL;
  }

  /**
   * Returns whether the joining member has a protocol in common with all other classic members.
   * They need one in case the group is downgraded to a classic group.
   */
  private static boolean hasCommonProtocol(
      ConsumerGroup group, String memberId, List<Protocol> protocols) {
    Set<String> common = new HashSet<>();
    protocols.forEach(each -> common.add(each.name()));
    for (ConsumerMember other : group.members().values()) {
      if (!other.id().equals(memberId)) {
        other
            .metadata()
            .classic()
            .ifPresent(classic ->
                common.retainAll(classic.protocols().stream().map(Protocol::name).toList()));
      }
    }
    return !common.isEmpty();
  }

  private void join(
      GroupStep step,
      ConsumerGroup before,
      ConsumerMember was,
      GroupCommand.Join command,
      long waiter) {
    JoinGroupRequestData request = command.request();
    ClusterImage image = before.newerImage(command.image());
    List<Protocol> protocols = protocols(request);
    ClassicSubscription subscription = ClassicSubscription.of(protocols).orElseThrow();
    ConsumerMember says = was.with(metadata(request, command.client(), protocols, subscription));
    ConsumerMembership.MetadataView seen = ConsumerMembership.MetadataView.ofClassicMember(image);
    ConsumerGroup group = members.update(step, before, was, says, seen, request.reason());
    group =
        members.updateTargetAssignment(
            step, group, ConsumerSettings.of(image, group.id(), consumers), image);
    // The member's report of owned partitions is trusted even if it has missed a response.
    // Otherwise it could never reach its target assignment.
    OwnedPartitions ownedPartitions =
        OwnedPartitions.only(ClassicSubscription.toPartitionIds(subscription.owned(), image));
    ConsumerMember member = members.reconcile(step, group, was.id(), ownedPartitions, image);
    step.cancelTimer(new GroupTimer.Rejoin(group.id(), member.id()));
    step.setTimer(
        new GroupTimer.Resync(group.id(), member.id()), says.metadata().rebalanceTimeoutMs());
    step.setTimer(new GroupTimer.Session(group.id(), member.id()), request.sessionTimeoutMs());
    step.respond(
        waiter,
        new JoinGroupResponseData()
            .setMemberId(member.id())
            .setGenerationId(member.epoch())
            .setProtocolType(ConsumerGroup.TYPE)
            .setProtocolName(protocols.getFirst().name())
            .setLeader(""));
  }

  private static MemberMetadata metadata(
      JoinGroupRequestData request,
      GroupCommand.Client client,
      List<Protocol> protocols,
      ClassicSubscription subscription) {
    int rebalanceTimeoutMs =
        request.rebalanceTimeoutMs() < 0
            ? request.sessionTimeoutMs()
            : request.rebalanceTimeoutMs();
    return new MemberMetadata(
        Optional.ofNullable(request.groupInstanceId()),
        Optional.empty(),
        client.id(),
        client.host(),
        new TreeSet<>(subscription.topics()),
        Optional.empty(),
        rebalanceTimeoutMs,
        Optional.empty(),
        Optional.of(new MemberMetadata.Classic(request.sessionTimeoutMs(), protocols)));
  }
}
