package io.barnabas.harness.released;

import io.barnabas.harness.Until;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Committed, aborted and open transactions, each with a record and a group's offset. */
public final class SampleTransactions {
  private static final TopicPartition PARTITION = new TopicPartition("transactions", 0);
  private static final String GROUP = "group-in-transactions";
  private static final String OPEN = "open";
  private static final String LAST = "committed last";

  private SampleTransactions() {}

  /** Writes them to a cluster whose nodes each get a replica. One transaction stays open. */
  static void write(String bootstrapServers, int nodes)
      throws InterruptedException, ExecutionException {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers))) {
      NewTopic topic = new NewTopic(PARTITION.topic(), 1, (short) nodes);
      admin.createTopics(List.of(topic.configs(Map.of("retention.ms", "-1")))).all().get();
    }
    try (KafkaProducer<String, String> ended = producer(bootstrapServers, "ended");
        KafkaConsumer<String, String> consumer =
            consumer(bootstrapServers, IsolationLevel.READ_COMMITTED)) {
      ConsumerGroupMetadata group = consumer.groupMetadata();
      begin(ended, "committed first", group);
      ended.commitTransaction();
      begin(ended, "aborted", group);
      ended.abortTransaction();
      KafkaProducer<String, String> open = producer(bootstrapServers, OPEN);
      try {
        begin(open, OPEN, group);
      } finally {
        // With time to close, a producer aborts its transaction.
        open.close(Duration.ZERO);
      }
      begin(ended, LAST, group);
      ended.commitTransaction();
    }
  }

  private static void begin(
      KafkaProducer<String, String> producer, String value, ConsumerGroupMetadata group)
      throws InterruptedException, ExecutionException {
    producer.beginTransaction();
    long offset = producer.send(new ProducerRecord<>(PARTITION.topic(), value)).get().offset();
    producer.sendOffsetsToTransaction(
        Map.of(PARTITION, new OffsetAndMetadata(offset, value)), group);
  }

  /** Aborts the open transaction, unless its timeout has done so already. */
  public static void abortOpen(String bootstrapServers) {
    producer(bootstrapServers, OPEN).close();
  }

  /** The values that a consumer reads, after {@link #abortOpen}. */
  public static List<String> read(String bootstrapServers, IsolationLevel isolation)
      throws IOException, InterruptedException {
    List<String> values = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer = consumer(bootstrapServers, isolation)) {
      consumer.assign(List.of(PARTITION));
      consumer.seekToBeginning(List.of(PARTITION));
      Until.holds(
          "the last transaction is read",
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            return values.contains(LAST);
          });
    }
    return values;
  }

  /** The value of the transaction whose offset the group has, after {@link #abortOpen}. */
  public static String committedByGroup(String bootstrapServers) {
    try (KafkaConsumer<String, String> consumer =
        consumer(bootstrapServers, IsolationLevel.READ_COMMITTED)) {
      return Objects.requireNonNull(consumer.committed(Set.of(PARTITION)).get(PARTITION))
          .metadata();
    }
  }

  private static KafkaProducer<String, String> producer(String bootstrapServers, String id) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers", bootstrapServers,
            "transactional.id", id,
            "transaction.timeout.ms", "900000");
    KafkaProducer<String, String> producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  private static KafkaConsumer<String, String> consumer(
      String bootstrapServers, IsolationLevel isolation) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            bootstrapServers,
            "group.id",
            GROUP,
            "enable.auto.commit",
            "false",
            "fetch.max.wait.ms",
            "10",
            "isolation.level",
            isolation.toString());
    return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
  }
}
