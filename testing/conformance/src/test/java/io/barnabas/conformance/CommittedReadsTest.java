package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** Consumers of committed records, where transactions of several producers are interleaved. */
@OnEverySubject
class CommittedReadsTest {
  private static final int ROUNDS = 12;
  private static final int LIMIT_MS = 180_000;

  private final Subject subject;

  CommittedReadsTest(Subject subject) {
    this.subject = subject;
  }

  private KafkaProducer<String, String> producer(String transactionalId) {
    KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers",
                subject.broker().bootstrapServers(),
                "transactional.id",
                transactionalId),
            new StringSerializer(),
            new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  /**
   * Writes with two producers whose transactions are open at the same time.
   *
   * @return the committed values in the order of the log
   */
  private static List<String> write(
      KafkaProducer<String, String> first, KafkaProducer<String, String> second, String topic) {
    List<String> committed = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      boolean firstCommits = round % 3 != 0;
      boolean secondCommits = round % 2 == 0;
      first.beginTransaction();
      second.beginTransaction();
      for (int turn = 0; turn < 2; turn++) {
        send(first, topic, "first %s %s".formatted(round, turn), firstCommits, committed);
        send(second, topic, "second %s %s".formatted(round, turn), secondCommits, committed);
      }
      end(second, secondCommits);
      end(first, firstCommits);
    }
    return committed;
  }

  private static void send(
      KafkaProducer<String, String> producer,
      String topic,
      String value,
      boolean commits,
      List<String> committed) {
    Future<RecordMetadata> _ = producer.send(new ProducerRecord<>(topic, 0, null, value));
    producer.flush();
    if (commits) {
      committed.add(value);
    }
  }

  private static void end(KafkaProducer<String, String> producer, boolean commits) {
    if (commits) {
      producer.commitTransaction();
    } else {
      producer.abortTransaction();
    }
  }

  /** Each new member of the group goes on in the middle of records, markers and aborted ones. */
  @Test
  void aGroupGoesOnWhereItWas() throws Exception {
    String topic = subject.newTopic(1, Map.of()).name();
    List<String> committed;
    try (KafkaProducer<String, String> first = producer(topic + "-first");
        KafkaProducer<String, String> second = producer(topic + "-second")) {
      committed = write(first, second, topic);
    }
    List<String> read = new ArrayList<>();
    while (read.size() < committed.size()) {
      read.addAll(readSome(topic));
    }
    assertThat(read).isEqualTo(committed);
  }

  /** Reads a few records as a new member, and commits how far it is. */
  private List<String> readSome(String topic) throws Exception {
    List<String> values = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers", subject.broker().bootstrapServers(),
                "group.id", topic + "-group",
                "isolation.level", "read_committed",
                "auto.offset.reset", "earliest",
                "enable.auto.commit", "false",
                "max.poll.records", "5"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      Await.until(
          "records of " + topic,
          LIMIT_MS,
          () -> {
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
              values.add(record.value());
            }
            return !values.isEmpty();
          });
      consumer.commitSync();
    }
    return values;
  }
}
