package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** Transactions of the Java client's producer. */
@OnEverySubject
class TransactionsTest {
  private static final int PARTITIONS = 3;
  private static final int LONG_MS = 60_000;

  private final Subject subject;

  TransactionsTest(Subject subject) {
    this.subject = subject;
  }

  private KafkaProducer<String, String> producer(String transactionalId, int timeoutMs) {
    Map<String, Object> config = new HashMap<>();
    config.put("bootstrap.servers", subject.broker().bootstrapServers());
    config.put("transactional.id", transactionalId);
    config.put("transaction.timeout.ms", timeoutMs);
    KafkaProducer<String, String> producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  private KafkaConsumer<String, String> consumer(String isolation) {
    return IsolatedReads.consumer(subject.broker().bootstrapServers(), isolation);
  }

  /** A consumer that assigns its partitions itself. */
  private ConsumerGroupMetadata member(String group) {
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", subject.broker().bootstrapServers(), "group.id", group),
            new StringDeserializer(),
            new StringDeserializer())) {
      return consumer.groupMetadata();
    }
  }

  private String newTopic() throws Exception {
    return subject.newTopic(PARTITIONS, Map.of()).name();
  }

  private static void sendToAll(
      KafkaProducer<String, String> producer, String topic, String value) {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      Future<RecordMetadata> _ = producer.send(new ProducerRecord<>(topic, partition, null, value));
    }
  }

  private static List<TopicPartition> partitions(String topic) {
    List<TopicPartition> partitions = new ArrayList<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      partitions.add(new TopicPartition(topic, partition));
    }
    return partitions;
  }

  private List<List<String>> read(String topic, String isolation) {
    return IsolatedReads.values(subject.broker().bootstrapServers(), topic, PARTITIONS, isolation);
  }

  private static List<List<String>> each(String... values) {
    return List.of(List.of(values), List.of(values), List.of(values));
  }

  /** Markers are written after the producer has its response. */
  private void awaitCommitted(String topic, String... values) throws Exception {
    Await.until(
        "committed records", LONG_MS, () -> read(topic, "read_committed").equals(each(values)));
  }

  @Test
  void committedRecordsAreReadAndAbortedOnesAreNot() throws Exception {
    String topic = newTopic();
    try (KafkaProducer<String, String> producer = producer(topic, LONG_MS)) {
      for (int i = 0; i < 10; i++) {
        producer.beginTransaction();
        sendToAll(producer, topic, "v" + i);
        if (i % 2 == 0) {
          producer.commitTransaction();
        } else {
          producer.flush();
          producer.abortTransaction();
        }
      }
      awaitCommitted(topic, "v0", "v2", "v4", "v6", "v8");
      producer.beginTransaction();
      sendToAll(producer, topic, "open");
      producer.flush();
      assertThat(read(topic, "read_committed")).isEqualTo(each("v0", "v2", "v4", "v6", "v8"));
      assertThat(read(topic, "read_uncommitted"))
          .isEqualTo(each("v0", "v1", "v2", "v3", "v4", "v5", "v6", "v7", "v8", "v9", "open"));
      producer.commitTransaction();
      // Without records in between.
      producer.beginTransaction();
      producer.commitTransaction();
      producer.beginTransaction();
      producer.abortTransaction();
    }
  }

  @Test
  void aNewProducerAbortsWhatTheLastOneLeftOpenAndFencesIt() throws Exception {
    String topic = newTopic();
    try (KafkaProducer<String, String> old = producer(topic, LONG_MS)) {
      old.beginTransaction();
      sendToAll(old, topic, "old");
      old.flush();
      try (KafkaProducer<String, String> young = producer(topic, LONG_MS)) {
        young.beginTransaction();
        sendToAll(young, topic, "young");
        assertThatThrownBy(old::commitTransaction).isInstanceOf(ProducerFencedException.class);
        young.commitTransaction();
      }
    }
    awaitCommitted(topic, "young");
  }

  @Test
  void aProducerGoesOnAfterATimeOut() throws Exception {
    String topic = newTopic();
    try (KafkaProducer<String, String> producer = producer(topic, 1_000)) {
      producer.beginTransaction();
      sendToAll(producer, topic, "late");
      producer.flush();
      awaitOver(topic);
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>(topic, 0, null, "later")).get())
          .isInstanceOf(ExecutionException.class)
          .hasCauseInstanceOf(InvalidProducerEpochException.class);
      producer.abortTransaction();
      producer.beginTransaction();
      sendToAll(producer, topic, "next");
      producer.commitTransaction();
    }
    awaitCommitted(topic, "next");
  }

  /** Waits until no transaction is open in a topic. */
  private void awaitOver(String topic) throws Exception {
    try (KafkaConsumer<String, String> committed = consumer("read_committed");
        KafkaConsumer<String, String> all = consumer("read_uncommitted")) {
      Await.until(
          "the end of the transaction",
          LONG_MS,
          () -> committed.endOffsets(partitions(topic)).equals(all.endOffsets(partitions(topic))));
    }
  }

  @Test
  void offsetsAreCommittedWithTheTransaction() throws Exception {
    String topic = newTopic();
    String group = topic + "-group";
    TopicPartition partition = new TopicPartition(topic, 0);
    ConsumerGroupMetadata member = member(group);
    try (KafkaProducer<String, String> producer = producer(topic, LONG_MS);
        Admin admin = subject.admin()) {
      for (int offset = 1; offset <= 4; offset++) {
        boolean commits = offset % 2 == 1;
        producer.beginTransaction();
        sendToAll(producer, topic, "v" + offset);
        producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(offset)), member);
        if (commits) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
        long expected = commits ? offset : offset - 1;
        Await.until(
            "the committed offset",
            LONG_MS,
            () -> {
              OffsetAndMetadata found =
                  admin
                      .listConsumerGroupOffsets(group)
                      .partitionsToOffsetAndMetadata()
                      .get()
                      .get(partition);
              return found != null && found.offset() == expected;
            });
      }
    }
  }

  /** As at a cluster that was upgraded, and with clients before Kafka 4.0. */
  @Test
  @SuppressWarnings("JUnitMethodInvoked") // The same checks must hold at the older level.
  void transactionsWithoutEpochsOfTheirOwn() throws Exception {
    setVersion(0, FeatureUpdate.UpgradeType.SAFE_DOWNGRADE);
    try {
      committedRecordsAreReadAndAbortedOnesAreNot();
      aNewProducerAbortsWhatTheLastOneLeftOpenAndFencesIt();
      offsetsAreCommittedWithTheTransaction();
    } finally {
      setVersion(2, FeatureUpdate.UpgradeType.UPGRADE);
    }
  }

  private void setVersion(int version, FeatureUpdate.UpgradeType type) throws Exception {
    try (Admin admin = subject.admin()) {
      admin
          .updateFeatures(
              Map.of("transaction.version", new FeatureUpdate((short) version, type)),
              new UpdateFeaturesOptions())
          .all()
          .get();
    }
  }
}
