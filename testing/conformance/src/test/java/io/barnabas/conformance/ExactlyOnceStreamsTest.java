package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka Streams counts words with exactly_once_v2. */
@OnEverySubject
class ExactlyOnceStreamsTest {
  private static final int WORDS = 10;
  private static final long TIMES = 60;
  private static final int LIMIT_MS = 120_000;

  private final Subject subject;

  @TempDir Path directory = Path.of("target");

  ExactlyOnceStreamsTest(Subject subject) {
    this.subject = subject;
  }

  @Test
  void eachWordIsCountedOnce() throws Exception {
    String from = subject.newTopic(1, Map.of()).name();
    String to = subject.newTopic(1, Map.of()).name();
    write(from);
    Map<String, List<Long>> counted = new HashMap<>();
    try (Frameworks counter = counter(from, to);
        KafkaConsumer<String, Long> counts = counts(to)) {
      Await.until(
          "all words are counted",
          LIMIT_MS,
          () -> {
            counter.check();
            counts
                .poll(Duration.ofMillis(200))
                .forEach(record ->
                    counted
                        .computeIfAbsent(record.key(), _ -> new ArrayList<>())
                        .add(record.value()));
            return counted.size() == WORDS
                && counted.values().stream().allMatch(all -> all.getLast() >= TIMES);
          });
    }
    List<Long> each = LongStream.rangeClosed(1, TIMES).boxed().toList();
    assertThat(counted.values()).allSatisfy(all -> assertThat(all).isEqualTo(each));
  }

  private Frameworks counter(String from, String to) throws Exception {
    return Frameworks.start(
        "io.barnabas.frameworks.WordCount",
        List.of(
            subject.broker().bootstrapServers(),
            "counting-" + from,
            from,
            to,
            directory.toString(),
            "processing.guarantee=exactly_once_v2",
            // Each count is written, not only the last one before a commit.
            "statestore.cache.max.bytes=0"),
        Path.of("target", "exactly-once-%s.log".formatted(subject)));
  }

  private void write(String topic) {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", subject.broker().bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      for (int i = 0; i < WORDS * TIMES; i++) {
        var _ = producer.send(new ProducerRecord<>(topic, "word" + i % WORDS));
      }
    }
  }

  private KafkaConsumer<String, Long> counts(String topic) {
    KafkaConsumer<String, Long> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                subject.broker().bootstrapServers(),
                "isolation.level",
                "read_committed"),
            new StringDeserializer(),
            new LongDeserializer());
    List<TopicPartition> all = List.of(new TopicPartition(topic, 0));
    consumer.assign(all);
    consumer.seekToBeginning(all);
    return consumer;
  }
}
