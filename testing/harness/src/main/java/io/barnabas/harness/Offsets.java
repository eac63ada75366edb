package io.barnabas.harness;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;

/** The offsets of whole topics, as a client sees them. */
public final class Offsets {
  private Offsets() {}

  /** One kind of offset for each partition of these topics. */
  public static Map<TopicPartition, Long> of(
      Admin admin, Collection<String> topics, OffsetSpec kind)
      throws InterruptedException, ExecutionException {
    Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
    for (TopicDescription topic : admin.describeTopics(topics).allTopicNames().get().values()) {
      topic
          .partitions()
          .forEach(each -> wanted.put(new TopicPartition(topic.name(), each.partition()), kind));
    }
    Map<TopicPartition, Long> offsets = new HashMap<>();
    admin
        .listOffsets(wanted)
        .all()
        .get()
        .forEach((partition, found) -> offsets.put(partition, found.offset()));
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
