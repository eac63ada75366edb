package io.barnabas.metadata.history;

import io.barnabas.metadata.Cause;
import org.apache.kafka.common.TopicIdPartition;

/** One change of a partition or a node, with its time and cause. */
public sealed interface ClusterEvent {
  /** What changed. The ordinals are stored, so new kinds go to the end. */
  enum Kind {
    PARTITION_CREATED,
    LEADER_CHANGED,
    ISR_SHRANK,
    ISR_EXPANDED,
    REPLICAS_CHANGED,
    /** A new replica begins outside the ISR. */
    REPLICA_ADDED,
    BROKER_REGISTERED,
    BROKER_UNFENCED,
    BROKER_FENCED,
    BROKER_SHUTTING_DOWN,
    BROKER_UNREGISTERED,
    DISK_IMPAIRED,
    DISK_RECOVERED,
    CONTROLLER_CHANGED,
    BALANCER_STALLED,
    BALANCER_STALL_ENDED,
    BALANCER_PAUSED,
    BALANCER_RESUMED,
    MAINTENANCE_BEGAN,
    MAINTENANCE_ENDED,
    VOTER_REPLACEMENT_BEGAN,
    VOTER_REPLACEMENT_ENDED
  }

  /** By the clock of the controller that decided. */
  long timeMs();

  Kind kind();

  /** The broker, controller or replica that changed, or the new leader; -1 if there is none. */
  int node();

  Cause cause();

  /** An event of a broker, a controller or the balancer. */
  record OfNode(long timeMs, Kind kind, int node, Cause cause) implements ClusterEvent {}

  /**
   * An event of a partition. One decision can have several, such as a new leader and a smaller ISR.
   *
   * @param leaderEpoch after the decision
   */
  record OfPartition(
      long timeMs,
      Kind kind,
      int node,
      Cause cause,
      TopicIdPartition partition,
      int leaderEpoch,
      Transition transition)
      implements ClusterEvent {}
}
