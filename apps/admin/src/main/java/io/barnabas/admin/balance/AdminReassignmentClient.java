package io.barnabas.admin.balance;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.Brokers;
import io.barnabas.admin.topics.Topics;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Sends the requests for partition reassignments through Kafka's admin client.
 *
 * @param admin the admin client, which the caller closes
 */
record AdminReassignmentClient(Admin admin) implements ReassignmentClient {
  @Override
  public Map<TopicPartition, Assignment> assignments(Set<TopicPartition> of) {
    Set<String> names = of.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    Map<TopicPartition, Assignment> assignments = new HashMap<>();
    for (TopicDescription topic : Topics.describeExisting(admin, names)) {
      for (TopicPartitionInfo each : topic.partitions()) {
        TopicPartition id = new TopicPartition(topic.name(), each.partition());
        if (of.contains(id)) {
          assignments.put(
              id, new Assignment(ids(each.replicas()), ids(each.isr()), Topics.hasLeader(each)));
        }
      }
    }
    return assignments;
  }

  private static Set<Integer> ids(List<Node> nodes) {
    return nodes.stream().map(Node::id).collect(Collectors.toUnmodifiableSet());
  }

  @Override
  public void move(Map<TopicPartition, List<Integer>> targets) {
    Map<TopicPartition, Optional<NewPartitionReassignment>> asked = new LinkedHashMap<>();
    targets.forEach((id, to) -> asked.put(id, Optional.of(new NewPartitionReassignment(to))));
    Blocking.await(admin.alterPartitionReassignments(asked).all());
  }

  @Override
  public Map<TopicPartition, PartitionReassignment> ongoingReassignments(Set<TopicPartition> of) {
    return Blocking.await(admin.listPartitionReassignments(of).reassignments());
  }

  @Override
  public Map<TopicPartition, Throwable> electPreferred(Set<TopicPartition> of) {
    return LeaderElections.failures(
        Blocking.await(admin.electLeaders(ElectionType.PREFERRED, of).partitions()));
  }

  @Override
  public List<Integer> unfencedBrokers() {
    return Brokers.unfenced(admin);
  }

  @Override
  public void alter(Map<ConfigResource, Collection<AlterConfigOp>> changes) {
    Blocking.await(admin.incrementalAlterConfigs(changes).all());
  }

  @Override
  public Map<Integer, Map<TopicPartition, Long>> sizes(Set<Integer> nodes) {
    Map<Integer, Map<TopicPartition, Long>> sizes = new HashMap<>();
    admin
        .describeLogDirs(nodes)
        .descriptions()
        .forEach((node, response) -> sizes(response).ifPresent(some -> sizes.put(node, some)));
    return sizes;
  }

  /**
   * Returns the size in bytes of each partition in a broker's DescribeLogDirs response. Returns
   * empty if the request failed: the broker may be down, and the reassignment may still finish
   * without it.
   */
  private static Optional<Map<TopicPartition, Long>> sizes(
      KafkaFuture<Map<String, LogDirDescription>> response) {
    Map<TopicPartition, Long> sizes = new HashMap<>();
    try {
      for (LogDirDescription directory : response.get().values()) {
        directory
            .replicaInfos()
            .forEach((id, replica) -> sizes.merge(id, replica.size(), Math::max));
      }
      return Optional.of(sizes);
    } catch (ExecutionException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      throw new IllegalStateException("the program never interrupts a thread", e);
    }
  }

  @Override
  public void sleepBetweenPolls() {
    Blocking.sleep(PAUSE_MS);
  }
}
