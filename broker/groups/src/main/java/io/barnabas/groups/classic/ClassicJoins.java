package io.barnabas.groups.classic;

import io.barnabas.coordinator.Bytes;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.groups.state.ClassicGroup;
import io.barnabas.groups.state.ClassicGroup.InitialDelay;
import io.barnabas.groups.state.ClassicGroup.State;
import io.barnabas.groups.state.ClassicMember;
import io.barnabas.groups.state.ClassicMember.Newcomer;
import io.barnabas.groups.state.ClassicMember.Protocol;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.GroupTimer;
import io.barnabas.reports.groups.GroupCause;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Handles JoinGroup requests for classic groups in the coordinator's state machine. */
public final class ClassicJoins {
  /**
   * The session timeout of a new member until its first join completes, after which it is removed
   * because it may have disconnected.
   */
  private static final long NEWCOMER_TIMEOUT_MS = 300_000;

  /**
   * Limits the total protocol metadata of a classic group's members. The group is stored as one
   * record, so a larger group could not be stored, and would fill the heap of each coordinator in
   * turn.
   */
  private static final long MAX_METADATA_BYTES = 16 << 20;

  private final GroupLimits limits;
  private final ClassicRebalance rebalance;

  public ClassicJoins(GroupLimits limits, ClassicRebalance rebalance) {
    this.limits = limits;
    this.rebalance = rebalance;
  }

  private record Request(GroupCommand.Join command, long waiter) {
    JoinGroupRequestData data() {
      return command.request();
    }

    String group() {
      return data().groupId();
    }

    boolean isNewcomer() {
      return data().memberId().isEmpty();
    }

    Optional<String> instanceId() {
      return Optional.ofNullable(data().groupInstanceId());
    }

    GroupTrigger trigger(GroupCause cause, ClassicMember member) {
      return GroupTrigger.of(cause, member.name()).withReason(data().reason());
    }

    Newcomer toNewcomer(String memberId) {
      // JoinGroup version 0 has no rebalance timeout, so the session timeout is used.
      int rebalanceTimeoutMs =
          data().rebalanceTimeoutMs() < 0 ? data().sessionTimeoutMs() : data().rebalanceTimeoutMs();
      return new Newcomer(
          memberId,
          instanceId(),
          command.client().id(),
          command.client().host(),
          rebalanceTimeoutMs,
          data().sessionTimeoutMs(),
          protocols());
    }

    List<Protocol> protocols() {
      List<Protocol> protocols = new ArrayList<>();
      data()
          .protocols()
          .forEach(each -> protocols.add(new Protocol(each.name(), Bytes.of(each.metadata()))));
      return protocols;
    }
  }

  public void decide(GroupStep step, GroupCommand.Join command, long waiter) {
    Request request = new Request(command, waiter);
    Optional<ClassicGroup> known = step.state().classic(request.group());
    Errors refusal = refusal(request, known);
    if (refusal == Errors.GROUP_MAX_SIZE_REACHED) {
      step.respond(waiter, GroupStep.refusedJoin("", refusal));
      removeRefusedMember(step, known.orElseThrow(), request);
      return;
    } else if (refusal != Errors.NONE) {
      step.respond(waiter, GroupStep.refusedJoin(request.data().memberId(), refusal));
      return;
    }
    if (known.isEmpty()) {
      // The new classic group replaces an empty group of another type, and keeps its offsets.
      step.delete(request.group());
    }
    ClassicGroup group = known.orElseGet(() -> ClassicGroup.empty(request.group()));
    if (request.isNewcomer()) {
      joinNewMember(step, group, request);
    } else if (group.pendingJoin().contains(request.data().memberId())) {
      add(step, group, request, request.data().memberId());
    } else {
      rejoinKnownMember(step, group, request);
    }
  }

  /** Removes a member that a full group has refused, so that the rebalance does not wait for it. */
  private void removeRefusedMember(GroupStep step, ClassicGroup group, Request request) {
    String id = request.data().memberId();
    if (group.pendingJoin().contains(id)) {
      rebalance.dropNewcomer(step, group, id);
    }
    group
        .member(id)
        .ifPresent(member ->
            rebalance.remove(
                step, group, member, GroupTrigger.of(GroupCause.MEMBER_LEFT, member.name())));
  }

  private Errors refusal(Request request, Optional<ClassicGroup> known) {
    int timeout = request.data().sessionTimeoutMs();
    if (request.group().isEmpty()) {
      return Errors.INVALID_GROUP_ID;
    } else if (timeout < limits.minSessionTimeoutMs() || timeout > limits.maxSessionTimeoutMs()) {
      return Errors.INVALID_SESSION_TIMEOUT;
    } else if (known.isEmpty() && !request.isNewcomer()) {
      return Errors.UNKNOWN_MEMBER_ID;
    }
    ClassicGroup group = known.orElseGet(() -> ClassicGroup.empty(request.group()));
    if (!hasCapacity(group, request.data().memberId())) {
      return Errors.GROUP_MAX_SIZE_REACHED;
    }
    if (metadataBytes(group, request) > MAX_METADATA_BYTES) {
      return Errors.MESSAGE_TOO_LARGE;
    }
    return group.supportsProtocols(request.data().protocolType(), request.protocols())
        ? Errors.NONE
        : Errors.INCONSISTENT_GROUP_PROTOCOL;
  }

  /**
   * Returns the total bytes of protocol metadata that the group's members would have after this
   * join.
   */
  private static long metadataBytes(ClassicGroup group, Request request) {
    return Protocol.bytes(request.protocols())
        + group.members().values().stream()
            .filter(member -> !member.id().equals(request.data().memberId()))
            .mapToLong(member -> Protocol.bytes(member.protocols()))
            .sum();
  }

  private boolean hasCapacity(ClassicGroup group, String memberId) {
    return switch (group.state()) {
      case EMPTY -> true;
      case PREPARING ->
          group.member(memberId).filter(ClassicMember::awaitsJoin).isPresent()
              || group.countMembersAwaitingJoin() < limits.maxSize();
      case COMPLETING, STABLE ->
          group.member(memberId).isPresent() || group.members().size() < limits.maxSize();
    };
  }

  // --- newcomers without an id

  private void joinNewMember(GroupStep step, ClassicGroup group, Request request) {
    Optional<ClassicMember> before = request.instanceId().flatMap(group::staticMember);
    String prefix = request.instanceId().orElse(request.command().client().id());
    String id = prefix + "-" + request.command().uniquePart();
    if (before.isPresent()) {
      replaceStaticMember(step, group, before.get(), request, id);
    } else if (request.instanceId().isPresent() || !request.command().requiresKnownMemberId()) {
      add(step, group, request, id);
    } else {
      step.updateInMemory(group.withPendingJoin(group.pendingJoin().plus(id)));
      step.setTimer(new GroupTimer.Session(group.id(), id), request.data().sessionTimeoutMs());
      step.respond(request.waiter(), GroupStep.refusedJoin(id, Errors.MEMBER_ID_REQUIRED));
    }
  }

  private void add(GroupStep step, ClassicGroup group, Request request, String id) {
    ClassicMember member = request.toNewcomer(id).member().withJoinWaiter(request.waiter());
    ClassicGroup changed =
        group
            .withNewMember(member, request.data().protocolType())
            .withInitialDelay(
                group
                    .initialDelay()
                    .map(wait -> new InitialDelay(wait.delayMs(), wait.leftMs(), true)));
    step.setTimer(new GroupTimer.Session(group.id(), id), NEWCOMER_TIMEOUT_MS);
    rebalance.onMembershipChanged(step, changed, request.trigger(GroupCause.MEMBER_JOINED, member));
  }

  /**
   * Replaces a static member that has rejoined under a new member ID, and fences the old ID. A
   * stable group whose protocol stays the same does not rebalance, unless the old member had yet to
   * start the second round of a cooperative rebalance.
   */
  private void replaceStaticMember(
      GroupStep step, ClassicGroup group, ClassicMember before, Request request, String id) {
    step.refuseJoin(before, before.id(), Errors.FENCED_INSTANCE_ID);
    step.refuseSync(before, Errors.FENCED_INSTANCE_ID);
    step.cancelTimer(new GroupTimer.Session(group.id(), before.id()));
    ClassicMember member = before.updatedFromJoin(request.toNewcomer(id));
    ClassicGroup changed = group.withReplacedMember(before.id(), member);
    step.restartSessionTimer(changed, member);
    boolean sameProtocol = changed.protocol().equals(Optional.of(changed.chooseProtocol()));
    GroupTrigger trigger = request.trigger(GroupCause.STATIC_MEMBER_REPLACED, member);
    if (group.is(State.STABLE) && sameProtocol && !group.isRevoking(before)) {
      step.store(changed);
      step.history(group.id()).memberChanged(group.generation(), trigger);
      step.respond(request.waiter(), staticRejoinResponse(group, changed, request, id));
    } else {
      rebalance.onMembershipChanged(
          step, changed.with(member.withJoinWaiter(request.waiter())), trigger);
    }
  }

  /**
   * Builds the JoinGroup response for a static member that rejoins without a rebalance. A client
   * too old for SkipAssignment is not told that it is the leader, because it would compute a new
   * assignment.
   */
  private static JoinGroupResponseData staticRejoinResponse(
      ClassicGroup before, ClassicGroup group, Request request, String id) {
    JoinGroupResponseData response = ClassicRebalance.joinResponse(group, id);
    if (request.command().supportsSkipAssignment()) {
      return response.setSkipAssignment(group.isLeader(id));
    }
    return response.setMembers(List.of()).setLeader(before.leader().orElse(""));
  }

  // --- members

  private void rejoinKnownMember(GroupStep step, ClassicGroup group, Request request) {
    String id = request.data().memberId();
    Errors wrong = group.validateMemberIds(id, request.instanceId());
    if (wrong != Errors.NONE || group.is(State.EMPTY)) {
      Errors error = wrong == Errors.NONE ? Errors.UNKNOWN_MEMBER_ID : wrong;
      step.respond(request.waiter(), GroupStep.refusedJoin(id, error));
      return;
    }
    ClassicMember member = group.member(id).orElseThrow();
    boolean same = member.protocols().equals(request.protocols());
    boolean mayStay =
        switch (group.state()) {
          // The member may have missed the response.
          case COMPLETING -> same;
          // A leader rejoins in order to compute a new assignment, so the group must rebalance.
          case STABLE -> same && !group.isLeader(id);
          default -> false;
        };
    if (mayStay) {
      step.respond(request.waiter(), ClassicRebalance.joinResponse(group, id));
      return;
    }
    // An earlier JoinGroup of this member that is still waiting is superseded, and gets an
    // error.
    step.refuseJoin(member, id, Errors.REBALANCE_IN_PROGRESS);
    ClassicGroup ready = group;
    if (group.is(State.COMPLETING)) {
      step.refuseSync(member, Errors.REBALANCE_IN_PROGRESS);
    }
    ready =
        ready.with(member.updatedFromJoin(request.toNewcomer(id)).withJoinWaiter(request.waiter()));
    boolean readsOtherTopics =
        !group.is(State.PREPARING) && !ready.subscribedTopics().equals(group.subscribedTopics());
    GroupCause cause =
        readsOtherTopics ? GroupCause.SUBSCRIPTION_CHANGED : GroupCause.MEMBER_REJOINED;
    rebalance.onMembershipChanged(step, ready, request.trigger(cause, member));
  }
}
