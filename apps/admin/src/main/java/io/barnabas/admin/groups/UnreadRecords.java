package io.barnabas.admin.groups;

import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.topics.Topics;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.acl.AclOperation;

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
    LedPartitions readable,
    Map<TopicPartition, Long> starts,
    Map<TopicPartition, Long> ends,
    Map<TopicPartition, Long> markers) {

  /**
   * Reads the partitions' offsets and trailing transaction markers from their leaders.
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
    List<TopicDescription> described =
        LedPartitions.awaitExistingTopics(
            admin.describeTopics(topics, options).topicNameValues().values());
    described.forEach(topic -> collectPartitions(topic, all, readable));
    all.removeIf(id -> !known.contains(id) && !wholeTopics.contains(id.topic()));
    LedPartitions led = LedPartitions.of(admin, described).only(all::contains);
    LedPartitions.Bounds bounds = led.bounds(IsolationLevel.READ_UNCOMMITTED);
    Map<TopicPartition, Long> starts = bounds.starts();
    Map<TopicPartition, Long> ends = bounds.ends();
    Map<TopicPartition, TrailingMarkers.Range> behind = new HashMap<>();
    ends.forEach((id, end) -> {
      long from = Math.max(starts.getOrDefault(id, 0L), committed.getOrDefault(id, 0L));
      Node leader = readable.get(id);
      if (from < end && leader != null) {
        behind.put(id, new TrailingMarkers.Range(leader, from, end));
      }
    });
    return new UnreadRecords(
        all, led.only(readable::containsKey), starts, ends, TrailingMarkers.count(client, behind));
  }

  /** The first offset that a group has yet to read. */
  long firstUnreadOffset(TopicPartition id, Map<TopicPartition, Long> committed) {
    return Math.max(starts.getOrDefault(id, 0L), committed.getOrDefault(id, 0L));
  }

  /**
   * Returns a partition's lag: the offsets from the committed one to the end, or all offsets
   * without a commit. Deleted records and trailing transaction markers do not count. Empty if the
   * partition has no leader.
   */
  OptionalLong count(TopicPartition id, Map<TopicPartition, Long> committed) {
    Long end = ends.get(id);
    return end == null
        ? OptionalLong.empty()
        : OptionalLong.of(
            Math.max(0, end - markers.getOrDefault(id, 0L) - firstUnreadOffset(id, committed)));
  }

  /**
   * Adds the topic's partitions to {@code all}, and to {@code readable} those that have a leader
   * and that the user may read. A fetch of the others would be refused and audited.
   */
  private static void collectPartitions(
      TopicDescription topic, Set<TopicPartition> all, Map<TopicPartition, Node> readable) {
    Set<AclOperation> allowed = topic.authorizedOperations();
    for (TopicPartitionInfo partition : topic.partitions()) {
      TopicPartition id = new TopicPartition(topic.name(), partition.partition());
      all.add(id);
      if (allowed != null && allowed.contains(AclOperation.READ) && Topics.hasLeader(partition)) {
        readable.put(id, partition.leader());
      }
    }
  }
}
