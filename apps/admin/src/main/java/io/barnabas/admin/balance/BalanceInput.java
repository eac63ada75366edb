package io.barnabas.admin.balance;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.topics.Topics;
import io.barnabas.metadata.balance.BalancePlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    List<BalancePlan.Broker> brokers =
        Blocking.await(admin.describeCluster(all).nodes()).stream()
            .map(BalanceInput::broker)
            .toList();
    Map<TopicPartition, PartitionReassignment> moving =
        Blocking.await(admin.listPartitionReassignments().reassignments());

    List<BalancePlan.Partition> partitions = new ArrayList<>();
    for (TopicDescription topic : Topics.describeAll(admin, true)) {
      for (TopicPartitionInfo partition : topic.partitions()) {
        TopicPartition id = new TopicPartition(topic.name(), partition.partition());
        partitions.add(partition(id, partition, moving));
      }
    }
    return new BalanceInput(brokers, partitions, moving);
  }

  private static BalancePlan.Broker broker(Node node) {
    return new BalancePlan.Broker(node.id(), Optional.ofNullable(node.rack()), !node.isFenced());
  }

  private static BalancePlan.Partition partition(
      TopicPartition id,
      TopicPartitionInfo partition,
      Map<TopicPartition, PartitionReassignment> moving) {
    PartitionReassignment way = moving.get(id);
    List<Integer> replicas = partition.replicas().stream().map(Node::id).toList();
    return way == null
        ? new BalancePlan.Partition(id, replicas, false)
        : new BalancePlan.Partition(id, BalanceExecution.target(way), true);
  }

  /** The bytes of each partition, as far as the running nodes know. */
  Map<TopicPartition, Long> sizes(Admin admin) {
    Map<TopicPartition, Long> sizes = new HashMap<>();
    List<Integer> reachable =
        brokers.stream().filter(BalancePlan.Broker::isActive).map(BalancePlan.Broker::id).toList();
    for (Map<String, LogDirDescription> directories :
        Blocking.await(admin.describeLogDirs(reachable).allDescriptions()).values()) {
      for (LogDirDescription directory : directories.values()) {
        directory
            .replicaInfos()
            .forEach((id, replica) -> sizes.merge(id, replica.size(), Math::max));
      }
    }
    return sizes;
  }
}
