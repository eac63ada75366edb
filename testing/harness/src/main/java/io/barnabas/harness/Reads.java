package io.barnabas.harness;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** Reads partitions to their ends. The Java consumer verifies every checksum. */
public final class Reads {
  private static final Duration POLL = Duration.ofMillis(500);
  private static final Duration LIMIT = Duration.ofMillis(Until.LIMIT_MS);

  private Reads() {}

  /** Reads all partitions of a topic, from their log starts to their present ends. */
  public static <K, V> void topic(
      KafkaConsumer<K, V> consumer, String topic, Consumer<ConsumerRecord<K, V>> reader)
      throws IOException {
    List<TopicPartition> partitions =
        consumer.partitionsFor(topic, LIMIT).stream()
            .map(each -> new TopicPartition(topic, each.partition()))
            .toList();
    if (partitions.isEmpty()) {
      throw new IOException("there is no topic " + topic);
    }
    consumer.assign(partitions);
    consumer.seekToBeginning(partitions);
    upTo(consumer, consumer.endOffsets(partitions, LIMIT), LIMIT, reader);
  }

  /**
   * Reads assigned partitions from the consumer's positions up to these offsets.
   *
   * @throws IOException if no position moves for longer than the limit
   */
  public static <K, V> void upTo(
      KafkaConsumer<K, V> consumer,
      Map<TopicPartition, Long> ends,
      Duration limit,
      Consumer<ConsumerRecord<K, V>> reader)
      throws IOException {
    Map<TopicPartition, Long> unreached = new HashMap<>(ends);
    long movedNanos = System.nanoTime();
    while (true) {
      unreached
          .entrySet()
          .removeIf(end -> consumer.position(end.getKey(), limit) >= end.getValue());
      if (unreached.isEmpty()) {
        return;
      }
      ConsumerRecords<K, V> records = consumer.poll(POLL);
      records.forEach(reader);
      // Markers and aborted records move the position, too.
      if (!records.nextOffsets().isEmpty()) {
        movedNanos = System.nanoTime();
      } else if (Until.millisSince(movedNanos) > limit.toMillis()) {
        throw new IOException("the consumer does not reach the ends " + unreached);
      }
    }
  }
}
