package io.barnabas.frameworks;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes transactions to two partitions, and prints the records it reads and the errors it gets.
 * The conformance tests judge the lines.
 *
 * <ol>
 *   <li>Two producers write interleaved transactions. Some commit and some abort.
 *   <li>One of them is replaced in the middle of a transaction, and tries to commit.
 *   <li>A third producer leaves its transaction open until the time-out.
 *   <li>Two consumers of a group read the committed records, one after the other.
 *   <li>The third producer tries to go on, and is then replaced.
 * </ol>
 *
 * <p>Uses nothing that client libraries have not had since 2.8, to be run with old ones.
 */
public final class TransactionalWriter {
  private static final int ROUNDS = 10;
  private static final int PARTITIONS = 2;
  private static final int SHORT_TIMEOUT_MS = 3_000;
  private static final int LONG_TIMEOUT_MS = 300_000;

  private final String servers;
  private final String topic;

  private TransactionalWriter(String servers, String topic) {
    this.servers = servers;
    this.topic = topic;
  }

  /** A call of a producer that may fail. */
  @FunctionalInterface
  private interface Step {
    void run() throws ExecutionException, InterruptedException;
  }

  /** Bootstrap servers, the topic, and the group for the offsets in transactions. */
  public static void main(String[] arguments) throws Exception {
    new TransactionalWriter(arguments[0], arguments[1]).run(arguments[2]);
  }

  private void run(String group) throws ExecutionException, InterruptedException {
    try (KafkaProducer<String, String> slow = producer("slow", SHORT_TIMEOUT_MS);
        KafkaProducer<String, String> first = producer("first", LONG_TIMEOUT_MS);
        KafkaProducer<String, String> second = producer("second", LONG_TIMEOUT_MS)) {
      interleave(first, second, group);
      begin(first, "fenced");
      replace("first", "successor");
      report("commit after fencing", first::commitTransaction);
      begin(slow, "late");
      begin(second, "last");
      second.commitTransaction();
      readUpTo("b3");
      // This record is behind the slow producer's, so it comes only after the time-out.
      readUpTo("last");
      report("write after time-out", () -> write(slow, "later"));
      report("abort after time-out", slow::abortTransaction);
    }
    replace("slow", "anew");
  }

  private void interleave(
      KafkaProducer<String, String> first, KafkaProducer<String, String> second, String group)
      throws ExecutionException, InterruptedException {
    ConsumerGroupMetadata member;
    try (KafkaConsumer<String, String> consumer = consumer(group)) {
      member = consumer.groupMetadata();
    }
    for (int i = 0; i < ROUNDS; i++) {
      begin(first, "a" + i);
      begin(second, "b" + i);
      write(first, "c" + i);
      first.sendOffsetsToTransaction(
          Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(i + 1)), member);
      end(first, i % 2 == 0);
      end(second, i % 3 == 0);
    }
  }

  /** A new producer takes over a transactional id and commits a value. */
  private void replace(String name, String value) throws ExecutionException, InterruptedException {
    try (KafkaProducer<String, String> producer = producer(name, LONG_TIMEOUT_MS)) {
      begin(producer, value);
      producer.commitTransaction();
    }
  }

  /** A new consumer reads partition 0 from its group's offset, and commits how far it has read. */
  private void readUpTo(String last) {
    try (KafkaConsumer<String, String> consumer = consumer(topic + "-readers")) {
      consumer.assign(List.of(new TopicPartition(topic, 0)));
      String value = "";
      while (!value.equals(last)) {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(1))) {
          value = record.value();
          System.out.println("> read " + value);
        }
      }
      consumer.commitSync();
    }
  }

  private KafkaConsumer<String, String> consumer(String group) {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", servers);
    settings.put("group.id", group);
    settings.put("isolation.level", "read_committed");
    settings.put("auto.offset.reset", "earliest");
    settings.put("enable.auto.commit", false);
    settings.put("max.poll.records", 1);
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  private KafkaProducer<String, String> producer(String name, int timeoutMs) {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", servers);
    settings.put("transactional.id", topic + "-" + name);
    settings.put("transaction.timeout.ms", timeoutMs);
    KafkaProducer<String, String> producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  private void begin(KafkaProducer<String, String> producer, String value)
      throws ExecutionException, InterruptedException {
    producer.beginTransaction();
    write(producer, value);
  }

  private void write(KafkaProducer<String, String> producer, String value)
      throws ExecutionException, InterruptedException {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      producer.send(new ProducerRecord<>(topic, partition, null, value)).get();
    }
  }

  private static void end(KafkaProducer<String, String> producer, boolean commits) {
    if (commits) {
      producer.commitTransaction();
    } else {
      producer.abortTransaction();
    }
  }

  /** Prints "done", or the class of the error that is the first cause of the failure. */
  private static void report(String what, Step step) throws InterruptedException {
    String outcome = "done";
    try {
      step.run();
    } catch (ExecutionException | KafkaException e) {
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        outcome = cause.getClass().getSimpleName();
      }
    }
    System.out.println("> " + what + ": " + outcome);
  }
}
