package io.barnabas.chaos.scenario.mirror;

import io.barnabas.chaos.scenario.Report;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;

/** A consumer group that reads the orders at the source, and the rest of them at the target. */
final class MovingGroup {
  private final GroupProtocol protocol;
  private final String name;
  private final Loop loop = new Loop();

  /** The position after the last record that the application has seen. */
  private final Map<TopicPartition, Long> next = new ConcurrentHashMap<>();

  MovingGroup(GroupProtocol protocol) {
    this.protocol = protocol;
    name = "readers-" + protocol.name().toLowerCase(Locale.ROOT);
  }

  private KafkaConsumer<byte[], byte[]> join(ClientAccess cluster, String reset) {
    var consumer =
        cluster.member(
            name,
            protocol,
            Map.of(
                "auto.offset.reset",
                reset,
                "max.poll.records",
                "100000",
                "default.api.timeout.ms",
                "300000"));
    consumer.subscribe(List.of(Orders.TOPIC));
    return consumer;
  }

  void start(ClientAccess source) {
    loop.start(join(source, "earliest"), this::consume);
  }

  /** The commits carry the source's leader epochs. */
  private void consume(KafkaConsumer<byte[], byte[]> consumer) {
    Map<TopicPartition, OffsetAndMetadata> offsets =
        consumer.poll(Duration.ofMillis(100)).nextOffsets();
    offsets.forEach((partition, offset) -> next.put(partition, offset.offset()));
    try {
      consumer.commitSync(offsets);
    } catch (CommitFailedException | RebalanceInProgressException e) {
      System.err.println(name + " rejoins at the source: " + e.getMessage());
    }
  }

  /** Waits until a cluster has offsets of the group for all partitions. */
  void awaitOffsets(Admin admin) throws IOException, InterruptedException {
    Until.holds(
        name + " has offsets",
        () -> Offsets.committed(admin, name).size() == Application.PARTITIONS);
  }

  void stop() throws InterruptedException, ExecutionException {
    loop.stop();
  }

  /**
   * Reads on at the target to the end of the topic, and complains of skipped records.
   *
   * @return by how many offsets the group went back
   */
  long finish(ClientAccess target, Report report) throws IOException, InterruptedException {
    List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
    try (var consumer = join(target, "none")) {
      Map<TopicPartition, Long> ends = new HashMap<>(consumer.endOffsets(next.keySet()));
      Until.holds(
          name + " reads to the end",
          () -> {
            var polled = consumer.poll(Duration.ofMillis(100));
            polled.forEach(records::add);
            polled
                .nextOffsets()
                .forEach((partition, offset) -> ends.remove(partition, offset.offset()));
            return ends.isEmpty();
          });
      consumer.commitSync();
    }
    long repeated = 0;
    for (var record : records) {
      TopicPartition partition = new TopicPartition(record.topic(), record.partition());
      long expected = next.getOrDefault(partition, 0L);
      if (record.offset() > expected) {
        report.complain(
            "%s skipped from %s to %s in %s".formatted(name, expected, record.offset(), partition));
      }
      repeated += Math.max(0, expected - record.offset());
      next.put(partition, record.offset() + 1);
    }
    report.tell(
        "- %s read %s records at the target, and went back by %s", name, records.size(), repeated);
    return repeated;
  }
}
