package io.barnabas.admin.balance;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.cluster.BalancerView;
import io.barnabas.admin.topics.TieringView;
import io.barnabas.admin.topics.Topics;
import io.barnabas.balancer.plan.BalancePlan;
import io.barnabas.balancer.plan.BrokerLoads;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.reports.tiering.TieredPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * The brokers, partitions and pending reassignments from which a balancing plan is computed. Any
 * client can read them from the cluster.
 *
 * @param moving the partitions that are being moved, or have a move in the controller's queue
 */
record BalanceInput(
    List<BalancePlan.Broker> brokers,
    List<BalancePlan.Partition> partitions,
    Map<TopicPartition, PartitionReassignment> moving) {
  BalanceInput {
    brokers = List.copyOf(brokers);
    partitions = List.copyOf(partitions);
    moving = Map.copyOf(moving);
  }

  /**
   * Reads the input of a plan from the cluster. Queued moves, running reassignments and assignments
   * are read in that order, so that a move that advances meanwhile is not missed.
   */
  static BalanceInput read(Admin admin, Reports reports) {
    DescribeClusterOptions all = new DescribeClusterOptions().includeFencedBrokers(true);
    Collection<Node> nodes = Blocking.await(admin.describeCluster(all).nodes());
    List<Integer> running = nodes.stream().filter(node -> !node.isFenced()).map(Node::id).toList();
    Map<Integer, Map<String, LogDirDescription>> directories =
        Blocking.await(admin.describeLogDirs(running).allDescriptions());
    BrokerLoads loads = loads(directories);
    Map<TopicPartition, Long> sizes = loads.sizes();
    Map<TopicPartition, Long> copyBytes =
        sizes.keySet().stream().anyMatch(id -> id.topic().equals(RemoteSegmentsTopic.NAME))
            ? copyBytes(reports, running)
            : Map.of();
    Optional<BalancerView> balancer = BalancerView.readAll(reports);
    Map<TopicPartition, PartitionReassignment> moving = new HashMap<>();
    balancer.ifPresent(
        view -> view.moves().forEach(move -> moving.put(move.id(), toReassignment(move))));
    moving.putAll(Blocking.await(admin.listPartitionReassignments().reassignments()));

    List<BalancePlan.Partition> partitions = new ArrayList<>();
    for (TopicDescription topic : Topics.describeAll(admin)) {
      for (TopicPartitionInfo partition : topic.partitions()) {
        TopicPartition id = new TopicPartition(topic.name(), partition.partition());
        partitions.add(
            partition(id, partition, sizes.getOrDefault(id, 0L), moving).withCopyBytes(copyBytes));
      }
    }
    Set<Integer> closed = brokersClosedToNewReplicas(directories, balancer);
    return new BalanceInput(
        nodes.stream().map(node -> broker(node, loads, closed)).toList(), partitions, moving);
  }

  /**
   * Returns how many replicas a broker has, including those that are moving to it or away from it.
   */
  long replicasOn(int broker) {
    return partitions.stream()
        .filter(each ->
            (moving.containsKey(each.id()) ? moving.get(each.id()).replicas() : each.replicas())
                .contains(broker))
        .count();
  }

  /**
   * Returns a copy in which each movable partition has its estimated traffic, which is read from
   * the cluster.
   */
  BalanceInput withTraffic(Admin admin, Reports reports) {
    Map<TopicPartition, Long> traffic =
        PartitionTraffic.read(
            admin,
            reports,
            reports.brokers().stream().filter(node -> !node.isFenced()).map(Node::id).toList(),
            partitions.stream()
                .filter(it -> !it.isFixed())
                .map(BalancePlan.Partition::id)
                .toList());
    return new BalanceInput(
        brokers,
        partitions.stream().map(it -> it.withTraffic(traffic.getOrDefault(it.id(), 0L))).toList(),
        moving);
  }

  private static Map<TopicPartition, Long> copyBytes(Reports reports, List<Integer> running) {
    return reports.ask(running, TieringView.ALL).byNode().values().stream()
        .flatMap(report -> report.partitions().stream())
        .collect(
            Collectors.toMap(
                each -> new TopicPartition(each.topic(), each.partition()),
                TieredPartition::copyBytes,
                Math::max));
  }

  private static PartitionReassignment toReassignment(BalancerView.Move move) {
    List<Integer> removing = move.from().stream().filter(id -> !move.to().contains(id)).toList();
    return new PartitionReassignment(
        Stream.concat(move.to().stream(), removing.stream()).toList(),
        move.to().stream().filter(id -> !move.from().contains(id)).toList(),
        removing);
  }

  /**
   * Returns the brokers that must get no new replicas: all their data directories are failed or
   * cordoned, or they are in maintenance or being removed.
   */
  private static Set<Integer> brokersClosedToNewReplicas(
      Map<Integer, Map<String, LogDirDescription>> directories, Optional<BalancerView> balancer) {
    Set<Integer> closed = new HashSet<>();
    directories.forEach((id, its) -> {
      if (its.values().stream().allMatch(each -> each.error() != null || each.isCordoned())) {
        closed.add(id);
      }
    });
    balancer.ifPresent(view -> {
      view.maintenance().forEach(each -> closed.add(each.node()));
      view.moves().stream()
          .map(BalancerView.Move::reason)
          .filter(reason -> reason.cause().equals(Cause.Type.REMOVAL_REQUESTED.name()))
          .forEach(reason -> reason.node().ifPresent(closed::add));
    });
    return closed;
  }

  private static BalancePlan.Broker broker(Node node, BrokerLoads loads, Set<Integer> closed) {
    boolean isAway = node.isFenced() || closed.contains(node.id());
    return new BalancePlan.Broker(
        node.id(),
        Optional.ofNullable(node.rack()),
        isAway ? BalancePlan.Status.AWAY : BalancePlan.Status.ACTIVE,
        loads.disk(node.id()),
        Set.of());
  }

  private static BalancePlan.Partition partition(
      TopicPartition id,
      TopicPartitionInfo partition,
      long sizeBytes,
      Map<TopicPartition, PartitionReassignment> moving) {
    PartitionReassignment way = moving.get(id);
    if (way == null) {
      List<Integer> replicas = partition.replicas().stream().map(Node::id).toList();
      return BalancePlan.Partition.settled(id, replicas, sizeBytes)
          .fixed(!Topics.hasLeader(partition));
    }
    List<Integer> target = BalanceExecution.targetReplicas(way);
    return new BalancePlan.Partition(
        id,
        target,
        target.size(),
        sizeBytes,
        0,
        way.addingReplicas(),
        way.removingReplicas(),
        true);
  }

  private static BrokerLoads loads(Map<Integer, Map<String, LogDirDescription>> byBroker) {
    Map<Integer, List<BrokerLoads.Directory>> loads = new HashMap<>();
    byBroker.forEach((id, directories) ->
        loads.put(
            id,
            directories.values().stream()
                .filter(each -> each.error() == null)
                .map(BalanceInput::directory)
                .toList()));
    return new BrokerLoads(loads);
  }

  private static BrokerLoads.Directory directory(LogDirDescription directory) {
    Map<TopicPartition, Long> sizes = new HashMap<>();
    directory.replicaInfos().forEach((id, replica) -> sizes.put(id, replica.size()));
    return new BrokerLoads.Directory(
        directory.totalBytes().orElse(-1),
        directory.usableBytes().orElse(-1),
        sizes,
        directory.isCordoned());
  }
}
