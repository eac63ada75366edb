package io.barnabas.admin.groups;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.topics.PartitionOffsets;
import io.barnabas.admin.topics.Topics;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * What a group has not read of its topics.
 *
 * @param partitions all of these topics, and those that were asked for
 * @param ends the high watermarks, of the partitions that have a leader
 * @param counts the offsets behind the committed one, or all offsets without a commit. Deleted
 *     records do not count. Nor do transaction markers at the end, if this user may read the topic
 */
record UnreadRecords(
    Set<TopicPartition> partitions,
    Map<TopicPartition, Long> ends,
    Map<TopicPartition, Long> counts) {

  /** Asks the leaders of all partitions of the topics of these partitions. */
  static UnreadRecords read(
      Admin admin,
      NodeClient client,
      Set<TopicPartition> known,
      Map<TopicPartition, Long> committed) {
    Set<TopicPartition> all = new HashSet<>(known);
    Map<TopicPartition, Node> readable = new HashMap<>();
    Set<String> topics = known.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    DescribeTopicsOptions options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
    admin
        .describeTopics(topics, options)
        .topicNameValues()
        .values()
        .forEach(topic -> add(topic, all, readable));
    Map<TopicPartition, Long> starts = PartitionOffsets.read(admin, all, OffsetSpec.earliest());
    Map<TopicPartition, Long> ends = PartitionOffsets.read(admin, all, OffsetSpec.latest());
    Map<TopicPartition, Long> counts = new HashMap<>();
    Map<TopicPartition, TrailingMarkers.Range> behind = new HashMap<>();
    ends.forEach(
        (id, end) -> {
          long from = Math.max(starts.getOrDefault(id, 0L), committed.getOrDefault(id, 0L));
          counts.put(id, Math.max(0, end - from));
          Node leader = readable.get(id);
          if (from < end && leader != null) {
            behind.put(id, new TrailingMarkers.Range(leader, from, end));
          }
        });
    TrailingMarkers.count(client, behind)
        .forEach((id, markers) -> counts.merge(id, -markers, Long::sum));
    return new UnreadRecords(all, ends, counts);
  }

  /** A fetch without the operation Read would be refused, and audited as a refusal. */
  private static void add(
      KafkaFuture<TopicDescription> response,
      Set<TopicPartition> all,
      Map<TopicPartition, Node> readable) {
    try {
      TopicDescription topic = Blocking.await(response);
      Set<AclOperation> allowed = topic.authorizedOperations();
      for (TopicPartitionInfo partition : topic.partitions()) {
        TopicPartition id = new TopicPartition(topic.name(), partition.partition());
        all.add(id);
        if (allowed != null && allowed.contains(AclOperation.READ) && Topics.hasLeader(partition)) {
          readable.put(id, partition.leader());
        }
      }
    } catch (UnknownTopicOrPartitionException e) {
      // The topic was deleted. Its committed offsets may still exist.
    }
  }
}
