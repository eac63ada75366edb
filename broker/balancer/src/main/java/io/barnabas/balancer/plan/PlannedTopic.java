package io.barnabas.balancer.plan;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A topic's partitions, and how many of their replicas and leaders each broker has. */
final class PlannedTopic {
  private final String name;
  private final List<PlannedPartition> partitions = new ArrayList<>();

  // Sparse, because most topics of a large cluster are on few of its brokers.
  private final Map<PlannedBroker, Integer> replicas = new HashMap<>();
  private final Map<PlannedBroker, Integer> leaders = new HashMap<>();

  PlannedTopic(String name) {
    this.name = name;
  }

  String name() {
    return name;
  }

  List<PlannedPartition> partitions() {
    return partitions;
  }

  void add(PlannedPartition partition) {
    partitions.add(partition);
  }

  int replicasOn(PlannedBroker broker) {
    return replicas.getOrDefault(broker, 0);
  }

  int leadersOn(PlannedBroker broker) {
    return leaders.getOrDefault(broker, 0);
  }

  /**
   * Adds a partition's replicas and preferred leader to the counts of this topic and of their
   * brokers (sign 1), or subtracts them (sign -1).
   */
  void adjustCounts(List<PlannedBroker> brokers, int sign) {
    for (PlannedBroker broker : brokers) {
      replicas.merge(broker, sign, Integer::sum);
      broker.adjustCounts(sign, 0);
    }
    leaders.merge(brokers.getFirst(), sign, Integer::sum);
    brokers.getFirst().adjustCounts(0, sign);
  }

  /**
   * Returns whether some broker has at least two replicas of this topic. Otherwise no move can
   * spread the topic better.
   */
  boolean mayBeUneven() {
    return replicas.values().stream().anyMatch(count -> count > 1);
  }
}
