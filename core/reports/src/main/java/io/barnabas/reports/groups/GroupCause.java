package io.barnabas.reports.groups;

/** Why a group changed. The names are stored and reported, so they never change. */
public enum GroupCause {
  MEMBER_JOINED,
  /** A member of a classic group asked for a new assignment. */
  MEMBER_REJOINED,
  SUBSCRIPTION_CHANGED,
  /** A static member came back under a new member id. */
  STATIC_MEMBER_REPLACED,
  /** A member left, or an administrator removed it. */
  MEMBER_LEFT,
  /** A member sent no heartbeat within its session timeout. */
  SESSION_TIMEOUT,
  /** A member did not rejoin within the rebalance timeout. */
  REJOIN_TIMEOUT,
  /** A member did not ask for its assignment within the rebalance timeout. */
  SYNC_TIMEOUT,
  /** A member did not revoke its partitions or tasks within its rebalance timeout. */
  REVOKE_TIMEOUT,
  /** The group's topics, their partitions or the racks of those partitions changed. */
  TOPICS_CHANGED,
  /**
   * The state of more partitions of a share group was initialized, so that they can be assigned.
   */
  PARTITIONS_INITIALIZED,
  /** The number of standby replicas of a streams group changed. */
  STANDBYS_CHANGED,
  /** A streams application started with another topology. */
  TOPOLOGY_CHANGED,
  /** The group was converted from the classic to the consumer protocol, or back. */
  PROTOCOL_CHANGED,
  /** A rebalance completed: every member has its assignment. */
  REBALANCE_COMPLETED,
  /**
   * An admin client committed offsets, or another client outside the group moved them backwards.
   */
  OFFSETS_RESET,
  /** A client set start offsets of a share group. The earlier offsets are not known. */
  START_OFFSETS_RESET,
  /**
   * A client outside the group moved offsets forward. It has either read those records or skipped
   * them.
   */
  NON_MEMBER_COMMITTED,
  OFFSETS_DELETED,
  OFFSETS_EXPIRED,
  /** The topic of some committed offsets was deleted. */
  TOPIC_DELETED,
  /** A cause that only a newer release knows. */
  UNKNOWN;

  /** Whether the coordinator removed a member that missed a deadline. */
  public boolean isTimeout() {
    return this == SESSION_TIMEOUT
        || this == REJOIN_TIMEOUT
        || this == SYNC_TIMEOUT
        || this == REVOKE_TIMEOUT;
  }
}
