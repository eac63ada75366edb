package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.BrokerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A partition that Apache Kafka has compacted, with gaps between its segments.
 *
 * @param records as Kafka serves them
 */
record CompactedByKafka(Path folder, List<String> records) {
  /** Kafka's settings for a compaction that begins at once. */
  static final Map<String, String> SETTINGS =
      Map.of("log.cleaner.backoff.ms", "100", "log.cleaner.dedupe.buffer.size", "4000000");

  private static final TopicPartition PARTITION = new TopicPartition("compacted", 0);
  private static final int FULL_SEGMENTS = 4;
  private static final int PER_SEGMENT = 10;

  /** They are more than half of a segment, so that Kafka merges no two. */
  private static final int KEPT_PER_SEGMENT = 6;

  /** Each segment ends with records of the same key. */
  static CompactedByKafka write(BrokerProcess kafka) throws Exception {
    Map<String, Object> client = Map.of("bootstrap.servers", kafka.bootstrapServers());
    Map<String, String> configs =
        Map.of(
            "cleanup.policy", "compact",
            "min.cleanable.dirty.ratio", "0",
            "segment.bytes", "1048576");
    try (Admin admin = Admin.create(client);
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
      NewTopic topic = new NewTopic(PARTITION.topic(), 1, (short) 1).configs(configs);
      admin.createTopics(List.of(topic)).all().get();
      for (int i = 0; i <= FULL_SEGMENTS * PER_SEGMENT; i++) {
        String key = i % PER_SEGMENT < KEPT_PER_SEGMENT ? "key-" + i : "same";
        producer.send(new ProducerRecord<>(topic.name(), key, i + "x".repeat(100_000))).get();
      }
    }
    int kept = FULL_SEGMENTS * KEPT_PER_SEGMENT + 2;
    Await.until("the topic is compacted", 120_000, () -> read(kafka).size() == kept);
    return new CompactedByKafka(kafka.dataDirectory().resolve(PARTITION.toString()), read(kafka));
  }

  private static List<String> read(BrokerProcess broker) {
    List<String> records = new ArrayList<>();
    Map<String, Object> client = Map.of("bootstrap.servers", broker.bootstrapServers());
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(PARTITION));
      consumer.seekToBeginning(List.of(PARTITION));
      long end = Objects.requireNonNull(consumer.endOffsets(List.of(PARTITION)).get(PARTITION));
      while (consumer.position(PARTITION) < end) {
        for (ConsumerRecord<String, String> one : consumer.poll(Duration.ofMillis(500))) {
          records.add(
              "%s of %s at %s: %s=%s"
                  .formatted(
                      one.offset(), end, one.timestamp(), one.key(), one.value().hashCode()));
        }
      }
    }
    return records;
  }

  /** Copies the folder, without Kafka's checkpoints, to a stopped node, and leaves that stopped. */
  void checkServedBy(BrokerProcess barnabas) throws Exception {
    Path data = barnabas.dataDirectory();
    Path copy = Files.createDirectory(data.resolve(PARTITION.toString()));
    for (Path file : files(folder, "")) {
      Files.copy(file, copy.resolve(file.getFileName()));
    }
    succeeds("log", "verify", copy.toString());
    assertThat(succeeds("strays", "--execute", data.toString())).contains("keeps all records");
    barnabas.restart();
    assertThat(read(barnabas)).isEqualTo(records);
    barnabas.kill();
    barnabas.restart();
    assertThat(read(barnabas)).isEqualTo(records);
    barnabas.stop();
    succeeds("log", "verify", data.toString());
    List<Path> segments = files(folder, ".log");
    assertThat(files(copy, ".log"))
        .as("with one for each gap")
        .hasSize(segments.size() + FULL_SEGMENTS - 1);
    for (Path segment : segments) {
      assertThat(copy.resolve(segment.getFileName())).hasSameBinaryContentAs(segment);
    }
  }

  private static String succeeds(String... arguments) throws Exception {
    CommandLine.Result result = CommandLine.run(List.of(arguments));
    assertThat(result.exitCode()).as(result.output() + result.errors()).isZero();
    return result.output();
  }

  private static List<Path> files(Path folder, String suffix) throws Exception {
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(file -> file.toString().endsWith(suffix)).toList();
    }
  }
}
