package io.barnabas.coordinator.group;

import io.barnabas.coordinator.assignor.PartitionId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A member's progress towards its target.
 *
 * @param epoch the epoch that the member must name in its next heartbeat; {@link #AWAY} for a
 *     static member that has left for a while
 * @param previousEpoch the epoch that it names if it missed the last answer
 * @param assigned the partitions that it may use, with the epochs in which it got them
 * @param revoking the partitions that it must give up first. No other member gets them until then
 */
record CurrentAssignment(
    int epoch,
    int previousEpoch,
    State state,
    SortedMap<PartitionId, Integer> assigned,
    SortedMap<PartitionId, Integer> revoking) {
  /** In place of the epoch of a static member that has left for a while. */
  static final int AWAY = -2;

  /** The assignment of a newcomer. */
  static final CurrentAssignment NEW =
      new CurrentAssignment(
          0, 0, State.STABLE, Collections.emptySortedMap(), Collections.emptySortedMap());

  /** By Kafka's numbers. */
  enum State {
    /** The member has its whole target. */
    STABLE(0),
    /** The member has to give up partitions. */
    UNREVOKED(1),
    /** The member waits for partitions that other members have to give up. */
    UNRELEASED(2),
    /** A state of a later release. */
    UNKNOWN(127);

    private final int number;

    State(int number) {
      this.number = number;
    }

    int number() {
      return number;
    }

    static State of(int number) {
      for (State state : values()) {
        if (state.number == number) {
          return state;
        }
      }
      return UNKNOWN;
    }
  }

  CurrentAssignment {
    assigned = Collections.unmodifiableSortedMap(new TreeMap<>(assigned));
    revoking = Collections.unmodifiableSortedMap(new TreeMap<>(revoking));
  }

  /** In the same state, in another epoch. */
  CurrentAssignment inEpoch(int next) {
    return new CurrentAssignment(next, epoch, state, assigned, revoking);
  }

  /** Whether the member has a partition, or still has to give it up. */
  boolean holds(PartitionId partition) {
    return assigned.containsKey(partition) || revoking.containsKey(partition);
  }

  /** Whether the member has its whole target of this epoch. */
  boolean isReconciledTo(int assignmentEpoch) {
    return state == State.STABLE && epoch == assignmentEpoch;
  }
}
