package io.barnabas.balancer.plan;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Which partitions should be on other brokers, and why. The same input gives the same plan,
 * whatever its order.
 *
 * @param moves the changes, the most urgent first
 * @param before each broker's load now, by id
 * @param after each broker's load when all moves are made, by id
 * @param unplaced the partitions that need another replica, for which there is no broker, or
 *     another rack, which has too few brokers
 * @param isWhole false if the plan ends at its limit of moves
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
   * Plans.
   *
   * @param partitions all partitions of the cluster
   * @param maxMoves at most so many partitions change
   */
  public static BalancePlan of(
      Collection<Broker> brokers, Collection<Partition> partitions, Set<Goal> goals, int maxMoves) {
    return of(brokers, partitions, Map.of(), goals, maxMoves);
  }

  /**
   * Plans with pins.
   *
   * @param pins the replicas to which {@link Goal#PINS} takes partitions back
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
    /** Healed partitions are back where an operator had placed them. */
    PINS,
    /** No partition has more replicas in one rack than it must, if all brokers have a rack. */
    RACKS,
    /** Brokers whose disks are more than 80 % full come down to 70 %. */
    DISKS,
    /** Like the next one, but only new brokers get replicas. */
    FILL,
    /** Brokers have equal numbers of each topic's replicas, and then of all replicas. */
    REPLICAS,
    /** The same for preferred leaders. If there are new brokers, only these get their share. */
    LEADERS,
    /** Brokers that lead busy partitions swap them for idle ones of the same topic. */
    TRAFFIC
  }

  /** What a plan may do with a broker. */
  public enum Status {
    ACTIVE,
    /** Active, and to be filled. */
    NEW,
    /** Keeps its replicas, and gets none. */
    AWAY,
    /** Loses its replicas. */
    LEAVING
  }

  /**
   * A broker that is a member.
   *
   * @param disk its fullest; empty if that is not known, and then taken to have space enough
   * @param lost the partitions whose replicas here are on a lost disk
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
    /** A disk that is fuller than this is drained. */
    private static final double DRAINED_ABOVE = 0.8;

    public Disk {
      elsewhere = Set.copyOf(elsewhere);
      others = List.copyOf(others);
    }

    /** The disk that gets all of its broker's new replicas. */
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
   * A partition as it is, or will be after its reassignment.
   *
   * @param replicas the preferred leader first; without those that are being removed
   * @param replicationFactor how many replicas it should have
   * @param sizeBytes of one replica
   * @param copyBytes what a new replica copies. A tiered one grows to the full size only later
   * @param bytesPerSecond what its leader receives from clients and sends to them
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

    /** One whose new replicas copy all its bytes. */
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

    /** One that is not being reassigned, has the right number of replicas, and may move. */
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

    /** Takes its entry, if it has one, from what new replicas of tiered partitions copy. */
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
   * A partition's change.
   *
   * @param goal the most urgent one that it serves
   * @param broker that this goal relieves or fills; -1 if it is about none
   * @param reasons a clause for each thing that it mends
   * @param bytes what it copies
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
