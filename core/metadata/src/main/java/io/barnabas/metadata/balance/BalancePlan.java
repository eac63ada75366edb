package io.barnabas.metadata.balance;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * Which partitions should be on other brokers, and why: so that each broker has about as many
 * replicas as any other and leads about as many partitions, and no partition has more replicas in a
 * rack than it must. The same input gives the same plan, whatever its order.
 *
 * @param moves the changes, in the order in which they were found
 * @param before each broker's load now, by id
 * @param after each broker's load when all moves are made, by id
 * @param isWhole whether nothing remains to be evened out after these moves; otherwise the limit
 *     was reached
 */
public record BalancePlan(List<Move> moves, List<Load> before, List<Load> after, boolean isWhole) {
  public BalancePlan {
    moves = List.copyOf(moves);
    before = List.copyOf(before);
    after = List.copyOf(after);
  }

  /**
   * Plans.
   *
   * @param partitions all partitions of the cluster. A moving partition counts at its destination,
   *     and is left alone
   * @param maxMoves at most so many partitions change
   */
  public static BalancePlan of(
      Collection<Broker> brokers, Collection<Partition> partitions, int maxMoves) {
    return new BalancePlanner(brokers, partitions, maxMoves).plan();
  }

  /**
   * A broker that is a member.
   *
   * @param isActive whether it can be given replicas. If it cannot, it keeps its present replicas
   */
  public record Broker(int id, Optional<String> rack, boolean isActive) {}

  /**
   * A partition as it is.
   *
   * @param replicas the preferred leader first
   */
  public record Partition(TopicPartition id, List<Integer> replicas, boolean isMoving) {
    public Partition {
      replicas = List.copyOf(replicas);
    }
  }

  /**
   * A partition's change.
   *
   * @param reasons a clause for each thing that it mends
   */
  public record Move(
      TopicPartition id, List<Integer> from, List<Integer> to, List<String> reasons) {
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
