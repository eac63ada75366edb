package io.barnabas.reports.events;

/**
 * What an event changed in a partition, a node or a group. Reports use the names. The cluster
 * metadata stores the kinds before {@link #GROUP_REBALANCING} by ordinal, so a new kind that it
 * stores must be added directly before that one.
 */
public enum EventKind {
  /** A partition was created, with its first leader. */
  PARTITION_CREATED,
  /** A partition got another leader, or lost its leader. */
  LEADER_CHANGED,
  /** A replica left the ISR. */
  ISR_SHRANK,
  /** A replica joined the ISR. */
  ISR_EXPANDED,
  /** A partition's replicas or their order changed, or its reassignment ended. */
  REPLICAS_CHANGED,
  /** A new replica was assigned to a partition, and starts outside the ISR. */
  REPLICA_ADDED,
  /** A broker has started. */
  BROKER_REGISTERED,
  BROKER_UNFENCED,
  BROKER_FENCED,
  /** A broker hands over its leaderships before it stops. */
  BROKER_SHUTTING_DOWN,
  BROKER_UNREGISTERED,
  /** A log directory of a broker has failed, hangs or is full. */
  DISK_IMPAIRED,
  /** A log directory of a broker responds again, or has free space again. */
  DISK_RECOVERED,
  /** A node has become the active controller. */
  CONTROLLER_CHANGED,
  /** The balancer is blocked although it has work left to do. */
  BALANCER_STALLED,
  BALANCER_STALL_ENDED,
  /** An operator has paused the balancer, or has cancelled its moves. */
  BALANCER_PAUSED,
  BALANCER_RESUMED,
  MAINTENANCE_BEGAN,
  MAINTENANCE_ENDED,
  /** A controller was chosen to replace a lost voter. */
  VOTER_REPLACEMENT_BEGAN,
  /**
   * The replacement of a lost voter has ended, because it is complete or the voter has returned.
   */
  VOTER_REPLACEMENT_ENDED,
  /** A group has begun to rebalance. */
  GROUP_REBALANCING,
  /** A group has finished rebalancing, and has a new generation or epoch. */
  GROUP_STABILIZED,
  /** A member was removed or replaced without a rebalance. */
  GROUP_MEMBER_CHANGED,
  /** Committed offsets were reset or deleted, or have expired. */
  GROUP_OFFSETS_CHANGED,
  /** A kind that only a newer release knows. */
  UNKNOWN
}
