package io.barnabas.chaos.clients;

import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * A group that has a member only while it is told to read. No later commit hides the loss of its
 * offsets. For one thread.
 */
public final class RestingGroup {
  private static final Duration POLL = Duration.ofMillis(100);

  /** Small, so that the member reads only a few records of each partition. */
  private static final int FETCH_BYTES = 16 << 10;

  private final String group;
  private final ClientAccess access;
  private final String topic;
  private final int partitions;
  private final GroupProtocol protocol;
  private final Map<TopicPartition, Long> committed = new HashMap<>();

  private RestingGroup(
      String name, GroupProtocol protocol, ClientAccess access, String topic, int partitions) {
    this.group = name + "-" + protocol.name().toLowerCase(Locale.ROOT);
    this.access = access;
    this.topic = topic;
    this.partitions = partitions;
    this.protocol = protocol;
  }

  /** A group of each protocol. Neither has read yet. */
  public static List<RestingGroup> ofEachProtocol(
      String name, ClientAccess access, String topic, int partitions) {
    return List.of(GroupProtocol.CLASSIC, GroupProtocol.CONSUMER).stream()
        .map(protocol -> new RestingGroup(name, protocol, access, topic, partitions))
        .toList();
  }

  /**
   * A member joins, reads records of each partition, commits, and leaves. A producer must run.
   *
   * @return a complaint for each partition whose first record is not at the committed offset
   */
  public List<String> readOn() throws IOException, InterruptedException {
    Map<TopicPartition, Long> first = new HashMap<>();
    Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>();
    try (var consumer =
        access.member(group, protocol, Map.of("max.partition.fetch.bytes", FETCH_BYTES))) {
      consumer.subscribe(List.of(topic));
      Until.holds(
          group + " reads each partition",
          () -> {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
              TopicPartition partition = new TopicPartition(topic, record.partition());
              first.putIfAbsent(partition, record.offset());
              next.put(partition, new OffsetAndMetadata(record.offset() + 1));
            }
            return first.size() == partitions;
          });
      consumer.commitSync(next);
    }
    List<String> complaints = new ArrayList<>();
    first.forEach((partition, offset) -> {
      long expected = committed.getOrDefault(partition, 0L);
      if (offset != expected) {
        complaints.add(
            "%s goes on in %s at %s, not at %s".formatted(group, partition, offset, expected));
      }
    });
    next.forEach((partition, offset) -> committed.put(partition, offset.offset()));
    return complaints;
  }

  /** Returns a complaint unless the cluster has exactly the offsets of the last commit. */
  public List<String> checkOffsets(Admin admin) throws InterruptedException, ExecutionException {
    Map<TopicPartition, Long> stored = Offsets.committed(admin, group);
    return stored.equals(committed)
        ? List.of()
        : List.of("%s had committed %s, and has %s".formatted(group, committed, stored));
  }
}
