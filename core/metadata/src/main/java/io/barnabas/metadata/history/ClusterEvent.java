package io.barnabas.metadata.history;

import io.barnabas.metadata.Cause;
import io.barnabas.reports.events.EventKind;
import org.apache.kafka.common.TopicIdPartition;

/** One change of a partition or a node, with its time and cause. */
public sealed interface ClusterEvent {
  /** Returns when the event happened, by the wall clock of the controller that decided it. */
  long timeMs();

  EventKind kind();

  /**
   * Returns the ID of the broker, controller or replica that changed, or of the new leader; -1 if
   * there is none.
   */
  int node();

  Cause cause();

  /** An event of a broker, a controller or the balancer. */
  record OfNode(long timeMs, EventKind kind, int node, Cause cause) implements ClusterEvent {}

  /**
   * An event of a partition. One decision can cause several, such as a new leader and a smaller
   * ISR.
   *
   * @param leaderEpoch the partition's leader epoch after the decision
   */
  record OfPartition(
      long timeMs,
      EventKind kind,
      int node,
      Cause cause,
      TopicIdPartition partition,
      int leaderEpoch,
      Transition transition)
      implements ClusterEvent {}
}
