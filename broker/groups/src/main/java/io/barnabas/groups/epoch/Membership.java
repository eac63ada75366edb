package io.barnabas.groups.epoch;

import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.groups.state.ClassicGroup;
import io.barnabas.groups.state.EventRecorder;
import io.barnabas.groups.state.Group;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.GroupTimer;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.reports.groups.GroupCause;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * The membership changes that all types of {@link EpochGroup} share: replacing, removing and timing
 * out members, beginning group epochs, and storing target and current assignments. Each change is
 * added to a {@code GroupStep} with its records and timers. A subclass decides what begins an epoch
 * and how targets are computed.
 */
public abstract class Membership<G extends EpochGroup<G, M, W>, M extends EpochMember<M, W>, W> {
  private final EpochRecords<G, M, W> records;

  protected Membership(EpochRecords<G, M, W> records) {
    this.records = records;
  }

  /** Returns a function that gives the session timeout of each member of the group. */
  protected abstract ToIntFunction<M> sessionTimeoutsMs(G group, ClusterImage image);

  /**
   * Updates the group after members were removed, before its next epoch begins. Returns empty if
   * the group was converted to another type instead.
   */
  protected abstract Optional<G> afterRemoval(GroupStep step, G group, GroupTrigger trigger);

  public EpochRecords<G, M, W> records() {
    return records;
  }

  // --- joining

  /**
   * Returns the group that a heartbeat names. A join creates a missing group, and replaces an empty
   * classic group while keeping its offsets.
   *
   * @param upgrade converts a classic group that has members, or returns empty if it cannot
   * @throws GroupIdNotFoundException if there is no such group of this type
   */
  public G findOrCreateGroup(
      GroupStep step, String id, boolean joins, Function<ClassicGroup, Optional<G>> upgrade) {
    Optional<G> found = records.find(step.state(), id);
    if (found.isPresent()) {
      return found.get();
    }
    G empty = records.empty(id);
    Optional<ClassicGroup> classic = step.state().classic(id).filter(_ -> joins);
    boolean exists = step.state().group(id).isPresent();
    if ((joins && !exists) || classic.filter(Group::hasNoMembers).isPresent()) {
      step.delete(id);
      return empty;
    }
    String message = exists ? "is not a " + empty.type() + " group." : "not found.";
    return classic
        .flatMap(upgrade)
        .orElseThrow(() -> new GroupIdNotFoundException("Group " + id + " " + message));
  }

  /**
   * Checks that a joining member whose ID the group knows has the same instance ID as before.
   * Otherwise two members could become one, and the partitions or tasks of one would have no owner.
   */
  protected void checkInstanceUnchanged(G group, String memberId, Optional<String> instanceId) {
    if (group.member(memberId).filter(it -> !it.instanceId().equals(instanceId)).isPresent()) {
      throw new InvalidRequestException(
          "The member %s cannot change its instance ID: join with a new member ID."
              .formatted(memberId));
    }
  }

  /** Stores a member with its metadata, its target and its assignment. */
  public G add(GroupStep step, G before, M member, Set<W> target) {
    G group = before.with(member).withTarget(member.id(), target);
    step.write(group, records.memberMetadataRecord(group.id(), member));
    step.write(group, records.targetAssignmentRecord(group.id(), member.id(), target));
    return step.write(group, records.current(group.id(), member));
  }

  /**
   * Replaces a static member by one with a new member ID, which inherits its current and target
   * assignment.
   */
  public G replaceStaticMember(GroupStep step, G group, M member, String newId) {
    M successor = member.successor(newId, member.current().stopped(0, 0));
    step.history(group.id())
        .memberChanged(
            group.epoch(), GroupTrigger.of(GroupCause.STATIC_MEMBER_REPLACED, successor.name()));
    return add(
        step, deleteMemberState(step, group, member.id()), successor, group.targetOf(member.id()));
  }

  // --- targets

  public G beginEpoch(GroupStep step, G before, GroupTrigger trigger) {
    G group = before.withEpoch(before.epoch() + 1);
    step.history(group.id()).epochBumped(group.epoch(), trigger);
    return step.write(group, records.groupEpochRecord(group));
  }

  /**
   * Returns the milliseconds that remain of a wait of the given start and length. Returns 0 if the
   * clock was set back to before the start.
   */
  protected static long remainingWaitMs(GroupStep step, long sinceMs, int lengthMs) {
    long passedMs = step.nowMs() - sinceMs;
    return passedMs < 0 ? 0 : Math.max(0, lengthMs - passedMs);
  }

  /**
   * Stores the members' target assignments for the current group epoch.
   *
   * @param atMs the time at which the assignment interval starts, or 0 if the next assignment need
   *     not wait
   */
  protected G storeTargetAssignment(
      GroupStep step, G before, Map<String, ? extends Set<W>> targets, long atMs) {
    G group = before;
    for (Map.Entry<String, ? extends Set<W>> each : targets.entrySet()) {
      if (!each.getValue().equals(before.core().targets().get(each.getKey()))) {
        group = group.withTarget(each.getKey(), each.getValue());
        step.write(
            group, records.targetAssignmentRecord(group.id(), each.getKey(), each.getValue()));
      }
    }
    group = group.withAssignmentEpoch(group.epoch(), atMs);
    return endRebalanceIfDone(step, step.write(group, records.assignmentEpochRecord(group)));
  }

  /**
   * Stores a member's new current assignment. Starts the member's revocation timer if it must
   * revoke work, and cancels that timer otherwise.
   */
  protected G storeCurrentAssignment(GroupStep step, G group, M moved) {
    GroupTimer revoke = new GroupTimer.Revoke(group.id(), moved.id());
    if (moved.current().isRevoking()) {
      step.setTimer(revoke, moved.rebalanceTimeoutMs());
    } else {
      step.cancelTimer(revoke);
      if (group.member(moved.id()).filter(was -> was.current().isRevoking()).isPresent()) {
        step.history(group.id()).recordAwaitedMember(moved.name());
      }
    }
    return endRebalanceIfDone(
        step, step.write(group.with(moved), records.current(group.id(), moved)));
  }

  private G endRebalanceIfDone(GroupStep step, G group) {
    EventRecorder history = step.history(group.id());
    if (history.isRebalancing()
        && (group.hasNoMembers() || group.stateText().equals(EpochGroup.STABLE))) {
      history.recordRebalanceCompleted(group.epoch(), group.members().size());
    }
    return group;
  }

  // --- leaving

  public void remove(GroupStep step, G before, M member, GroupCause cause) {
    remove(step, before, List.of(member), _ -> GroupTrigger.of(cause, member.name()));
  }

  /**
   * Removes members from the group and begins one new group epoch, in which their work can be
   * reassigned.
   */
  public void remove(GroupStep step, G before, List<M> gone, Function<M, GroupTrigger> why) {
    if (gone.isEmpty()) {
      return;
    }
    G left = before;
    for (M member : gone) {
      left = deleteMemberState(step, left, member.id());
      if (member.current().isRevoking()) {
        step.history(left.id()).recordAwaitedMember(member.name());
      }
    }
    for (M member : gone.subList(0, gone.size() - 1)) {
      step.history(left.id()).memberChanged(left.epoch(), why.apply(member));
    }
    GroupTrigger last = why.apply(gone.getLast());
    afterRemoval(step, left, last)
        .map(group -> beginEpoch(step, group, last))
        .filter(Group::hasNoMembers)
        // An empty group has nothing to assign, and its next member need not wait for the
        // assignment interval.
        .ifPresent(group -> storeTargetAssignment(step, group, Map.of(), 0));
  }

  private G deleteMemberState(GroupStep step, G before, String memberId) {
    G group = before.without(memberId).withoutTarget(memberId);
    records.tombstones(group.id(), memberId).forEach(record -> step.write(group, record));
    step.cancelTimer(new GroupTimer.Session(group.id(), memberId));
    step.cancelDeadlines(group.id(), memberId);
    return group;
  }

  // --- timers

  /**
   * Starts the members' session and revocation timers after the coordinator has loaded or converted
   * the group. Does nothing for a group of another type.
   */
  public void startTimers(GroupStep step, String id, ClusterImage image) {
    records.find(step.state(), id).ifPresent(group -> setTimers(step, group, image));
  }

  private void setTimers(GroupStep step, G group, ClusterImage image) {
    ToIntFunction<M> sessionMs = sessionTimeoutsMs(group, image);
    for (M member : group.members().values()) {
      step.setTimer(new GroupTimer.Session(group.id(), member.id()), sessionMs.applyAsInt(member));
      if (member.current().isRevoking()) {
        step.setTimer(new GroupTimer.Revoke(group.id(), member.id()), member.rebalanceTimeoutMs());
      }
    }
  }

  /** Removes a member whose session timeout or rebalance deadline has expired. */
  public void removeTimedOutMember(GroupStep step, String id, String memberId, GroupCause cause) {
    removeIf(step, id, memberId, cause, _ -> true);
  }

  /** Removes a member that has not revoked its partitions or tasks within its rebalance timeout. */
  public void revokeTimedOut(GroupStep step, String id, String memberId) {
    removeIf(
        step, id, memberId, GroupCause.REVOKE_TIMEOUT, member -> member.current().isRevoking());
  }

  private void removeIf(
      GroupStep step, String id, String memberId, GroupCause cause, Predicate<M> isDue) {
    Function<M, GroupTrigger> why =
        member ->
            cause == GroupCause.SESSION_TIMEOUT
                ? GroupTrigger.of(cause, member.name())
                : GroupTrigger.of(cause, member.name()).withDurationMs(member.rebalanceTimeoutMs());
    records
        .find(step.state(), id)
        .ifPresent(group ->
            remove(step, group, group.member(memberId).filter(isDue).stream().toList(), why));
  }
}
