package io.barnabas.groups.classic;

import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.groups.state.ClassicGroup;
import io.barnabas.groups.state.ClassicGroup.InitialDelay;
import io.barnabas.groups.state.ClassicGroup.State;
import io.barnabas.groups.state.ClassicMember;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.GroupTimer;
import io.barnabas.reports.groups.GroupCause;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.protocol.Errors;
import org.pcollections.HashTreePSet;

/**
 * Runs the rebalances of classic groups, which lead from one generation to the next. All changes
 * are recorded in the given {@code GroupStep}.
 */
public final class ClassicRebalance {
  private final GroupLimits limits;

  public ClassicRebalance(GroupLimits limits) {
    this.limits = limits;
  }

  /**
   * Starts the session timers of a group that was loaded or converted. A group without a leader was
   * converted from a consumer group and has not completed a rebalance since, so it starts one.
   */
  public void resume(GroupStep step, ClassicGroup group) {
    group.members().values().forEach(member -> step.restartSessionTimer(group, member));
    if (group.is(State.STABLE) && group.leader().isEmpty()) {
      startRebalance(step, group, GroupTrigger.of(GroupCause.PROTOCOL_CHANGED));
    }
  }

  /**
   * Handles a classic group in which a member has joined, left or changed. Starts a rebalance, or
   * completes the current join phase if all members have now joined.
   */
  void onMembershipChanged(GroupStep step, ClassicGroup group, GroupTrigger trigger) {
    if (group.is(State.PREPARING)) {
      // Every member joins during a rebalance, so only departures are recorded in the history.
      if (trigger.cause().isTimeout() || trigger.cause() == GroupCause.MEMBER_LEFT) {
        step.history(group.id()).memberChanged(group.generation(), trigger);
      }
      if (group.initialDelay().isEmpty() && group.allHaveJoined()) {
        trigger.member().ifPresent(step.history(group.id())::recordAwaitedMember);
      }
      step.updateInMemory(group);
      completeIfAllJoined(step, group);
    } else {
      startRebalance(step, group, trigger);
    }
  }

  /**
   * Starts a rebalance, in which all members must rejoin. A group that was empty first waits for
   * the initial rebalance delay.
   */
  private void startRebalance(GroupStep step, ClassicGroup before, GroupTrigger trigger) {
    step.history(before.id())
        .rebalanceStarted(before.generation(), before.is(State.COMPLETING), trigger);
    ClassicGroup group = before.is(State.COMPLETING) ? refuseWaitingSyncs(step, before) : before;
    step.cancelTimer(new GroupTimer.Sync(group.id()));
    boolean first = group.is(State.EMPTY);
    group = group.withPendingSync(HashTreePSet.empty()).withState(State.PREPARING, step.nowMs());
    if (first) {
      int delay = limits.initialRebalanceDelayMs();
      int left = Math.max(group.rebalanceTimeoutMs() - delay, 0);
      step.updateInMemory(
          group.withInitialDelay(Optional.of(new InitialDelay(delay, left, false))));
      step.setTimer(new GroupTimer.InitialRebalanceDelay(group.id()), delay);
    } else {
      step.updateInMemory(group);
      if (!completeIfAllJoined(step, group)) {
        step.setTimer(new GroupTimer.Join(group.id()), group.rebalanceTimeoutMs());
      }
    }
  }

  /**
   * Fails the waiting SyncGroup requests with REBALANCE_IN_PROGRESS, so that their members rejoin.
   * The members keep their last assignments, which cooperative members still read.
   */
  private static ClassicGroup refuseWaitingSyncs(GroupStep step, ClassicGroup before) {
    ClassicGroup group = before;
    for (ClassicMember member : before.members().values()) {
      step.refuseSync(member, Errors.REBALANCE_IN_PROGRESS);
      group = group.with(member.withSyncWaiter(ClassicMember.NO_WAITER));
    }
    return group;
  }

  /**
   * Completes the join phase if all members have joined and the group is not in its initial
   * rebalance delay. Returns whether it did.
   */
  private boolean completeIfAllJoined(GroupStep step, ClassicGroup group) {
    if (group.initialDelay().isEmpty() && group.allHaveJoined()) {
      completeJoinPhase(step, group);
      return true;
    }
    return false;
  }

  /**
   * Handles the end of the initial rebalance delay. Extends the delay if members joined during it
   * and time is left, and otherwise completes the join phase.
   */
  public void onInitialDelayExpired(GroupStep step, ClassicGroup group) {
    if (group.initialDelay().isEmpty()) {
      return;
    }
    InitialDelay wait = group.initialDelay().get();
    if (!wait.hasNewcomers() || wait.leftMs() == 0) {
      completeJoinPhase(step, group.withInitialDelay(Optional.empty()));
      return;
    }
    int delay = Math.min(limits.initialRebalanceDelayMs(), wait.leftMs());
    int left = Math.max(wait.leftMs() - delay, 0);
    step.updateInMemory(group.withInitialDelay(Optional.of(new InitialDelay(delay, left, false))));
    step.setTimer(new GroupTimer.InitialRebalanceDelay(group.id()), delay);
  }

  /**
   * Handles the expiry of the rebalance timeout by completing the join phase without the members
   * that have not rejoined.
   */
  public void joinTimedOut(GroupStep step, ClassicGroup group) {
    if (group.is(State.PREPARING) && group.initialDelay().isEmpty()) {
      completeJoinPhase(step, group);
    }
  }

  /**
   * Completes the join phase of a rebalance. The next generation consists of the members that have
   * rejoined and all static members; the rest are removed.
   */
  private void completeJoinPhase(GroupStep step, ClassicGroup before) {
    ClassicGroup group = before;
    for (ClassicMember member : before.members().values()) {
      if (!member.awaitsJoin()) {
        step.history(group.id()).recordAwaitedMember(member.name());
      }
      if (!member.awaitsJoin() && !member.isStatic()) {
        step.history(group.id())
            .memberChanged(
                group.generation(), timeoutTrigger(GroupCause.REJOIN_TIMEOUT, before, member));
        step.cancelTimer(new GroupTimer.Session(group.id(), member.id()));
        group = group.without(member.id());
      }
    }
    Optional<ClassicGroup> led = withLeader(group);
    if (led.isEmpty()) {
      // The group has only static members, and none has joined. It waits until one joins, or their
      // sessions end.
      step.updateInMemory(group);
      step.setTimer(new GroupTimer.Join(group.id()), group.rebalanceTimeoutMs());
      return;
    }
    step.cancelTimer(new GroupTimer.Join(group.id()));
    group = led.get().nextGeneration(step.nowMs());
    if (group.is(State.EMPTY)) {
      step.store(group);
      step.history(group.id()).recordRebalanceCompleted(group.generation(), 0);
    } else {
      step.updateInMemory(respondToWaitingJoins(step, group));
      step.setTimer(new GroupTimer.Sync(group.id()), group.rebalanceTimeoutMs());
    }
  }

  private static GroupTrigger timeoutTrigger(
      GroupCause cause, ClassicGroup group, ClassicMember member) {
    return GroupTrigger.of(cause, member.name()).withDurationMs(group.rebalanceTimeoutMs());
  }

  /**
   * Returns the group with a leader that has rejoined, choosing a new leader if necessary. The
   * result is empty if the group has members but none has rejoined.
   */
  private static Optional<ClassicGroup> withLeader(ClassicGroup group) {
    boolean leads =
        group.leader().flatMap(group::member).filter(ClassicMember::awaitsJoin).isPresent();
    if (leads || group.members().isEmpty()) {
      return Optional.of(group);
    }
    return group.members().values().stream()
        .filter(ClassicMember::awaitsJoin)
        .findFirst()
        .map(member -> group.withLeader(member.id()));
  }

  private static ClassicGroup respondToWaitingJoins(GroupStep step, ClassicGroup before) {
    ClassicGroup group = before;
    for (ClassicMember member : before.members().values()) {
      if (member.awaitsJoin()) {
        step.respond(member.joinWaiter(), joinResponse(before, member.id()));
      }
      ClassicMember joined = member.withJoinCompleted();
      step.restartSessionTimer(group, joined);
      group = group.with(joined);
    }
    return group;
  }

  /**
   * Builds a member's successful JoinGroup response for the current generation. Only the leader's
   * response lists the members.
   */
  static JoinGroupResponseData joinResponse(ClassicGroup group, String memberId) {
    JoinGroupResponseData response =
        new JoinGroupResponseData()
            .setMemberId(memberId)
            .setGenerationId(group.generation())
            .setProtocolType(group.protocolType().orElse(null))
            .setProtocolName(group.protocol().orElse(null))
            .setLeader(group.leader().orElse(""));
    return group.isLeader(memberId) ? response.setMembers(members(group)) : response;
  }

  static List<JoinGroupResponseMember> members(ClassicGroup group) {
    List<JoinGroupResponseMember> members = new ArrayList<>();
    for (ClassicMember member : group.members().values()) {
      members.add(
          new JoinGroupResponseMember()
              .setMemberId(member.id())
              .setGroupInstanceId(member.instanceId().orElse(null))
              .setMetadata(group.metadataOf(member).array()));
    }
    return members;
  }

  void remove(GroupStep step, ClassicGroup group, ClassicMember member, GroupTrigger trigger) {
    step.refuseJoin(member, "", Errors.UNKNOWN_MEMBER_ID);
    step.refuseSync(member, Errors.UNKNOWN_MEMBER_ID);
    step.cancelTimer(new GroupTimer.Session(group.id(), member.id()));
    onMembershipChanged(step, group.without(member.id()), trigger);
  }

  /**
   * Handles an expired session by removing the member, or the pending member that was given an ID
   * but has not joined with it.
   */
  public void sessionTimedOut(GroupStep step, ClassicGroup group, String memberId) {
    if (group.pendingJoin().contains(memberId)) {
      dropNewcomer(step, group, memberId);
      return;
    }
    Optional<ClassicMember> member = group.member(memberId);
    // A member that waits for a response cannot send heartbeats, so it stays. A new member is
    // removed anyway, as it may have disconnected.
    if (member.isPresent()
        && (member.get().isNew() || !(member.get().awaitsJoin() || member.get().awaitsSync()))) {
      GroupTrigger silent = GroupTrigger.of(GroupCause.SESSION_TIMEOUT, member.get().name());
      remove(
          step,
          group,
          member.get(),
          member.get().isNew() ? silent : silent.withDurationMs(member.get().sessionTimeoutMs()));
    }
  }

  /**
   * Removes a pending member, which was given an ID but has not joined with it, and completes the
   * join phase if the group waited only for that member.
   */
  void dropNewcomer(GroupStep step, ClassicGroup group, String memberId) {
    ClassicGroup left = group.withPendingJoin(group.pendingJoin().minus(memberId));
    step.cancelTimer(new GroupTimer.Session(group.id(), memberId));
    step.updateInMemory(left);
    if (left.is(State.PREPARING)) {
      completeIfAllJoined(step, left);
    }
  }

  /**
   * Removes the members that have not sent SyncGroup within the rebalance timeout, and starts a new
   * rebalance.
   */
  public void syncTimedOut(GroupStep step, ClassicGroup before) {
    if (!(before.is(State.COMPLETING) || before.is(State.STABLE))
        || before.pendingSync().isEmpty()) {
      return;
    }
    ClassicGroup group = before;
    List<GroupTrigger> removals = new ArrayList<>();
    for (String memberId : before.pendingSync()) {
      step.cancelTimer(new GroupTimer.Session(group.id(), memberId));
      group = group.without(memberId);
      removals.add(
          timeoutTrigger(GroupCause.SYNC_TIMEOUT, before, before.member(memberId).orElseThrow()));
    }
    GroupTrigger last = removals.removeLast();
    removals.forEach(each -> step.history(before.id()).memberChanged(before.generation(), each));
    startRebalance(step, group, last);
  }
}
