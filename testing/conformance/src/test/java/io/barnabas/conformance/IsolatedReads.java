package io.barnabas.conformance;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** What consumers of an isolation level read. */
final class IsolatedReads {
  private IsolatedReads() {}

  /** A consumer without a group, to be closed by the caller. */
  static KafkaConsumer<String, String> consumer(String bootstrapServers, String isolation) {
    return new KafkaConsumer<>(
        Map.of("bootstrap.servers", bootstrapServers, "isolation.level", isolation),
        new StringDeserializer(),
        new StringDeserializer());
  }

  /** The values in each partition up to the end that a consumer of that isolation sees. */
  static List<List<String>> values(
      String bootstrapServers, String topic, int partitions, String isolation) {
    List<List<String>> values = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer = consumer(bootstrapServers, isolation)) {
      for (int number = 0; number < partitions; number++) {
        TopicPartition partition = new TopicPartition(topic, number);
        consumer.assign(List.of(partition));
        consumer.seekToBeginning(List.of(partition));
        long end = Objects.requireNonNull(consumer.endOffsets(List.of(partition)).get(partition));
        List<String> ofPartition = new ArrayList<>();
        while (consumer.position(partition) < end) {
          for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(1))) {
            ofPartition.add(record.value());
          }
        }
        values.add(ofPartition);
      }
    }
    return values;
  }
}
