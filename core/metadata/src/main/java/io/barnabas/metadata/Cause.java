package io.barnabas.metadata;

import java.util.List;

/**
 * Why the controller changed a partition or a broker.
 *
 * @param node the node that the cause is about, or {@link #NO_NODE}
 * @param durationMs for how long that node was silent or behind; 0 for other types
 * @param lagOffsets how far a follower was behind its leader; 0 for other types
 */
public record Cause(Type type, int node, int durationMs, int lagOffsets) {
  public static final int NO_NODE = -1;

  /** The placeholder cause of a metadata record that was stored without a cause. */
  public static final Cause UNRECORDED = of(Type.UNRECORDED);

  private static final List<Type> TYPES = List.of(Type.values());

  /** The types of causes. Their ordinals are stored, so new types must be added at the end. */
  public enum Type {
    /**
     * No cause was stored. Below feature level {@link ReleaseLevels#HISTORY}, only the active
     * controller knows causes.
     */
    UNRECORDED,
    CREATED,
    /** A node that the cluster did not know has started. */
    FIRST_START,
    /** A node has restarted. If it is part of a cluster, its previous shutdown was clean. */
    RESTART,
    /** A broker has started again after an unclean shutdown. */
    CRASH,
    /** A broker has started with an empty disk, or with older files than it had. */
    OLD_FILES,
    CONTROLLED_SHUTDOWN,
    /**
     * A broker's connection to the active controller was closed, and its address then refused a new
     * connection.
     */
    CONNECTION_LOST,
    /** A new active controller found nothing listening at a broker's address. */
    CONNECTION_REFUSED,
    SESSION_TIMEOUT,
    /** A fenced broker has caught up with the metadata, and asks in a heartbeat to be unfenced. */
    HEARTBEAT,
    /** The broker had been fenced before this change. */
    FENCED,
    UNREGISTERED,
    DISK_HUNG,
    DISK_FULL,
    DISK_FAILED,
    DISK_RESPONDS,
    DISK_FREED,
    REPLICA_CORRUPT,
    /** A replica that was unavailable can lead again. */
    REPLICA_RETURNED,
    PREFERRED_AUTOMATIC,
    PREFERRED_REQUESTED,
    UNCLEAN_REQUESTED,
    /** {@code min.insync.replicas} or {@code unclean.leader.election.enable} has changed. */
    CONFIG_CHANGED,
    REASSIGNMENT_STARTED,
    REASSIGNMENT_COMPLETED,
    REASSIGNMENT_CANCELLED,
    /** A follower stopped fetching. */
    FOLLOWER_SILENT,
    /** A follower fetches, but does not reach the log end offset. */
    FOLLOWER_SLOW,
    /** A follower fetches the same records repeatedly without storing them. */
    FOLLOWER_STUCK,
    FOLLOWER_CAUGHT_UP,
    /** A leader proposed an ISR without naming a cause, as leaders of earlier releases do. */
    LEADER_PROPOSAL,
    /**
     * The replicas' logs are compared, as after a restore, because no replica is known to have all
     * acknowledged records.
     */
    RESTORE,
    /** The quorum was bootstrapped again from one node's metadata. */
    REBOOTSTRAP,
    /** The voters elected an active controller, because they had lost the previous one. */
    QUORUM_ELECTION,
    /** An operator has put a broker into maintenance. */
    MAINTENANCE,
    MAINTENANCE_ENDED,
    /** A move replaces the replica of a broker that has been away for too long. */
    BROKER_LOST,
    /** A move replaces a replica whose log directory has been gone for too long. */
    DISK_LOST,
    /** An internal topic gets more replicas, because the cluster now has enough brokers. */
    TOO_FEW_REPLICAS,
    RACK_SPREAD,
    DISK_USAGE,
    /** A move gives a new broker its share of replicas or leaders. */
    BROKER_FILL,
    BALANCE_REQUESTED,
    REMOVAL_REQUESTED,
    REPLICAS_REQUESTED,
    /** A move was cancelled because its target broker is lost or full. */
    TARGET_LOST,
    MOVES_CANCELLED,
    BALANCER_PAUSED,
    BALANCER_RESUMED,
    /** The balancer has moves to make, but {@code balancer.mode} allows it only to propose them. */
    ONLY_PROPOSED,
    /** The balancer is stalled because several brokers, at least a third of all, are down. */
    BROKERS_AWAY,
    UPGRADE_UNDER_WAY,
    /** Moves wait for a broker that is down, full or in maintenance. */
    BROKER_AWAITED,
    /** Moves wait for partitions that have no leader. */
    LEADER_AWAITED,
    /** A lost replica cannot be replaced, because no other broker can take it. */
    NO_TARGET,
    /**
     * A full disk cannot be relieved: no other disk has space, or its replicas may not be moved. If
     * the cause names no node, moves for rack spread or pins lack the space.
     */
    NO_DISK_SPACE,
    /** A voter has been down for too long, and another controller replaces it. */
    VOTER_LOST,
    STALL_ENDED,
    /** A mirror has raised the leader epoch. */
    MIRROR,
    TIERING_DISABLED,
    /**
     * A move returns a pinned partition to the operator's chosen replicas, after a lost replica had
     * been replaced.
     */
    PIN_RESTORED,
    /** The controller has compared the logs after a crash, or after a follower proved a loss. */
    LOGS_COMPARED,
    /** A replica may have lost records in a crash, so it needs a comparison before it leads. */
    CRASH_SUSPECTED
  }

  public Cause {
    if (node < NO_NODE || durationMs < 0 || lagOffsets < 0) {
      throw new IllegalArgumentException(
          "A cause with node %s, %s ms and %s offsets".formatted(node, durationMs, lagOffsets));
    }
  }

  public static Cause of(Type type) {
    return of(type, NO_NODE);
  }

  public static Cause of(Type type, int node) {
    return new Cause(type, node, 0, 0);
  }

  /**
   * Creates a cause, clamping the duration and the lag to the non-negative int range that is
   * stored.
   */
  public static Cause of(Type type, int node, long durationMs, long lagOffsets) {
    return new Cause(
        type,
        node,
        Math.clamp(durationMs, 0, Integer.MAX_VALUE),
        Math.clamp(lagOffsets, 0, Integer.MAX_VALUE));
  }

  /**
   * Returns whether this cause can make its node, or all nodes, lose a leadership or a place in the
   * ISR.
   */
  public boolean canCostLeadershipOrIsr() {
    return switch (type) {
      case RESTART,
          CRASH,
          CRASH_SUSPECTED,
          OLD_FILES,
          CONTROLLED_SHUTDOWN,
          CONNECTION_LOST,
          CONNECTION_REFUSED,
          SESSION_TIMEOUT,
          FENCED,
          UNREGISTERED,
          DISK_HUNG,
          DISK_FULL,
          DISK_FAILED,
          REPLICA_CORRUPT,
          FOLLOWER_SILENT,
          FOLLOWER_SLOW,
          FOLLOWER_STUCK,
          MAINTENANCE,
          REBOOTSTRAP ->
          true;
      default -> false;
    };
  }

  /** Returns the cause as an English clause that can follow "because". */
  public String inWords() {
    String broker = "broker " + node;
    return switch (type) {
      case UNRECORDED -> "no cause was recorded";
      case CREATED -> "the partition was created";
      case FIRST_START -> "node " + node + " started for the first time";
      case RESTART -> "node " + node + " was restarted";
      case CRASH -> broker + " was restarted after an unclean shutdown";
      case OLD_FILES -> broker + " was restarted with an empty disk or outdated files";
      case CONTROLLED_SHUTDOWN -> broker + " began a controlled shutdown";
      case CONNECTION_LOST -> broker + " lost its connection to the active controller";
      case CONNECTION_REFUSED -> "nothing listened at the address of " + broker + " any more";
      case SESSION_TIMEOUT -> broker + " sent no heartbeat for " + durationMs + " ms";
      case HEARTBEAT -> broker + " sends heartbeats and has the newest metadata";
      case FENCED -> broker + " was fenced";
      case UNREGISTERED -> broker + " was removed from the cluster";
      case DISK_HUNG -> "a disk of " + broker + " hung";
      case DISK_FULL -> "a log directory of " + broker + " was full";
      case DISK_FAILED -> "a log directory of " + broker + " failed or was missing";
      case DISK_RESPONDS -> "the disk of " + broker + " responds again";
      case DISK_FREED -> "a log directory of " + broker + " has free space again";
      case REPLICA_CORRUPT -> "the replica on " + broker + " was corrupt or lacked records";
      case REPLICA_RETURNED -> "the replica on " + broker + " came back";
      case PREFERRED_AUTOMATIC -> "the automatic leader rebalance elected the preferred leader";
      case PREFERRED_REQUESTED -> "a client requested a preferred leader election";
      case UNCLEAN_REQUESTED -> "a client requested an unclean leader election";
      case CONFIG_CHANGED -> "min.insync.replicas or unclean.leader.election.enable was changed";
      case REASSIGNMENT_STARTED -> "a client requested a reassignment";
      case REASSIGNMENT_COMPLETED -> "a reassignment completed";
      case REASSIGNMENT_CANCELLED -> "a client cancelled a reassignment";
      case FOLLOWER_SILENT -> broker + " had not fetched for " + durationMs + " ms";
      case FOLLOWER_SLOW -> broker + " fetched, but had not caught up for " + lagInWords();
      case FOLLOWER_STUCK -> broker + " fetched, but had stored no records for " + lagInWords();
      case FOLLOWER_CAUGHT_UP -> broker + " caught up with the leader";
      case LEADER_PROPOSAL -> "the leader proposed it without naming a cause";
      case RESTORE -> "the replicas were restored or lost, and the longest log continues";
      case REBOOTSTRAP -> "the controller quorum was bootstrapped again";
      case TIERING_DISABLED -> "tiered storage was turned off for the topic";
      case MIRROR -> "a mirror needed a new leader epoch";
      case QUORUM_ELECTION ->
          "the voters lost node " + node + " as their leader, and held an election";
      case MAINTENANCE -> broker + " is in maintenance";
      case MAINTENANCE_ENDED -> "the maintenance of " + broker + " ended";
      case BROKER_LOST -> broker + " was away for longer than balancer.heal.after.ms";
      case DISK_LOST ->
          "a log directory of " + broker + " was gone for longer than balancer.heal.after.ms";
      case TOO_FEW_REPLICAS -> "the cluster had grown enough for more replicas of this topic";
      case RACK_SPREAD -> "the replicas could be spread over more racks";
      case DISK_USAGE -> "a disk of " + broker + " was more than 80 % full";
      case BROKER_FILL -> broker + " had less than its share of replicas or leaders";
      case BALANCE_REQUESTED -> "an operator asked to balance the cluster";
      case REMOVAL_REQUESTED -> "an operator asked to remove " + broker;
      case REPLICAS_REQUESTED -> "an operator asked for another replication factor";
      case TARGET_LOST -> broker + ", which was to get a replica, was lost or full";
      case MOVES_CANCELLED -> "an operator cancelled the balancer's moves";
      case BALANCER_PAUSED -> "an operator paused the balancer";
      case BALANCER_RESUMED -> "an operator resumed the balancer";
      case ONLY_PROPOSED -> "balancer.mode lets the balancer only propose its moves";
      case BROKERS_AWAY -> "a third of the brokers or more are away";
      case UPGRADE_UNDER_WAY -> "the nodes run different releases";
      case BROKER_AWAITED -> broker + " is away, full or in maintenance";
      case LEADER_AWAITED -> "partitions that are to move have no leader";
      case NO_TARGET -> "no other broker can take the replicas of " + broker;
      case NO_DISK_SPACE ->
          node == NO_NODE
              ? "moves for racks or pins would fill disks beyond 70 %"
              : "moves cannot relieve the full disk of " + broker;
      case VOTER_LOST -> "voter " + node + " was away for longer than balancer.heal.after.ms";
      case LOGS_COMPARED -> "the controller had compared the logs of the replicas";
      case CRASH_SUSPECTED ->
          "broker %s may have crashed, and its log had not been compared with the others"
              .formatted(node);
      case PIN_RESTORED -> "the brokers that an operator had chosen were back";
      case STALL_ENDED -> "nothing holds it up any more";
    };
  }

  private String lagInWords() {
    return durationMs + " ms, and was " + lagOffsets + " offsets behind";
  }

  @SuppressWarnings("EnumOrdinal") // A test pins the ordinals.
  public void write(RecordOutput out) {
    out.count(type.ordinal());
    out.count(node + 1);
    out.count(durationMs);
    out.count(lagOffsets);
  }

  /**
   * Deserializes a cause that {@link #write} wrote.
   *
   * @throws IllegalArgumentException if this release does not know its type
   */
  public static Cause read(RecordInput in) {
    return new Cause(in.constant(TYPES), in.count() - 1, in.count(), in.count());
  }
}
