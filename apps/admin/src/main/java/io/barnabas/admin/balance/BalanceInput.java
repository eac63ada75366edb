package io.barnabas.admin.balance;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.topics.Topics;
import io.barnabas.metadata.balance.BalancePlan;
import io.barnabas.metadata.balance.BrokerLoads;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * The input of a plan. Any client can ask the cluster for it.
 *
 * @param moving the partitions that are being moved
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

  static BalanceInput read(Admin admin) {
    DescribeClusterOptions all = new DescribeClusterOptions().includeFencedBrokers(true);
    Collection<Node> nodes = Blocking.await(admin.describeCluster(all).nodes());
    BrokerLoads loads = loads(admin, nodes);
    Map<TopicPartition, Long> sizes = loads.sizes();
    Map<TopicPartition, PartitionReassignment> moving =
        Blocking.await(admin.listPartitionReassignments().reassignments());

    List<BalancePlan.Partition> partitions = new ArrayList<>();
    for (TopicDescription topic : Topics.describeAll(admin, true)) {
      for (TopicPartitionInfo partition : topic.partitions()) {
        TopicPartition id = new TopicPartition(topic.name(), partition.partition());
        partitions.add(partition(id, partition, sizes.getOrDefault(id, 0L), moving));
      }
    }
    return new BalanceInput(
        nodes.stream().map(node -> broker(node, loads)).toList(), partitions, moving);
  }

  private static BalancePlan.Broker broker(Node node, BrokerLoads loads) {
    return new BalancePlan.Broker(
        node.id(),
        Optional.ofNullable(node.rack()),
        node.isFenced() ? BalancePlan.Status.AWAY : BalancePlan.Status.ACTIVE,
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
      return BalancePlan.Partition.settled(id, replicas, sizeBytes);
    }
    List<Integer> target = BalanceExecution.target(way);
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

  private static BrokerLoads loads(Admin admin, Collection<Node> nodes) {
    List<Integer> running = nodes.stream().filter(node -> !node.isFenced()).map(Node::id).toList();
    Map<Integer, List<BrokerLoads.Directory>> loads = new HashMap<>();
    Blocking.await(admin.describeLogDirs(running).allDescriptions())
        .forEach(
            (id, directories) ->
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
        directory.totalBytes().orElse(-1), directory.usableBytes().orElse(-1), sizes);
  }
}
