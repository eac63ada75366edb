package io.barnabas.testkit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka's clients for topics with one partition. */
final class Clients {
  private Clients() {}

  static KafkaProducer<String, String> producer(Map<String, Object> config) {
    return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
  }

  static KafkaConsumer<String, String> consumer(Map<String, Object> config) {
    config.putAll(Map.of("auto.offset.reset", "earliest", "fetch.max.wait.ms", 10));
    return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
  }

  /** All records have the same key. */
  static void write(Map<String, Object> config, String topic, String... values) throws Exception {
    try (var producer = producer(config)) {
      for (String value : values) {
        producer.send(new ProducerRecord<>(topic, "key", value)).get();
      }
    }
  }

  static List<String> read(TestCluster cluster, String topic) {
    TopicPartition partition = new TopicPartition(topic, 0);
    try (var consumer = consumer(cluster.clientConfig())) {
      consumer.assign(List.of(partition));
      List<String> values = new ArrayList<>();
      while (consumer.currentLag(partition).orElse(1) > 0) {
        consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.value()));
      }
      return values;
    }
  }
}
