package io.barnabas.coordinator.group;

import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.streams.Task;
import java.util.Optional;
import java.util.SortedSet;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnreleasedInstanceIdException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;

/** The members of a streams group: they join, return, leave, or are silent for too long. */
final class StreamsMembers {
  private StreamsMembers() {}

  /**
   * The member that sends a request other than a join.
   *
   * @throws org.apache.kafka.common.errors.ApiException if the group does not have it
   */
  static StreamsMember known(StreamsGroup group, StreamsGroupHeartbeatRequestData request) {
    Optional<String> instanceId = Optional.ofNullable(request.instanceId());
    Optional<StreamsMember> byId = group.member(request.memberId());
    if (byId.isPresent()
        && (instanceId.isEmpty() || instanceId.equals(byId.get().metadata().instanceId()))) {
      return byId.get();
    }
    if (instanceId.flatMap(group::staticMember).isPresent()) {
      throw new FencedInstanceIdException(
          "Another member has the instance id %s now.".formatted(request.instanceId()));
    }
    throw new UnknownMemberIdException(
        "The group %s has no member %s.".formatted(group.id(), request.memberId()));
  }

  /**
   * Makes way for a member that joins. A static one that returns takes the place of its old self.
   *
   * @return the group; it has the member only if that is no newcomer
   * @throws org.apache.kafka.common.errors.ApiException if it cannot join
   */
  static StreamsGroup admit(
      Step step, StreamsGroup group, StreamsGroupHeartbeatRequestData request, int maxSize) {
    String id = request.memberId();
    Optional<StreamsMember> before =
        Optional.ofNullable(request.instanceId())
            .flatMap(group::staticMember)
            .filter(member -> !member.id().equals(id));
    if (before.isEmpty()) {
      if (group.member(id).isEmpty() && group.members().size() >= maxSize) {
        throw new GroupMaxSizeReachedException(
            "The group has %s members, which is the limit.".formatted(maxSize));
      }
      return group;
    }
    if (before.get().epoch() != CurrentAssignment.AWAY || group.member(id).isPresent()) {
      throw new UnreleasedInstanceIdException(
          "The member %s still has the instance id %s."
              .formatted(before.get().id(), request.instanceId()));
    }
    return replace(step, group, before.get(), id);
  }

  private static StreamsGroup replace(
      Step step, StreamsGroup before, StreamsMember member, String newId) {
    SortedSet<Task> target = before.targetOf(member.id());
    StreamsMember back = new StreamsMember(newId, member.metadata(), member.current().stopped(0));
    StreamsGroup group = forget(step, before, member.id()).with(back).withTarget(newId, target);
    step.write(group, StreamsRecords.member(group.id(), back));
    step.write(group, StreamsRecords.target(group, newId));
    return step.write(group, StreamsRecords.current(group.id(), back));
  }

  /** A static member leaves for a while, and keeps its tasks until its session ends. */
  static void away(Step step, StreamsGroup group, StreamsMember member) {
    StreamsMember gone = member.with(member.current().stopped(CurrentAssignment.AWAY));
    step.write(afterShutdown(group.with(gone)), StreamsRecords.current(group.id(), gone));
    step.cancel(new GroupTimer.Revoke(group.id(), member.id()));
  }

  /** Removes a member, if the group has it. Other members may then get its tasks. */
  static void remove(Step step, StreamsGroup before, String memberId) {
    if (before.member(memberId).isEmpty()) {
      return;
    }
    StreamsGroup group = afterShutdown(forget(step, before, memberId));
    StreamsGroup.Epoch last = group.epoch();
    boolean isReady = last.isReady() && group.topology().isPresent();
    group = group.with(new StreamsGroup.Epoch(last.number() + 1, last.planHash(), isReady));
    step.write(group, StreamsRecords.epoch(group));
    if (group.isVacant()) {
      group = group.with(new StreamsGroup.Assigned(group.epoch().number(), 0));
      step.write(group, StreamsRecords.targetEpoch(group));
    }
  }

  /** A wish to shut down is fulfilled when no member runs. The application may then start anew. */
  private static StreamsGroup afterShutdown(StreamsGroup group) {
    return group.isStopped() ? group.with(StreamsGroup.Passing.NONE) : group;
  }

  /** Removes all members, and returns the group without them. */
  static StreamsGroup removeAll(Step step, StreamsGroup before) {
    StreamsGroup group = before;
    for (String member : before.members().keySet()) {
      remove(step, group, member);
      group = step.state().streams(before.id()).orElseThrow();
    }
    return group;
  }

  /** A member has not given up its tasks in time. */
  static void revokeTimedOut(Step step, StreamsGroup group, String memberId) {
    group
        .member(memberId)
        .filter(member -> member.current().state() == CurrentAssignment.State.UNREVOKED)
        .ifPresent(_ -> remove(step, group, memberId));
  }

  private static StreamsGroup forget(Step step, StreamsGroup before, String memberId) {
    StreamsGroup group = before.without(memberId).withoutTarget(memberId);
    for (CoordinatorRecord record : StreamsRecords.memberGone(group.id(), memberId)) {
      step.write(group, record);
    }
    step.cancel(new GroupTimer.Session(group.id(), memberId));
    step.cancel(new GroupTimer.Revoke(group.id(), memberId));
    return group;
  }

  /** Sets a member's timers after the group was loaded. */
  static void expect(Step step, String group, StreamsMember member, StreamsSettings settings) {
    step.timer(new GroupTimer.Session(group, member.id()), settings.sessionTimeoutMs());
    if (member.current().state() == CurrentAssignment.State.UNREVOKED) {
      step.timer(new GroupTimer.Revoke(group, member.id()), member.metadata().rebalanceTimeoutMs());
    }
  }
}
