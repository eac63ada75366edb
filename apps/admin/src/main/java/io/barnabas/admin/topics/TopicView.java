package io.barnabas.admin.topics;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.Outcomes;
import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;

/**
 * A topic with its partitions.
 *
 * @param settings only the settings that are set on the topic itself
 */
public record TopicView(
    String topic,
    Uuid id,
    boolean isInternal,
    Map<String, String> settings,
    List<Partition> partitions) {
  /**
   * A partition. Its offsets are empty while it has no leader.
   *
   * @param leader -1 for none
   * @param replicaStates present if the nodes were asked for their replicas
   */
  public record Partition(
      int partition,
      int leader,
      List<Integer> replicas,
      List<Integer> isr,
      OptionalLong startOffset,
      OptionalLong endOffset,
      @Json.OmitEmpty Optional<List<ReplicaView>> replicaStates) {}

  /**
   * Starts to describe topics, and returns a handle that waits for each one's view.
   *
   * @param probe if present, asks each node for the progress of its replicas
   */
  public static Outcomes<TopicView> read(
      Admin admin, List<String> names, Optional<ReplicaProbe> probe) {
    Map<String, KafkaFuture<TopicDescription>> topics =
        admin.describeTopics(names).topicNameValues();
    return name -> read(admin, Blocking.await(topics, name), probe);
  }

  private static TopicView read(Admin admin, TopicDescription topic, Optional<ReplicaProbe> probe) {
    Map<String, String> settings = ResourceSettings.ofTopic(topic.name()).ownValues(admin);
    LedPartitions.Bounds bounds =
        LedPartitions.of(admin, List.of(topic)).bounds(IsolationLevel.READ_UNCOMMITTED);
    Optional<Map<Integer, List<ReplicaView>>> states = probe.map(it -> ReplicaView.read(it, topic));
    List<Partition> partitions = new ArrayList<>();
    for (TopicPartitionInfo each : topic.partitions()) {
      TopicPartition id = new TopicPartition(topic.name(), each.partition());
      partitions.add(
          new Partition(
              each.partition(),
              each.leader() == null ? -1 : each.leader().id(),
              each.replicas().stream().map(Node::id).toList(),
              each.isr().stream().map(Node::id).toList(),
              PartitionOffsets.of(id, bounds.starts()),
              PartitionOffsets.of(id, bounds.ends()),
              states.map(all -> all.get(each.partition()))));
    }
    return new TopicView(topic.name(), topic.topicId(), topic.isInternal(), settings, partitions);
  }

  public int replicationFactor() {
    return partitions.stream().mapToInt(each -> each.replicas().size()).max().orElse(0);
  }
}
