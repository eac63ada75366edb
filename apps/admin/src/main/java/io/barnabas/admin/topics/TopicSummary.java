package io.barnabas.admin.topics;

import java.util.Comparator;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;

/**
 * A topic and the health of its partitions.
 *
 * @param replicas the highest number of replicas of any partition
 */
public record TopicSummary(
    String topic, Uuid id, int partitions, int replicas, long withoutLeader, long underReplicated) {
  public static List<TopicSummary> list(Admin admin, boolean withInternal) {
    return Topics.describeExisting(admin, Topics.names(admin, withInternal)).stream()
        .map(TopicSummary::of)
        .sorted(Comparator.comparing(TopicSummary::topic))
        .toList();
  }

  private static TopicSummary of(TopicDescription topic) {
    List<TopicPartitionInfo> partitions = topic.partitions();
    return new TopicSummary(
        topic.name(),
        topic.topicId(),
        partitions.size(),
        partitions.stream().mapToInt(each -> each.replicas().size()).max().orElse(0),
        withoutLeader(partitions),
        underReplicated(partitions));
  }

  /** Counts the offline partitions. */
  public static long withoutLeader(List<TopicPartitionInfo> partitions) {
    return partitions.stream().filter(each -> !Topics.hasLeader(each)).count();
  }

  /** Counts the partitions with replicas outside the ISR. */
  public static long underReplicated(List<TopicPartitionInfo> partitions) {
    return partitions.stream().filter(p -> p.isr().size() < p.replicas().size()).count();
  }
}
