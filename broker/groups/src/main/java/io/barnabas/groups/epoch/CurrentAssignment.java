package io.barnabas.groups.epoch;

import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * The partitions or tasks that a group member holds now, on its way to its target assignment.
 *
 * @param <W> the unit of work, such as a partition or a task
 * @param epoch the member epoch, which the member must send in its next heartbeat
 * @param previousEpoch the epoch that the member sends if it missed the last response
 * @param assigned the assigned work, each unit with the epoch in which it was assigned
 * @param revoking the work that the member must revoke before another member can get it
 */
public record CurrentAssignment<W>(
    int epoch,
    int previousEpoch,
    State state,
    SortedMap<W, Integer> assigned,
    SortedMap<W, Integer> revoking) {
  public enum State {
    /** The member holds its whole target assignment. */
    STABLE,
    /**
     * The member must revoke partitions or tasks, and stays in its old epoch until it has done so.
     */
    UNREVOKED,
    /**
     * The member is in the new epoch, and waits for partitions or tasks that other members must
     * revoke first.
     */
    UNRELEASED,
    /** A stored member state that this release does not recognize. It is never written. */
    UNKNOWN
  }

  public CurrentAssignment {
    assigned = Collections.unmodifiableSortedMap(new TreeMap<>(assigned));
    revoking = Collections.unmodifiableSortedMap(new TreeMap<>(revoking));
  }

  /** Returns the empty assignment of a new member. */
  public static <W> CurrentAssignment<W> none() {
    return new CurrentAssignment<>(0, 0, State.STABLE, new TreeMap<W, Integer>(), new TreeMap<>());
  }

  /**
   * Returns the assignment of a member that has stopped working, such as a static member that
   * restarts. It keeps its assigned work under the given epochs, and has nothing left to revoke.
   */
  public CurrentAssignment<W> stopped(int inEpoch, int previous) {
    return new CurrentAssignment<>(inEpoch, previous, State.STABLE, assigned, new TreeMap<>());
  }

  /**
   * Returns whether the partition or task is assigned to the member or is still being revoked from
   * it.
   */
  public boolean holds(W work) {
    return assigned.containsKey(work) || revoking.containsKey(work);
  }

  /** Returns the partitions or tasks that are assigned to the member or still being revoked. */
  public Set<W> held() {
    Set<W> held = new TreeSet<>(assigned.keySet());
    held.addAll(revoking.keySet());
    return held;
  }

  /**
   * Returns the epoch in which the partition or task was assigned to the member, or empty if the
   * member does not hold it.
   */
  public Optional<Integer> assignmentEpochOf(W work) {
    return Optional.ofNullable(assigned.getOrDefault(work, revoking.get(work)));
  }

  public boolean isRevoking() {
    return state == State.UNREVOKED;
  }

  /** Returns whether the member holds its whole target assignment of the given assignment epoch. */
  public boolean isReconciledTo(int assignmentEpoch) {
    return state == State.STABLE && epoch == assignmentEpoch;
  }

  /**
   * Returns the assignment after one step towards the target. The member first revokes work outside
   * the target, and then moves to the target epoch and gets the work that no other member holds.
   *
   * @param hasStopped tests whether the member is known to do none of the given work
   * @param removeHeld removes from a set the work that other members still hold
   * @param epochOf gives the assignment epoch to record for newly assigned work
   */
  public CurrentAssignment<W> stepTowards(
      Set<W> target,
      int targetEpoch,
      Predicate<Set<W>> hasStopped,
      Consumer<Set<W>> removeHeld,
      ToIntFunction<W> epochOf) {
    SortedMap<W, Integer> kept = new TreeMap<>(assigned);
    kept.keySet().retainAll(target);
    SortedMap<W, Integer> lost = new TreeMap<>(assigned);
    lost.keySet().removeAll(target);
    if (!lost.isEmpty() && !hasStopped.test(lost.keySet())) {
      return new CurrentAssignment<>(epoch, epoch, State.UNREVOKED, kept, lost);
    }
    Set<W> missing = new TreeSet<>(target);
    missing.removeAll(kept.keySet());
    if (!missing.isEmpty()) {
      removeHeld.accept(missing);
    }
    missing.forEach(work -> kept.put(work, epochOf.applyAsInt(work)));
    State next = kept.size() < target.size() ? State.UNRELEASED : State.STABLE;
    return new CurrentAssignment<>(targetEpoch, epoch, next, kept, new TreeMap<>());
  }
}
