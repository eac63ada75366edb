package io.barnabas.admin.balance;

import io.barnabas.admin.AdminException;
import io.barnabas.metadata.balance.BalancePlan.Broker;
import io.barnabas.metadata.balance.BalancePlan.Move;
import io.barnabas.metadata.balance.BalancePlan.Partition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses brokers for replicas. Prefers a rack that the partition does not use yet, then the broker
 * with the fewest replicas. Each object makes one plan.
 */
final class ReplicaPlan {
  private final List<Broker> brokers;
  private final List<Partition> partitions;

  /** The replicas of each broker, with those that the plan has moved so far. */
  private final Map<Integer, Integer> counts = new HashMap<>();

  ReplicaPlan(Collection<Broker> brokers, Collection<Partition> partitions) {
    this.brokers = brokers.stream().sorted(Comparator.comparingInt(Broker::id)).toList();
    this.partitions =
        partitions.stream()
            .sorted(
                Comparator.comparing((Partition each) -> each.id().topic())
                    .thenComparingInt(each -> each.id().partition()))
            .toList();
    partitions.forEach(each -> each.replicas().forEach(broker -> count(broker, 1)));
  }

  private void count(int broker, int more) {
    counts.merge(broker, more, Integer::sum);
  }

  /**
   * The moves that leave a broker without replicas.
   *
   * @throws AdminException if a partition has replicas on all brokers
   */
  List<Move> without(int broker) {
    List<Move> moves = new ArrayList<>();
    for (Partition partition : partitions) {
      int place = partition.replicas().indexOf(broker);
      if (place >= 0) {
        List<Integer> left = new ArrayList<>(partition.replicas());
        left.remove(place);
        List<Integer> to = new ArrayList<>(left);
        to.add(place, choose(partition, left, broker));
        moves.add(move(partition, to, "node %s is to go".formatted(broker)));
      }
    }
    return moves;
  }

  /**
   * The moves that give each partition of a topic this number of replicas. Replicas on absent
   * brokers are removed first, because the move would wait for them. Otherwise preferred leaders
   * stay.
   *
   * @throws AdminException if there are too few brokers
   */
  List<Move> withCount(String topic, int count) {
    List<Move> moves = new ArrayList<>();
    for (Partition partition : partitions) {
      if (partition.id().topic().equals(topic) && partition.replicas().size() != count) {
        List<Integer> to = new ArrayList<>(partition.replicas());
        to.retainAll(to.stream().sorted(Comparator.comparing(this::isAway)).limit(count).toList());
        while (to.size() < count) {
          to.add(choose(partition, to, -1));
        }
        moves.add(move(partition, to, "the topic is to have %s replicas".formatted(count)));
      }
    }
    return moves;
  }

  private boolean isAway(int broker) {
    return brokers.stream().noneMatch(each -> each.id() == broker && each.isActive());
  }

  private Move move(Partition partition, List<Integer> to, String reason) {
    partition.replicas().forEach(each -> count(each, -1));
    to.forEach(each -> count(each, 1));
    return new Move(partition.id(), partition.replicas(), to, List.of(reason));
  }

  private int choose(Partition partition, List<Integer> taken, int leaving) {
    List<Optional<String>> racks =
        brokers.stream().filter(each -> taken.contains(each.id())).map(Broker::rack).toList();
    return brokers.stream()
        .filter(each -> each.isActive() && each.id() != leaving && !taken.contains(each.id()))
        .min(
            Comparator.comparing((Broker each) -> racks.contains(each.rack()))
                .thenComparingInt(each -> counts.getOrDefault(each.id(), 0)))
        .orElseThrow(
            () ->
                new AdminException(
                    "There is no other broker for a replica of %s. Start another broker, or give"
                            .formatted(partition.id())
                        + " the topic fewer replicas: 'barnabas topics replicas'."))
        .id();
  }
}
