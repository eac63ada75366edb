package io.barnabas.balancer.plan;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * A plan of which partitions should move to other brokers, and why. The same input gives the same
 * plan, whatever its order.
 *
 * @param moves the changes, the most urgent first
 * @param before each broker's load now, by id
 * @param after each broker's load when all moves are made, by id
 * @param unplaced the partitions that need another replica, for which there is no broker, or
 *     another rack, which has too few brokers
 * @param isWhole false if the plan was cut off at its limit of moves
 */
public record BalancePlan(
    List<Move> moves,
    List<Load> before,
    List<Load> after,
    List<TopicPartition> unplaced,
    boolean isWhole) {
  public BalancePlan {
    moves = List.copyOf(moves);
    before = List.copyOf(before);
    after = List.copyOf(after);
    unplaced = List.copyOf(unplaced);
  }

  /**
   * Computes the moves that achieve the given goals.
   *
   * @param partitions all partitions of the cluster
   * @param maxMoves the maximum number of partitions to change
   */
  public static BalancePlan of(
      Collection<Broker> brokers, Collection<Partition> partitions, Set<Goal> goals, int maxMoves) {
    return of(brokers, partitions, Map.of(), goals, maxMoves);
  }

  /**
   * Computes the moves that achieve the given goals, taking pinned placements into account.
   *
   * @param pins the replicas to which {@link Goal#PINS} returns partitions
   */
  public static BalancePlan of(
      Collection<Broker> brokers,
      Collection<Partition> partitions,
      Map<TopicPartition, List<Integer>> pins,
      Set<Goal> goals,
      int maxMoves) {
    return new BalancePlanner(new PlannedCluster(brokers, partitions, maxMoves), goals).plan(pins);
  }

  /** What a plan can aim at, in order of priority. No move makes an earlier goal worse. */
  public enum Goal {
    /** No replica is on a broker that is leaving or is no member, or on a lost disk. */
    REPLACE,
    /** Each partition has as many replicas as it should. */
    REPLICATION_FACTOR,
    /**
     * Partitions that were moved off a lost broker are back on the brokers to which an operator
     * pinned them.
     */
    PINS,
    /** No partition has more replicas in one rack than it must, if all brokers have a rack. */
    RACKS,
    /** Brokers whose disks are more than 80 % full come down to 70 %. */
    DISKS,
    /** New brokers get replicas until they have their share. No other broker gets any. */
    FILL,
    /** Brokers have equal numbers of each topic's replicas, and then of all replicas. */
    REPLICAS,
    /**
     * Brokers have equal numbers of preferred leaders, per topic and then overall. If there are new
     * brokers, only these get their share.
     */
    LEADERS,
    /** Brokers that lead busy partitions swap them for idle ones of the same topic. */
    TRAFFIC
  }

  /** What a plan may do with a broker. */
  public enum Status {
    ACTIVE,
    /** The broker is active and new, and is to get its share of the replicas. */
    NEW,
    /** The broker is unavailable for now: it keeps its replicas and gets no new ones. */
    AWAY,
    /** The broker is lost or being removed, so all its replicas move elsewhere. */
    LEAVING
  }

  /**
   * A registered broker, as input for a plan.
   *
   * @param disk its fullest disk; if empty, the broker is assumed to have enough space
   * @param lost the partitions whose replicas on this broker are on a lost disk
   */
  public record Broker(
      int id, Optional<String> rack, Status status, Optional<Disk> disk, Set<TopicPartition> lost) {
    public Broker {
      lost = Set.copyOf(lost);
    }

    public Broker with(Status other) {
      return new Broker(id, rack, other, disk, lost);
    }
  }

  /**
   * A broker's fullest disk.
   *
   * @param elsewhere the partitions on the broker's other disks
   * @param isOpen whether it takes new replicas
   * @param replicas how many it has
   * @param others the broker's other disks that take new replicas
   */
  public record Disk(
      long usedBytes,
      long totalBytes,
      Set<TopicPartition> elsewhere,
      boolean isOpen,
      int replicas,
      List<Disk> others) {
    /** The used fraction of a disk above which the balancer moves replicas off it. */
    private static final double DRAINED_ABOVE = 0.8;

    public Disk {
      elsewhere = Set.copyOf(elsewhere);
      others = List.copyOf(others);
    }

    /** Creates a broker's only disk that accepts new replicas. */
    public Disk(long usedBytes, long totalBytes, Set<TopicPartition> elsewhere) {
      this(usedBytes, totalBytes, elsewhere, true, 0, List.of());
    }

    /** The used part, from 0 to 1. */
    public double fullness() {
      return totalBytes <= 0 ? 0 : (double) usedBytes / totalBytes;
    }

    /** Whether a disk with this used part is to be drained. */
    public static boolean isOverfull(double fullness) {
      return fullness > DRAINED_ABOVE;
    }
  }

  /**
   * A partition as input for a plan: as it is now, or will be after its running reassignment.
   *
   * @param replicas the preferred leader first; without those that are being removed
   * @param replicationFactor how many replicas it should have
   * @param sizeBytes the size of one replica
   * @param copyBytes the bytes that a new replica copies. A tiered one grows to the full size only
   *     later
   * @param bytesPerSecond the traffic between its leader and clients, in both directions
   * @param adding the replicas that are being copied, whose disks are about to fill
   * @param removing the replicas whose disk space is about to be freed
   * @param isFixed whether the plan must leave it alone
   */
  public record Partition(
      TopicPartition id,
      List<Integer> replicas,
      int replicationFactor,
      long sizeBytes,
      long copyBytes,
      long bytesPerSecond,
      List<Integer> adding,
      List<Integer> removing,
      boolean isFixed) {
    public Partition {
      replicas = List.copyOf(replicas);
      adding = List.copyOf(adding);
      removing = List.copyOf(removing);
    }

    /** Creates a partition whose new replicas copy its full size, as without tiered storage. */
    public Partition(
        TopicPartition id,
        List<Integer> replicas,
        int replicationFactor,
        long sizeBytes,
        long bytesPerSecond,
        List<Integer> adding,
        List<Integer> removing,
        boolean isFixed) {
      this(
          id,
          replicas,
          replicationFactor,
          sizeBytes,
          sizeBytes,
          bytesPerSecond,
          adding,
          removing,
          isFixed);
    }

    /**
     * Creates a partition that is not being reassigned, has the right number of replicas, and may
     * move.
     */
    public static Partition settled(TopicPartition id, List<Integer> replicas, long sizeBytes) {
      return new Partition(
          id, replicas, replicas.size(), sizeBytes, 0, List.of(), List.of(), false);
    }

    public Partition fixed(boolean fixed) {
      return new Partition(
          id,
          replicas,
          replicationFactor,
          sizeBytes,
          copyBytes,
          bytesPerSecond,
          adding,
          removing,
          fixed);
    }

    public Partition withReplicationFactor(int factor) {
      return new Partition(
          id, replicas, factor, sizeBytes, copyBytes, bytesPerSecond, adding, removing, isFixed);
    }

    /**
     * Returns a copy whose new replicas copy the number of bytes that the map has for this
     * partition, or the full size if it has no entry.
     */
    public Partition withCopyBytes(Map<TopicPartition, Long> tiered) {
      long bytes = tiered.getOrDefault(id, sizeBytes);
      return new Partition(
          id,
          replicas,
          replicationFactor,
          sizeBytes,
          bytes,
          bytesPerSecond,
          adding,
          removing,
          isFixed);
    }

    public Partition withTraffic(long rate) {
      return new Partition(
          id, replicas, replicationFactor, sizeBytes, copyBytes, rate, adding, removing, isFixed);
    }
  }

  /**
   * A planned change of one partition's replicas.
   *
   * @param goal the most urgent goal that the move serves
   * @param broker the broker that this goal relieves or fills, or -1
   * @param reasons a clause for each problem that the move fixes
   * @param bytes the total size of the replicas that it copies
   */
  public record Move(
      TopicPartition id,
      List<Integer> from,
      List<Integer> to,
      Goal goal,
      int broker,
      List<String> reasons,
      long bytes) {
    public Move {
      from = List.copyOf(from);
      to = List.copyOf(to);
      reasons = List.copyOf(reasons);
    }

    public List<Integer> added() {
      return to.stream().filter(broker -> !from.contains(broker)).toList();
    }
  }

  /**
   * A broker's share of the replicas and leaders.
   *
   * @param leaders the number of partitions that prefer it as their leader
   */
  public record Load(int broker, Optional<String> rack, int replicas, int leaders) {}
}
