package io.barnabas.coordinator.group;

import io.barnabas.coordinator.group.CurrentAssignment.State;
import io.barnabas.coordinator.streams.Task;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The progress of a streams group's member towards its target. It has the states of {@link
 * Reconciliation}.
 *
 * @param epoch the epoch that the member must name in its next heartbeat; {@link
 *     CurrentAssignment#AWAY} for a static member that has left for a while
 * @param previousEpoch the epoch that it names if it missed the last answer
 * @param assigned the tasks that it may run, with the epochs in which it got them
 * @param revoking the tasks that it must give up first
 */
record TaskAssignment(
    int epoch,
    int previousEpoch,
    State state,
    SortedMap<Task, Integer> assigned,
    SortedMap<Task, Integer> revoking) {
  /** Only active tasks commit, so a standby task has this in place of an epoch. */
  static final int NO_EPOCH = 0;

  private static final SortedMap<Task, Integer> NOTHING = Collections.emptySortedMap();

  /** The assignment of a newcomer. */
  static final TaskAssignment NEW = new TaskAssignment(0, 0, State.STABLE, NOTHING, NOTHING);

  TaskAssignment {
    assigned = Collections.unmodifiableSortedMap(new TreeMap<>(assigned));
    revoking = Collections.unmodifiableSortedMap(new TreeMap<>(revoking));
  }

  /** Whether the member has its whole target of this epoch. */
  boolean isReconciledTo(int assignmentEpoch) {
    return state == State.STABLE && epoch == assignmentEpoch;
  }

  /** The epoch since which the member has a task, also if it must give it up. */
  Optional<Integer> since(Task task) {
    return Optional.ofNullable(assigned.getOrDefault(task, revoking.get(task)));
  }

  /** The assignment of a member that has stopped all its tasks, and gets them again. */
  TaskAssignment stopped(int inEpoch) {
    return new TaskAssignment(inEpoch, inEpoch, State.STABLE, assigned, NOTHING);
  }

  /**
   * The assignment after a heartbeat; an equal one if the member cannot move.
   *
   * @param owned the tasks that the member runs, if this heartbeat says so
   * @param removeHeld removes the tasks that other members must give up first
   */
  TaskAssignment towards(
      Set<Task> target,
      int targetEpoch,
      Optional<Set<Task>> owned,
      Consumer<Set<Task>> removeHeld) {
    boolean isRevoking = state == State.UNREVOKED || state == State.UNKNOWN;
    if (isReconciledTo(targetEpoch) || (isRevoking && !hasNone(owned, revoking.keySet()))) {
      return this;
    }
    SortedMap<Task, Integer> kept = new TreeMap<>(assigned);
    kept.keySet().retainAll(target);
    SortedMap<Task, Integer> given = new TreeMap<>(assigned);
    given.keySet().removeAll(target);
    if (!given.isEmpty() && !hasNone(owned, given.keySet())) {
      return new TaskAssignment(epoch, epoch, State.UNREVOKED, kept, given);
    }
    Set<Task> missing = new TreeSet<>(target);
    missing.removeAll(kept.keySet());
    if (!missing.isEmpty()) {
      removeHeld.accept(missing);
    }
    missing.forEach(
        task -> kept.put(task, task.role() == Task.Role.ACTIVE ? targetEpoch : NO_EPOCH));
    State next = kept.size() < target.size() ? State.UNRELEASED : State.STABLE;
    int previous = epoch == targetEpoch ? previousEpoch : epoch;
    return new TaskAssignment(targetEpoch, previous, next, kept, NOTHING);
  }

  private static boolean hasNone(Optional<Set<Task>> owned, Set<Task> tasks) {
    return owned.filter(running -> tasks.stream().noneMatch(running::contains)).isPresent();
  }
}
