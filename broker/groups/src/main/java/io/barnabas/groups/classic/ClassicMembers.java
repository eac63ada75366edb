package io.barnabas.groups.classic;

import io.barnabas.coordinator.Bytes;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.groups.state.ClassicGroup;
import io.barnabas.groups.state.ClassicGroup.State;
import io.barnabas.groups.state.ClassicMember;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.GroupTimer;
import io.barnabas.reports.groups.GroupCause;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Handles the SyncGroup, Heartbeat and LeaveGroup requests of a classic group's members in the
 * coordinator's state machine.
 */
public final class ClassicMembers {
  private final ClassicRebalance rebalance;

  public ClassicMembers(ClassicRebalance rebalance) {
    this.rebalance = rebalance;
  }

  // --- assignments

  public void sync(GroupStep step, SyncGroupRequestData request, long waiter) {
    Optional<ClassicGroup> known = step.state().classic(request.groupId());
    Errors refusal = known.map(group -> refusal(group, request)).orElse(Errors.UNKNOWN_MEMBER_ID);
    if (request.groupId().isEmpty()) {
      refusal = Errors.INVALID_GROUP_ID;
    }
    if (refusal != Errors.NONE || known.isEmpty()) {
      step.respond(waiter, new SyncGroupResponseData().setErrorCode(refusal.code()));
      return;
    }
    ClassicGroup group = known.get();
    ClassicMember member = group.member(request.memberId()).orElseThrow();
    group = group.withPendingSync(group.pendingSync().minus(member.id()));
    if (group.is(State.STABLE)) {
      step.updateInMemory(group);
      step.respond(waiter, assignment(group, member));
      cancelSyncTimerIfAllSynced(step, group);
      step.restartSessionTimer(group, member);
      return;
    }
    step.refuseSync(member, Errors.REBALANCE_IN_PROGRESS);
    group = group.with(member.withSyncWaiter(waiter));
    if (group.isLeader(member.id())) {
      applyLeaderAssignments(step, group, request);
    } else {
      step.updateInMemory(group);
    }
  }

  private static Errors refusal(ClassicGroup group, SyncGroupRequestData request) {
    Errors wrong =
        group.validateMemberIds(request.memberId(), Optional.ofNullable(request.groupInstanceId()));
    if (wrong != Errors.NONE) {
      return wrong;
    } else if (request.generationId() != group.generation()) {
      return Errors.ILLEGAL_GENERATION;
    } else if (group.is(State.PREPARING)) {
      // This comes before the fatal error below, because a member that joined before the group was
      // converted names the consumer group's choice of protocol.
      return Errors.REBALANCE_IN_PROGRESS;
    } else if (differs(request.protocolType(), group.protocolType())
        || differs(request.protocolName(), group.protocol())) {
      return Errors.INCONSISTENT_GROUP_PROTOCOL;
    }
    return Errors.NONE;
  }

  private static boolean differs(@Nullable String said, Optional<String> is) {
    return said != null && !said.equals(is.orElse(null));
  }

  private void applyLeaderAssignments(
      GroupStep step, ClassicGroup before, SyncGroupRequestData request) {
    Map<String, Bytes> assignments = new HashMap<>();
    request
        .assignments()
        .forEach(each -> assignments.put(each.memberId(), Bytes.of(each.assignment())));
    ClassicGroup group = before.withState(State.STABLE, step.nowMs());
    for (ClassicMember member : before.members().values()) {
      Bytes own = Objects.requireNonNullElse(assignments.get(member.id()), Bytes.EMPTY);
      ClassicMember assigned = member.withAssignment(own);
      if (member.awaitsSync()) {
        step.respond(member.syncWaiter(), assignment(group, assigned));
        assigned = assigned.withSyncWaiter(ClassicMember.NO_WAITER);
        step.restartSessionTimer(group, assigned);
      }
      group = group.with(assigned);
    }
    step.store(group);
    step.history(group.id()).recordRebalanceCompleted(group.generation(), group.members().size());
    cancelSyncTimerIfAllSynced(step, group);
  }

  private static void cancelSyncTimerIfAllSynced(GroupStep step, ClassicGroup group) {
    if (group.pendingSync().isEmpty()) {
      step.cancelTimer(new GroupTimer.Sync(group.id()));
    }
  }

  private static SyncGroupResponseData assignment(ClassicGroup group, ClassicMember member) {
    return new SyncGroupResponseData()
        .setProtocolType(group.protocolType().orElse(null))
        .setProtocolName(group.protocol().orElse(null))
        .setAssignment(member.assignment().array());
  }

  // --- heartbeats

  public void heartbeat(GroupStep step, HeartbeatRequestData request, long waiter) {
    Errors response = heartbeat(step, request);
    step.respond(waiter, new HeartbeatResponseData().setErrorCode(response.code()));
  }

  private static Errors heartbeat(GroupStep step, HeartbeatRequestData request) {
    if (request.groupId().isEmpty()) {
      return Errors.INVALID_GROUP_ID;
    }
    Optional<ClassicGroup> known = step.state().classic(request.groupId());
    if (known.isEmpty()) {
      return Errors.UNKNOWN_MEMBER_ID;
    }
    ClassicGroup group = known.get();
    Errors wrong =
        group.validateMemberIds(request.memberId(), Optional.ofNullable(request.groupInstanceId()));
    if (wrong != Errors.NONE) {
      return wrong;
    } else if (request.generationId() != group.generation()) {
      return Errors.ILLEGAL_GENERATION;
    }
    step.restartSessionTimer(group, group.member(request.memberId()).orElseThrow());
    return group.is(State.PREPARING) ? Errors.REBALANCE_IN_PROGRESS : Errors.NONE;
  }

  // --- leaving

  public void leave(GroupStep step, GroupCommand.Leave command, long waiter) {
    String id = command.request().groupId();
    if (id.isEmpty()) {
      short code = Errors.INVALID_GROUP_ID.code();
      step.respond(waiter, new LeaveGroupResponseData().setErrorCode(code));
      return;
    }
    List<MemberResponse> responses = new ArrayList<>();
    for (MemberIdentity identity : command.request().members()) {
      responses.add(
          new MemberResponse()
              .setMemberId(identity.memberId())
              .setGroupInstanceId(identity.groupInstanceId())
              .setErrorCode(leave(step, id, identity).code()));
    }
    step.respond(waiter, new LeaveGroupResponseData().setMembers(responses));
  }

  private Errors leave(GroupStep step, String groupId, MemberIdentity identity) {
    Optional<ClassicGroup> known = step.state().classic(groupId);
    if (known.isEmpty()) {
      return Errors.UNKNOWN_MEMBER_ID;
    }
    ClassicGroup group = known.get();
    if (identity.memberId().isEmpty() && identity.groupInstanceId() != null) {
      Optional<ClassicMember> member = group.staticMember(identity.groupInstanceId());
      member.ifPresent(each -> remove(step, group, each, identity));
      return member.isPresent() ? Errors.NONE : Errors.UNKNOWN_MEMBER_ID;
    } else if (group.pendingJoin().contains(identity.memberId())) {
      rebalance.dropNewcomer(step, group, identity.memberId());
      return Errors.NONE;
    }
    Errors wrong =
        group.validateMemberIds(
            identity.memberId(), Optional.ofNullable(identity.groupInstanceId()));
    if (wrong == Errors.NONE) {
      remove(step, group, group.member(identity.memberId()).orElseThrow(), identity);
    }
    return wrong;
  }

  private void remove(
      GroupStep step, ClassicGroup group, ClassicMember member, MemberIdentity identity) {
    GroupTrigger left =
        GroupTrigger.of(GroupCause.MEMBER_LEFT, member.name()).withReason(identity.reason());
    rebalance.remove(step, group, member, left);
  }
}
