package io.barnabas.groups.classic;

import io.barnabas.coordinator.Bytes;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.groups.state.ClassicGroup;
import io.barnabas.groups.state.ClassicGroup.Gathering;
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

/** How a group comes from one generation to the next. Changes the group in the step. */
public final class ClassicRebalance {
  private final GroupLimits limits;

  public ClassicRebalance(GroupLimits limits) {
    this.limits = limits;
  }

  /** Takes a group in which a member has joined, left or changed. */
  void changed(GroupStep step, ClassicGroup group, GroupTrigger trigger) {
    if (group.is(State.PREPARING)) {
      // All members join during a rebalance. Only those that go are events.
      if (trigger.cause().isTimeout() || trigger.cause() == GroupCause.MEMBER_LEFT) {
        step.history(group.id()).memberChanged(group.generation(), trigger);
      }
      if (group.gathering().isEmpty() && group.allHaveJoined()) {
        trigger.member().ifPresent(step.history(group.id())::waitedFor);
      }
      step.keep(group);
      completeIfAllJoined(step, group);
    } else {
      begin(step, group, trigger);
    }
  }

  /** Has all members join again. */
  public void begin(GroupStep step, ClassicGroup before, GroupTrigger trigger) {
    step.history(before.id())
        .rebalanceStarted(before.generation(), before.is(State.COMPLETING), trigger);
    ClassicGroup group = before.is(State.COMPLETING) ? withoutAssignments(step, before) : before;
    step.cancel(new GroupTimer.Sync(group.id()));
    boolean first = group.is(State.EMPTY);
    group = group.withPendingSync(HashTreePSet.empty()).in(State.PREPARING, step.nowMs());
    if (first) {
      int delay = limits.initialRebalanceDelayMs();
      int left = Math.max(group.rebalanceTimeoutMs() - delay, 0);
      step.keep(group.withGathering(Optional.of(new Gathering(delay, left, false))));
      step.timer(new GroupTimer.Gather(group.id()), delay);
    } else {
      step.keep(group);
      if (!completeIfAllJoined(step, group)) {
        step.timer(new GroupTimer.Join(group.id()), group.rebalanceTimeoutMs());
      }
    }
  }

  /** Members that wait for an assignment have to join again instead. */
  private static ClassicGroup withoutAssignments(GroupStep step, ClassicGroup before) {
    ClassicGroup group = before;
    for (ClassicMember member : before.members().values()) {
      step.refuseSync(member, Errors.REBALANCE_IN_PROGRESS);
      group =
          group.with(member.withAssignment(Bytes.EMPTY).withSyncWaiter(ClassicMember.NO_WAITER));
    }
    return group;
  }

  /** Ends the wait if all members have joined, unless the group gathers its first members. */
  private boolean completeIfAllJoined(GroupStep step, ClassicGroup group) {
    if (group.gathering().isEmpty() && group.allHaveJoined()) {
      complete(step, group);
      return true;
    }
    return false;
  }

  /** The wait for the first members is over, or begins anew if some came meanwhile. */
  public void gathered(GroupStep step, ClassicGroup group) {
    if (group.gathering().isEmpty()) {
      return;
    }
    Gathering wait = group.gathering().get();
    if (!wait.hasNewcomers() || wait.leftMs() == 0) {
      complete(step, group.withGathering(Optional.empty()));
      return;
    }
    int delay = Math.min(limits.initialRebalanceDelayMs(), wait.leftMs());
    int left = Math.max(wait.leftMs() - delay, 0);
    step.keep(group.withGathering(Optional.of(new Gathering(delay, left, false))));
    step.timer(new GroupTimer.Gather(group.id()), delay);
  }

  /** The wait for members to join again is over. */
  public void joinTimedOut(GroupStep step, ClassicGroup group) {
    if (group.is(State.PREPARING) && group.gathering().isEmpty()) {
      complete(step, group);
    }
  }

  /** Makes a generation of the members that have joined, and of all static members. */
  private void complete(GroupStep step, ClassicGroup before) {
    ClassicGroup group = before;
    for (ClassicMember member : before.members().values()) {
      if (!member.awaitsJoin()) {
        step.history(group.id()).waitedFor(member.name());
      }
      if (!member.awaitsJoin() && !member.isStatic()) {
        step.history(group.id())
            .memberChanged(group.generation(), late(GroupCause.REJOIN_TIMEOUT, before, member));
        step.cancel(new GroupTimer.Session(group.id(), member.id()));
        group = group.without(member.id());
      }
    }
    Optional<ClassicGroup> led = withLeader(group);
    if (led.isEmpty()) {
      // The group has only static members, and none has joined. It waits until one joins, or their
      // sessions end.
      step.keep(group);
      step.timer(new GroupTimer.Join(group.id()), group.rebalanceTimeoutMs());
      return;
    }
    step.cancel(new GroupTimer.Join(group.id()));
    group = led.get().nextGeneration(step.nowMs());
    if (group.is(State.EMPTY)) {
      step.store(group);
      step.history(group.id()).stabilized(group.generation(), 0);
    } else {
      step.keep(announce(step, group));
      step.timer(new GroupTimer.Sync(group.id()), group.rebalanceTimeoutMs());
    }
  }

  private static GroupTrigger late(GroupCause cause, ClassicGroup group, ClassicMember member) {
    return GroupTrigger.of(cause, member.name()).after(group.rebalanceTimeoutMs());
  }

  /** Empty if there are members and none of them could lead. */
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

  private static ClassicGroup announce(GroupStep step, ClassicGroup before) {
    ClassicGroup group = before;
    for (ClassicMember member : before.members().values()) {
      if (member.awaitsJoin()) {
        step.respond(member.joinWaiter(), joined(before, member.id()));
      }
      ClassicMember joined = member.joined();
      step.heard(group, joined);
      group = group.with(joined);
    }
    return group;
  }

  /** The response that tells a member of the generation. */
  static JoinGroupResponseData joined(ClassicGroup group, String memberId) {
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
    step.cancel(new GroupTimer.Session(group.id(), member.id()));
    changed(step, group.without(member.id()), trigger);
  }

  /** A member, or a newcomer that was given an id, has been silent for too long. */
  public void sessionTimedOut(GroupStep step, ClassicGroup group, String memberId) {
    if (group.pendingJoin().contains(memberId)) {
      dropNewcomer(step, group, memberId);
      return;
    }
    Optional<ClassicMember> member = group.member(memberId);
    // A member that waits for a response is not silent. But a newcomer may have gone away.
    if (member.isPresent()
        && (member.get().isNew() || !(member.get().awaitsJoin() || member.get().awaitsSync()))) {
      GroupTrigger silent = GroupTrigger.of(GroupCause.SESSION_TIMEOUT, member.get().name());
      remove(
          step,
          group,
          member.get(),
          member.get().isNew() ? silent : silent.after(member.get().sessionTimeoutMs()));
    }
  }

  /** Stops waiting for a newcomer that was given an id. */
  void dropNewcomer(GroupStep step, ClassicGroup group, String memberId) {
    ClassicGroup left = group.withPendingJoin(group.pendingJoin().minus(memberId));
    step.cancel(new GroupTimer.Session(group.id(), memberId));
    step.keep(left);
    if (left.is(State.PREPARING)) {
      completeIfAllJoined(step, left);
    }
  }

  /** Members have not asked for their assignment for too long. */
  public void syncTimedOut(GroupStep step, ClassicGroup before) {
    if (!(before.is(State.COMPLETING) || before.is(State.STABLE))
        || before.pendingSync().isEmpty()) {
      return;
    }
    ClassicGroup group = before;
    List<GroupTrigger> removals = new ArrayList<>();
    for (String memberId : before.pendingSync()) {
      step.cancel(new GroupTimer.Session(group.id(), memberId));
      group = group.without(memberId);
      removals.add(late(GroupCause.SYNC_TIMEOUT, before, before.member(memberId).orElseThrow()));
    }
    GroupTrigger last = removals.removeLast();
    removals.forEach(each -> step.history(before.id()).memberChanged(before.generation(), each));
    begin(step, group, last);
  }
}
