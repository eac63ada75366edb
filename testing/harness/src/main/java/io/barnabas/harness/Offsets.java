package io.barnabas.harness;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/** The offsets of whole topics, as a client sees them. */
public final class Offsets {
  private Offsets() {}

  /** One kind of offset for each partition of these topics. */
  public static Map<TopicPartition, Long> of(
      Admin admin, Collection<String> topics, OffsetSpec kind)
      throws InterruptedException, ExecutionException {
    List<TopicPartition> partitions = new ArrayList<>();
    for (TopicDescription topic : admin.describeTopics(topics).allTopicNames().get().values()) {
      topic
          .partitions()
          .forEach(each -> partitions.add(new TopicPartition(topic.name(), each.partition())));
    }
    return of(admin, partitions, kind, IsolationLevel.READ_UNCOMMITTED);
  }

  /** The same for these partitions, and for readers of this isolation level. */
  public static Map<TopicPartition, Long> of(
      Admin admin, List<TopicPartition> partitions, OffsetSpec kind, IsolationLevel isolation)
      throws InterruptedException, ExecutionException {
    Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
    partitions.forEach(partition -> wanted.put(partition, kind));
    Map<TopicPartition, Long> offsets = new HashMap<>();
    admin
        .listOffsets(wanted, new ListOffsetsOptions(isolation))
        .all()
        .get()
        .forEach((partition, found) -> offsets.put(partition, found.offset()));
    return offsets;
  }

  /** The offsets that a group has committed. */
  public static Map<TopicPartition, Long> committed(Admin admin, String group)
      throws InterruptedException, ExecutionException {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    admin
        .listConsumerGroupOffsets(group)
        .partitionsToOffsetAndMetadata()
        .get()
        .forEach((partition, offset) -> offsets.put(partition, offset.offset()));
    return offsets;
  }

  /** The sum over a topic's partitions. An offset that does not exist counts as 0. */
  public static long sum(Admin admin, String topic, OffsetSpec kind)
      throws InterruptedException, ExecutionException {
    return of(admin, List.of(topic), kind).values().stream()
        .mapToLong(offset -> Math.max(0, offset))
        .sum();
  }
}
