package io.barnabas.coordinator;

import io.barnabas.metadata.ClusterImage;
import java.util.Set;

/**
 * The logic of a coordinator for one partition of an internal topic, as pure functions. A state has
 * a persistent part, which is rebuilt by replaying the records. It may also have a transient part,
 * such as the commands that wait for a response, which is lost when the leadership ends.
 *
 * @param <S> the state, immutable
 * @param <C> the commands
 * @param <T> the type whose values identify timers
 */
public interface StateMachine<S, C, T> {
  S initial();

  /**
   * Returns the state after replaying a non-transactional record. A record that this release does
   * not know changes nothing.
   */
  S replay(S state, CoordinatorRecord record);

  /**
   * Returns the state after replaying a record of an open transaction. The record takes effect only
   * if the transaction commits.
   */
  S replay(S state, CoordinatorRecord record, Producer producer);

  /**
   * Returns the state after a transaction commits or aborts. It is called both when the marker is
   * written and when it is replayed. Because the topic may be compacted, the committed record that
   * is last in the log must win for each key, not the record whose transaction ends last.
   *
   * @param producer the transaction's producer; its epoch may be higher than that of the records
   */
  S onTransactionEnded(S state, Producer producer, boolean commits);

  /**
   * Returns the first decision after all records are replayed, which mainly sets the timers. It
   * must have no records, because the log could refuse them.
   *
   * @param image the cluster metadata, at least as new as any image with which the records were
   *     decided
   */
  CoordinatorDecision<S, T> onLoaded(S state, ClusterImage image, long nowMs);

  /**
   * Decides a command. This decision or a later one must respond to it exactly once, with an {@link
   * Effect.Response}.
   *
   * @param waiter a unique number that identifies the command
   * @param image the newest cluster metadata in which this node coordinates the partition
   * @param nowMs the wall-clock time
   */
  CoordinatorDecision<S, T> decide(S state, C command, long waiter, ClusterImage image, long nowMs);

  /**
   * Returns the decision that reacts to topics that were deleted after the partition was loaded. It
   * must have no records, because the log could refuse them. It can set a timer to write them,
   * which is retried until they are appended.
   */
  CoordinatorDecision<S, T> onTopicsDeleted(S state, Set<NamedTopic> topics, long nowMs);

  /**
   * Returns the decision that reacts to an expired timer. The timer is removed unless the decision
   * sets it again.
   */
  CoordinatorDecision<S, T> onTimerExpired(S state, T timer, long nowMs);

  /** Returns an upper estimate of the heap bytes that a state takes. */
  long bytes(S state);

  /**
   * Returns the estimated heap bytes of the part of the state that belongs to one name, such as a
   * group or a transactional ID.
   */
  default long bytesOf(S state, String name) {
    return 0;
  }

  /**
   * Returns how much a command has changed the state's estimated heap size. Must cost no more than
   * deciding the command.
   */
  HeapGrowth growth(C command, S before, S after);

  /**
   * Returns the heap bytes that a command takes until it is decided. Returns zero if the network
   * layer already counts them, as it does for all requests that complete soon after their decision.
   */
  default long backlogBytes(C command) {
    return 0;
  }
}
