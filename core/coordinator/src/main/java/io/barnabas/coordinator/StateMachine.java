package io.barnabas.coordinator;

import io.barnabas.metadata.ClusterImage;
import java.util.Set;

/**
 * The decisions about one partition of an internal topic, as pure functions. A state has a lasting
 * part, which replaying the records gives back. It may have a passing part, such as the commands
 * that wait for a response, which ends with the leadership.
 *
 * @param <S> the state, immutable
 * @param <C> the commands
 * @param <T> names the timers, each by a value of its own
 */
public interface StateMachine<S, C, T> {
  S initial();

  /** The state after a record. A record that this release does not know changes nothing. */
  S replay(S state, CoordinatorRecord record);

  /**
   * The state after a record of a transaction that is open. The record counts only if the
   * transaction commits.
   */
  S replay(S state, CoordinatorRecord record, Producer producer);

  /**
   * The state after the end of a transaction, both when that is replayed and when it is written.
   * The topic may be compacted: of all records with one key, in transactions that commit or in
   * none, the last one in the log counts, and not the record whose transaction ends last.
   *
   * @param producer its epoch may be higher than that of the records
   */
  S ended(S state, Producer producer, boolean commits);

  /**
   * The first decision after all records are replayed. Above all, it sets the timers. It must have
   * no records, as the log could refuse them.
   *
   * @param image of the cluster, at least as new as any that the records were decided with
   */
  CoordinatorDecision<S, T> loaded(S state, ClusterImage image, long nowMs);

  /**
   * Decides a command. This decision or a later one responds to it by an {@link Effect.Response},
   * exactly once.
   *
   * @param waiter the command's number, never used again
   * @param image of the cluster, the newest in which this node coordinates the partition
   * @param nowMs by the wall clock
   */
  CoordinatorDecision<S, T> decide(S state, C command, long waiter, ClusterImage image, long nowMs);

  /**
   * Decides on topics that were deleted since the partition was loaded. The decision must have no
   * records, as the log could refuse them. A timer can write them: it runs out again until they are
   * appended.
   */
  CoordinatorDecision<S, T> deleted(S state, Set<NamedTopic> topics, long nowMs);

  /** Decides on a timer that has run out. The timer is gone unless it is set again. */
  CoordinatorDecision<S, T> expired(S state, T timer, long nowMs);

  /** An upper estimate of the heap that a state takes. */
  long bytes(S state);

  /** The part of {@link #bytes} that belongs to a {@link HeapGrowth#name}. */
  default long bytesOf(S state, String name) {
    return 0;
  }

  /** The change of {@link #bytes} by a command. Must cost no more than the command's decision. */
  HeapGrowth growth(C command, S before, S after);

  /**
   * The heap that a command takes until it is decided. Zero if the network layer counts it, as it
   * does for all requests that complete soon after their decision.
   */
  default long backlogBytes(C command) {
    return 0;
  }
}
