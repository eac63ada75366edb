package io.barnabas.balancer.plan;

import io.barnabas.balancer.plan.BalancePlan.Goal;
import io.barnabas.balancer.plan.BalancePlan.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BiPredicate;
import java.util.function.ToIntFunction;

/**
 * Evens out the numbers of replicas: within each topic, and then in the whole cluster, by moves
 * that leave the topics as even as they are. The fullest broker always gives its smallest replica.
 */
final class ReplicaSpread {
  private final PlannedCluster placement;
  private final Goal goal;
  private final List<PlannedBroker> takers;
  private final BiPredicate<PlannedBroker, PlannedPartition> hasSpace;
  private final List<PlannedBroker> toDrain;

  /**
   * Prepares the balancing of replica counts, without planning anything yet.
   *
   * @param hasSpace whether a broker has the disk space for a replica
   * @param toDrain the brokers whose disks still have to be drained
   */
  ReplicaSpread(
      PlannedCluster placement,
      Goal goal,
      BiPredicate<PlannedBroker, PlannedPartition> hasSpace,
      List<PlannedBroker> toDrain) {
    this.placement = placement;
    this.goal = goal;
    takers =
        placement.activeBrokers().stream()
            .filter(each -> goal != Goal.FILL || each.status() == Status.NEW)
            .toList();
    this.hasSpace = hasSpace;
    this.toDrain = toDrain;
  }

  void run() {
    boolean hasMoved = !takers.isEmpty();
    while (hasMoved) {
      hasMoved = false;
      for (PlannedTopic topic : placement.topics()) {
        hasMoved |=
            topic.mayBeUneven()
                && new Round(topic::replicasOn, " of " + topic.name()).run(topic.partitions());
      }
      hasMoved |= new Round(PlannedBroker::replicas, "").run(placement.movablePartitions());
    }
  }

  /**
   * Returns the mean number of replicas per active broker. A fill gives new brokers only this
   * share, or they would absorb all unevenness among the old ones. New brokers give away only what
   * they have beyond it, or a later plan of the same fill would bring it back.
   */
  private int share(ToIntFunction<PlannedBroker> count) {
    return placement.activeBrokers().stream().mapToInt(count).sum()
        / placement.activeBrokers().size();
  }

  /**
   * Returns false if, during a fill, a new broker should keep its replica because the partition's
   * only copy on an old broker is on a disk that must be drained. That copy can move to a new
   * broker only after the fill, and its drain could then bring the partition back to a broker that
   * has given it away.
   */
  private boolean mayGive(PlannedBroker from, PlannedPartition partition) {
    if (goal != Goal.FILL || !from.isNew() || partition.sizeBytes() == 0) {
      return true;
    }
    List<PlannedBroker> old = partition.replicas().stream().filter(on -> !on.isNew()).toList();
    return old.size() != 1
        || !toDrain.contains(old.getFirst())
        || !old.getFirst().isOnFullestDisk(partition.given().id());
  }

  /**
   * A replica that its broker could give away. Candidates sort by the bytes to copy, then followers
   * before leaders, then in the order in which they were found.
   */
  private record Offer(PlannedPartition partition, long bytes, boolean leads, int place)
      implements Comparable<Offer> {
    @Override
    public int compareTo(Offer other) {
      if (bytes != other.bytes) {
        return Long.compare(bytes, other.bytes);
      }
      return leads != other.leads ? Boolean.compare(leads, other.leads) : place - other.place;
    }
  }

  /**
   * One pass that evens out the replica counts of a topic or of the cluster. It considers each
   * replica at most once.
   */
  private final class Round {
    private final int[] counts = new int[placement.memberCount()];
    private final String scope;
    private final int share;

    /**
     * Orders brokers by their count in this pass. Ties are broken by total replicas, so that
     * evening out a topic helps the cluster too.
     */
    private final Comparator<PlannedBroker> emptiestFirst =
        Comparator.comparingInt(this::count).thenComparingInt(PlannedBroker::replicas);

    private final List<PlannedBroker> receivers = new ArrayList<>(takers);

    Round(ToIntFunction<PlannedBroker> count, String scope) {
      this.scope = scope;
      share = share(count);
      placement
          .activeBrokers()
          .forEach(broker -> counts[broker.index()] = count.applyAsInt(broker));
      receivers.sort(emptiestFirst);
    }

    private int count(PlannedBroker broker) {
      return counts[broker.index()];
    }

    /**
     * Returns whether moving a replica between these brokers would make their counts more even,
     * within the limits of a fill.
     */
    private boolean isFuller(PlannedBroker from, PlannedBroker to) {
      return count(from) - count(to) >= 2
          && (goal != Goal.FILL
              || (count(to) < share && (from.status() != Status.NEW || count(from) > share)));
    }

    boolean run(List<PlannedPartition> partitions) {
      Map<PlannedBroker, Queue<Offer>> offers = offers(partitions);
      boolean hasMoved = false;
      while (!offers.isEmpty()) {
        var fullest =
            offers.entrySet().stream().max(Map.Entry.comparingByKey(emptiestFirst)).orElseThrow();
        if (!isFuller(fullest.getKey(), receivers.getFirst())) {
          break;
        }
        if (moveOne(fullest.getKey(), fullest.getValue())) {
          hasMoved = true;
        } else {
          offers.remove(fullest.getKey());
        }
      }
      return hasMoved;
    }

    /** The replicas of each broker that has too many. */
    private Map<PlannedBroker, Queue<Offer>> offers(List<PlannedPartition> partitions) {
      Map<PlannedBroker, Queue<Offer>> offers = new LinkedHashMap<>();
      int place = 0;
      for (PlannedPartition partition : partitions) {
        for (PlannedBroker broker : partition.replicas()) {
          if (broker.isActive()
              && isFuller(broker, receivers.getFirst())
              && mayGive(broker, partition)) {
            boolean leads = partition.replicas().getFirst().equals(broker);
            offers
                .computeIfAbsent(broker, _ -> new PriorityQueue<>())
                .add(new Offer(partition, partition.bytesToMoveFrom(broker), leads, place++));
          }
        }
      }
      return offers;
    }

    private boolean moveOne(PlannedBroker from, Queue<Offer> offered) {
      while (!offered.isEmpty()) {
        PlannedPartition partition = offered.remove().partition();
        Optional<PlannedBroker> to = receiver(partition, from);
        if (to.isPresent() && placement.mayChange(List.of(partition))) {
          move(partition, from, to.get());
          return true;
        }
      }
      return false;
    }

    private Optional<PlannedBroker> receiver(PlannedPartition partition, PlannedBroker from) {
      int ofTopic = partition.topic().replicasOn(from);
      for (int i = 0; i < receivers.size() && isFuller(from, receivers.get(i)); i++) {
        PlannedBroker to = receivers.get(i);
        if (partition.canMove(from, to)
            && partition.topic().replicasOn(to) < ofTopic
            && hasSpace.test(to, partition)) {
          return Optional.of(to);
        }
      }
      return Optional.empty();
    }

    private void move(PlannedPartition partition, PlannedBroker from, PlannedBroker to) {
      String reason =
          "broker %s has %s replicas%s, broker %s has %s"
              .formatted(from.id(), count(from), scope, to.id(), count(to));
      placement.change(
          partition, partition.replicasAfterReplacing(from, to), goal, to.id(), reason);
      counts[from.index()]--;
      counts[to.index()]++;
      receivers.sort(emptiestFirst);
    }
  }
}
