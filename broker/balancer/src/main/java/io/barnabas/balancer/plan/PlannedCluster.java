package io.barnabas.balancer.plan;

import io.barnabas.balancer.plan.BalancePlan.Broker;
import io.barnabas.balancer.plan.BalancePlan.Goal;
import io.barnabas.balancer.plan.BalancePlan.Load;
import io.barnabas.balancer.plan.BalancePlan.Move;
import io.barnabas.balancer.plan.BalancePlan.Partition;
import io.barnabas.balancer.plan.BalancePlan.Status;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The cluster as a plan changes it step by step, and the moves so far. For use by one thread. */
final class PlannedCluster {
  private record Change(Goal goal, int broker, List<String> reasons) {}

  private final Map<Integer, PlannedBroker> byId = new HashMap<>();
  private final Map<String, Integer> rackIndexes = new HashMap<>();
  private final List<PlannedBroker> members = new ArrayList<>();
  private final List<PlannedTopic> topics = new ArrayList<>();
  private final List<PlannedPartition> all = new ArrayList<>();
  private final List<PlannedPartition> movablePartitions = new ArrayList<>();
  private final Map<PlannedPartition, Change> changes = new LinkedHashMap<>();
  private final List<PlannedBroker> activeBrokers;
  private final boolean knowsRacks;
  private final int maxMoves;
  private boolean isWhole = true;

  PlannedCluster(Collection<Broker> brokers, Collection<Partition> partitions, int maxMoves) {
    this.maxMoves = maxMoves;
    boolean hasRacks = brokers.stream().anyMatch(each -> each.rack().isPresent());
    knowsRacks =
        brokers.stream()
            .allMatch(each -> each.rack().isPresent() || each.status() == Status.LEAVING);
    for (Broker broker : brokers.stream().sorted(Comparator.comparingInt(Broker::id)).toList()) {
      // Beside brokers with racks, one without is not known to share a rack with any other.
      int own = hasRacks ? members.size() : 0;
      int rack = broker.rack().map(name -> rackIndexes.computeIfAbsent(name, _ -> own)).orElse(own);
      members.add(new PlannedBroker(broker, members.size(), rack));
      byId.put(broker.id(), members.getLast());
    }
    activeBrokers = members.stream().filter(PlannedBroker::isActive).toList();
    partitions.stream()
        .sorted(
            Comparator.comparing((Partition each) -> each.id().topic())
                .thenComparingInt(each -> each.id().partition()))
        .forEach(this::add);
  }

  private void add(Partition partition) {
    if (topics.isEmpty() || !topics.getLast().name().equals(partition.id().topic())) {
      topics.add(new PlannedTopic(partition.id().topic()));
    }
    PlannedPartition planned =
        new PlannedPartition(
            partition, topics.getLast(), partition.replicas().stream().map(this::broker).toList());
    partition.adding().forEach(id -> broker(id).addReplicaBytes(partition));
    partition.removing().forEach(id -> broker(id).freeReplicaBytes(partition));
    all.add(planned);
    if (!partition.isFixed()) {
      topics.getLast().add(planned);
      movablePartitions.add(planned);
    }
  }

  /**
   * Returns the planned broker with this ID. An unregistered broker is treated as leaving, and as
   * being in a rack of its own.
   */
  PlannedBroker broker(int id) {
    return byId.computeIfAbsent(
        id,
        _ ->
            new PlannedBroker(
                new Broker(id, Optional.empty(), Status.LEAVING, Optional.empty(), Set.of()),
                -1,
                -1 - id));
  }

  boolean isMember(PlannedBroker broker) {
    return broker.index() >= 0;
  }

  /** Whether each broker that stays has a rack. */
  boolean knowsRacks() {
    return knowsRacks;
  }

  /** The bytes of all replicas on a broker's fullest disk, whether they may move or not. */
  long replicaBytesOn(PlannedBroker broker) {
    return all.stream()
        .filter(
            each -> each.replicas().contains(broker) && broker.isOnFullestDisk(each.given().id()))
        .mapToLong(PlannedPartition::sizeBytes)
        .sum();
  }

  int memberCount() {
    return members.size();
  }

  /** Returns the brokers that may get replicas, sorted by ID. */
  List<PlannedBroker> activeBrokers() {
    return activeBrokers;
  }

  /** Returns the topics sorted by name, each with those of its partitions that may move. */
  List<PlannedTopic> topics() {
    return topics;
  }

  /** Returns the partitions that the plan may move, sorted by topic and number. */
  List<PlannedPartition> movablePartitions() {
    return movablePartitions;
  }

  /**
   * Returns whether the limit of moves allows changing all these partitions. If not, the plan is
   * marked as incomplete.
   */
  boolean mayChange(List<PlannedPartition> partitions) {
    int more = 0;
    for (PlannedPartition partition : partitions) {
      more += changes.containsKey(partition) ? 0 : 1;
    }
    boolean may = more <= maxMoves - changes.size();
    isWhole &= may;
    return may;
  }

  /**
   * Plans new replicas for a partition, and records the goal and the reason. The broker is the one
   * that the move relieves or fills, or -1.
   */
  void change(
      PlannedPartition partition, List<PlannedBroker> to, Goal goal, int broker, String reason) {
    partition.assign(to);
    changes
        .computeIfAbsent(partition, _ -> new Change(goal, broker, new ArrayList<>()))
        .reasons()
        .add(reason);
  }

  boolean isWhole() {
    return isWhole;
  }

  List<Load> loads() {
    return members.stream().map(PlannedBroker::load).toList();
  }

  List<Move> moves() {
    return changes.entrySet().stream()
        .filter(each -> each.getKey().isChanged())
        .map(each -> move(each.getKey(), each.getValue()))
        .toList();
  }

  private static Move move(PlannedPartition partition, Change change) {
    List<Integer> from = partition.given().replicas();
    List<Integer> to = partition.replicas().stream().map(PlannedBroker::id).toList();
    long copies = to.stream().filter(id -> !from.contains(id)).count();
    return new Move(
        partition.given().id(),
        from,
        to,
        change.goal(),
        change.broker(),
        change.reasons(),
        copies * partition.given().copyBytes());
  }
}
