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
 * A member's progress towards its target.
 *
 * @param <W> the unit of work
 * @param epoch the epoch that the member must name in its next heartbeat
 * @param previousEpoch the epoch that it names if it missed the last response
 * @param assigned the work that it may do, with the epochs in which it got it
 * @param revoking the work that it must give up first. No other member gets it until then
 */
public record CurrentAssignment<W>(
    int epoch,
    int previousEpoch,
    State state,
    SortedMap<W, Integer> assigned,
    SortedMap<W, Integer> revoking) {
  public enum State {
    /** The member has its whole target. */
    STABLE,
    /** The member has to give up work, and stays in its old epoch until it has. */
    UNREVOKED,
    /** The member is in the new epoch, and waits for work that other members have to give up. */
    UNRELEASED,
    /** A state of a later release. It is never written. */
    UNKNOWN
  }

  public CurrentAssignment {
    assigned = Collections.unmodifiableSortedMap(new TreeMap<>(assigned));
    revoking = Collections.unmodifiableSortedMap(new TreeMap<>(revoking));
  }

  /** The assignment of a newcomer. */
  public static <W> CurrentAssignment<W> none() {
    return new CurrentAssignment<>(0, 0, State.STABLE, new TreeMap<W, Integer>(), new TreeMap<>());
  }

  /** The assignment of a member that has stopped all its work, and gets it again. */
  public CurrentAssignment<W> stopped(int inEpoch, int previous) {
    return new CurrentAssignment<>(inEpoch, previous, State.STABLE, assigned, new TreeMap<>());
  }

  /** Whether the member has this work, or still has to give it up. */
  public boolean holds(W work) {
    return assigned.containsKey(work) || revoking.containsKey(work);
  }

  /** The epoch since which the member holds this work. */
  public Optional<Integer> since(W work) {
    return Optional.ofNullable(assigned.getOrDefault(work, revoking.get(work)));
  }

  public boolean isRevoking() {
    return state == State.UNREVOKED;
  }

  /** Whether the member has its whole target of this epoch. */
  public boolean isReconciledTo(int assignmentEpoch) {
    return state == State.STABLE && epoch == assignmentEpoch;
  }

  /**
   * The next step towards a target.
   *
   * @param hasStopped whether the member is known to do none of this work
   * @param removeHeld removes the work that other members must give up first
   * @param epochOf the epoch to note for work that the member gets
   */
  public CurrentAssignment<W> towards(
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
