package io.barnabas.admin.groups;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.topics.PartitionOffsets;
import io.barnabas.admin.topics.Topics;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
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
 * Counts what groups have not read of some partitions.
 *
 * @param readable the partitions that have a leader, and that this user may read
 * @param starts the log start offsets, of the partitions that have a leader
 * @param ends their high watermarks
 * @param markers the transaction markers at the ends of the readable partitions
 */
record UnreadRecords(
    Set<TopicPartition> partitions,
    Set<TopicPartition> readable,
    Map<TopicPartition, Long> starts,
    Map<TopicPartition, Long> ends,
    Map<TopicPartition, Long> markers) {

  /**
   * Asks the leaders.
   *
   * @param wholeTopics adds all partitions of these topics to the known ones
   * @param committed the lowest offsets from which records will be counted
   */
  static UnreadRecords read(
      Admin admin,
      NodeClient client,
      Set<TopicPartition> known,
      Set<String> wholeTopics,
      Map<TopicPartition, Long> committed) {
    Set<TopicPartition> all = new HashSet<>(known);
    Map<TopicPartition, Node> readable = new HashMap<>();
    Set<String> topics = new HashSet<>(wholeTopics);
    known.forEach(id -> topics.add(id.topic()));
    DescribeTopicsOptions options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
    admin
        .describeTopics(topics, options)
        .topicNameValues()
        .values()
        .forEach(topic -> add(topic, all, readable));
    all.removeIf(id -> !known.contains(id) && !wholeTopics.contains(id.topic()));
    Map<TopicPartition, Long> starts = PartitionOffsets.read(admin, all, OffsetSpec.earliest());
    Map<TopicPartition, Long> ends = PartitionOffsets.read(admin, all, OffsetSpec.latest());
    Map<TopicPartition, TrailingMarkers.Range> behind = new HashMap<>();
    ends.forEach(
        (id, end) -> {
          long from = Math.max(starts.getOrDefault(id, 0L), committed.getOrDefault(id, 0L));
          Node leader = readable.get(id);
          if (from < end && leader != null) {
            behind.put(id, new TrailingMarkers.Range(leader, from, end));
          }
        });
    return new UnreadRecords(
        all, readable.keySet(), starts, ends, TrailingMarkers.count(client, behind));
  }

  /** The first offset that a group has yet to read. */
  long next(TopicPartition id, Map<TopicPartition, Long> committed) {
    return Math.max(starts.getOrDefault(id, 0L), committed.getOrDefault(id, 0L));
  }

  /**
   * The offsets behind the committed one, or all offsets without a commit. Deleted records do not
   * count, nor do markers at the end. Empty if the partition has no leader.
   */
  OptionalLong count(TopicPartition id, Map<TopicPartition, Long> committed) {
    Long end = ends.get(id);
    return end == null
        ? OptionalLong.empty()
        : OptionalLong.of(Math.max(0, end - markers.getOrDefault(id, 0L) - next(id, committed)));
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
