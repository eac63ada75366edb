package io.barnabas.groups.consumer;

import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.epoch.CurrentAssignment.State;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.groups.state.ClassicMember.Protocol;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.GroupTimer;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.reports.groups.GroupCause;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Handles SyncGroup, Heartbeat and LeaveGroup requests of classic members of a consumer group. */
public final class MixedMembers {
  private final ConsumerMembership members;

  public MixedMembers(ConsumerMembership members) {
    this.members = members;
  }

  // --- assignments

  public void sync(
      GroupStep step,
      ConsumerGroup group,
      SyncGroupRequestData request,
      ClusterImage image,
      long waiter) {
    Errors refusal =
        check(group, request.memberId(), request.groupInstanceId(), request.generationId());
    if (refusal != Errors.NONE) {
      step.respond(waiter, new SyncGroupResponseData().setErrorCode(refusal.code()));
      return;
    }
    ConsumerMember member = group.member(request.memberId()).orElseThrow();
    MemberMetadata.Classic classic = member.metadata().classic().orElseThrow();
    List<Protocol> protocols = classic.protocols();
    // Any assignor is accepted, because the coordinator assigns. A member that joined before the
    // group was converted names the classic group's choice.
    String protocol =
        Objects.requireNonNullElse(request.protocolName(), protocols.getFirst().name());
    if (request.protocolType() != null && !request.protocolType().equals(ConsumerGroup.TYPE)) {
      refusal = Errors.INCONSISTENT_GROUP_PROTOCOL;
      // A member is not told to rejoin while the next target assignment is pending: its old
      // assignment is still valid, and it would rejoin in a loop.
    } else if (group.assignmentEpoch() > member.epoch()
        && member.current().state() != State.UNREVOKED) {
      // A member that must revoke partitions first gets its reduced assignment, and then rejoins by
      // itself.
      step.setTimer(
          new GroupTimer.Rejoin(group.id(), member.id()), member.metadata().rebalanceTimeoutMs());
      refusal = Errors.REBALANCE_IN_PROGRESS;
    }
    step.cancelTimer(new GroupTimer.Resync(group.id(), member.id()));
    restartSessionTimer(step, group, member);
    SyncGroupResponseData response = new SyncGroupResponseData().setErrorCode(refusal.code());
    if (refusal == Errors.NONE) {
      response
          .setProtocolType(ConsumerGroup.TYPE)
          .setProtocolName(protocol)
          .setAssignment(
              ClassicSubscription.serializeAssignment(
                      member.current().assigned().keySet(), protocols, image)
                  .array());
    }
    step.respond(waiter, response);
  }

  private static Errors check(
      ConsumerGroup group, String memberId, @Nullable String instanceId, int generation) {
    Optional<ConsumerMember> member =
        instanceId == null ? group.member(memberId) : group.staticMember(instanceId);
    if (member.isEmpty() || !member.get().isClassic()) {
      return Errors.UNKNOWN_MEMBER_ID;
    } else if (!member.get().id().equals(memberId)) {
      return Errors.FENCED_INSTANCE_ID;
    }
    return member.get().epoch() == generation ? Errors.NONE : Errors.ILLEGAL_GENERATION;
  }

  private static void restartSessionTimer(
      GroupStep step, ConsumerGroup group, ConsumerMember member) {
    int timeoutMs = member.metadata().classic().orElseThrow().sessionTimeoutMs();
    step.setTimer(new GroupTimer.Session(group.id(), member.id()), timeoutMs);
  }

  // --- heartbeats

  public void heartbeat(
      GroupStep step,
      ConsumerGroup group,
      HeartbeatRequestData request,
      ClusterImage image,
      long waiter) {
    Errors response =
        check(group, request.memberId(), request.groupInstanceId(), request.generationId());
    if (response == Errors.NONE) {
      ConsumerMember member = group.member(request.memberId()).orElseThrow();
      restartSessionTimer(step, group, member);
      if (hasToJoin(members.followTopics(step, group, member, image), member)) {
        response = Errors.REBALANCE_IN_PROGRESS;
        step.setTimerIfAbsent(
            new GroupTimer.Rejoin(group.id(), member.id()), member.metadata().rebalanceTimeoutMs());
      }
    }
    step.respond(waiter, new HeartbeatResponseData().setErrorCode(response.code()));
  }

  private static boolean hasToJoin(ConsumerGroup group, ConsumerMember member) {
    return member.epoch() < group.epoch()
        || member.current().state() == State.UNREVOKED
        || (member.current().state() == State.UNRELEASED
            && areMissingPartitionsReleased(group, member));
  }

  private static boolean areMissingPartitionsReleased(ConsumerGroup group, ConsumerMember member) {
    Set<PartitionId> missing = new TreeSet<>(group.targetOf(member.id()));
    missing.removeAll(member.current().assigned().keySet());
    return group.heldByOthers(member.id()).stream().noneMatch(missing::contains);
  }

  // --- leaving

  /**
   * Handles LeaveGroup for a consumer group. It removes members of either protocol, because
   * administrators use this request for both.
   */
  public void leave(
      GroupStep step, LeaveGroupRequestData request, ConsumerGroup group, long waiter) {
    List<MemberResponse> responses = new ArrayList<>();
    List<ConsumerMember> gone = new ArrayList<>();
    Map<String, GroupTrigger> why = new HashMap<>();
    for (MemberIdentity identity : request.members()) {
      Optional<ConsumerMember> member =
          identity.groupInstanceId() == null
              ? group.member(identity.memberId())
              : group.staticMember(identity.groupInstanceId());
      Errors error = Errors.NONE;
      if (member.isEmpty()) {
        error = Errors.UNKNOWN_MEMBER_ID;
      } else if (!identity.memberId().isEmpty() && !member.get().id().equals(identity.memberId())) {
        error = Errors.FENCED_INSTANCE_ID;
      } else if (!why.containsKey(member.get().id())) {
        gone.add(member.get());
        why.put(
            member.get().id(),
            GroupTrigger.of(GroupCause.MEMBER_LEFT, member.get().name())
                .withReason(identity.reason()));
      }
      responses.add(
          new MemberResponse()
              .setMemberId(identity.memberId())
              .setGroupInstanceId(identity.groupInstanceId())
              .setErrorCode(error.code()));
    }
    members.remove(step, group, gone, member -> Objects.requireNonNull(why.get(member.id())));
    step.respond(waiter, new LeaveGroupResponseData().setMembers(responses));
  }
}
