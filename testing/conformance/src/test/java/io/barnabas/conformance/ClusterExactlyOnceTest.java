package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kafka Streams counts words with exactly_once_v2 in two processes, while one node after the other
 * is killed and then one of the processes. Each count is there once, in both group protocols.
 * Apache Kafka takes part only with {@code -Dexactly.once.kafka=true}.
 */
@Tag("soak")
@OnEveryCluster
class ClusterExactlyOnceTest {
  private static final Map<Integer, List<Integer>> INPUT =
      Map.of(0, List.of(1, 2, 3), 1, List.of(2, 3, 1));
  private static final Map<Integer, List<Integer>> OUTPUT = Map.of(0, List.of(3, 1, 2));
  private static final int WORDS = 10;

  /** How often each word is written at a time. */
  private static final int TIMES = 20;

  private static final long LIMIT_MS = 240_000;

  private final ClusterSubject subject;

  /** All counts of each word, in their order. */
  private final Map<String, List<Long>> counted = new HashMap<>();

  private long written;

  @TempDir Path directory = Path.of("target");

  ClusterExactlyOnceTest(ClusterSubject subject) {
    this.subject = subject;
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "streams"})
  void eachCountIsThereOnce(String protocol) throws Exception {
    assumeTrue(subject.isBarnabas() || Boolean.getBoolean("exactly.once.kafka"));
    String from = subject.newTopic(INPUT, Map.of("min.insync.replicas", "2")).name();
    String to = subject.newTopic(OUTPUT, Map.of("min.insync.replicas", "2")).name();
    try (Frameworks first = counter("first", protocol, from, to);
        Frameworks second = counter("second", protocol, from, to);
        KafkaProducer<String, String> producer = producer();
        KafkaConsumer<String, Long> counts = counts(to)) {
      write(producer, from);
      awaitCounts(counts, first, second);
      for (int node : subject.cluster().ids()) {
        write(producer, from);
        subject.cluster().node(node).kill();
        try {
          write(producer, from);
          awaitCounts(counts, first, second);
        } finally {
          subject.cluster().node(node).restart();
        }
        for (String topic : List.of(from, "__consumer_offsets", "__transaction_state")) {
          awaitInSync(topic);
        }
      }
      writeUntilTheSecondHasATransaction(producer, from);
      second.kill();
      write(producer, from);
      awaitCounts(counts, first);
    }
    List<Long> once = LongStream.rangeClosed(1, written).boxed().toList();
    assertThat(counted).hasSize(WORDS);
    assertThat(counted.values()).allSatisfy(all -> assertThat(all).isEqualTo(once));
  }

  private Frameworks counter(String name, String protocol, String from, String to)
      throws Exception {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                subject.cluster().bootstrapServers(),
                "counting-" + from,
                from,
                to,
                directory.resolve(name).toString(),
                "group.protocol=" + protocol,
                "replication.factor=" + subject.cluster().size(),
                "processing.guarantee=exactly_once_v2",
                // Each count is written, not only the last one before a commit.
                "statestore.cache.max.bytes=0"));
    if (protocol.equals("classic")) {
      // A streams group has the broker's session instead, of 45 s.
      arguments.addAll(List.of("session.timeout.ms=6000", "heartbeat.interval.ms=1000"));
    }
    return Frameworks.start(
        "io.barnabas.frameworks.WordCount",
        arguments,
        Path.of("target", "exactly-once-%s-%s-%s.log".formatted(subject, protocol, name)));
  }

  /** A process keeps its id in its directory, and its transactional ids have that in them. */
  private void writeUntilTheSecondHasATransaction(
      KafkaProducer<String, String> producer, String from) throws Exception {
    String stored =
        Files.readString(
            directory.resolve("second/counting-" + from + "/kafka-streams-process-metadata"));
    String process = stored.replaceAll(".*\"processId\":\"([^\"]+)\".*", "$1");
    ListTransactionsOptions open =
        new ListTransactionsOptions().filterStates(List.of(TransactionState.ONGOING));
    try (Admin admin = subject.admin()) {
      Await.until(
          "the second process is in a transaction",
          LIMIT_MS,
          () -> {
            write(producer, from);
            return admin.listTransactions(open).all().get().stream()
                .anyMatch(each -> each.transactionalId().contains(process));
          });
    }
  }

  private void write(KafkaProducer<String, String> producer, String topic) throws Exception {
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (int i = 0; i < WORDS * TIMES; i++) {
      sent.add(
          producer.send(
              new ProducerRecord<>(topic, i / WORDS % INPUT.size(), null, "word" + i % WORDS)));
    }
    for (Future<RecordMetadata> each : sent) {
      each.get();
    }
    written += TIMES;
  }

  private KafkaProducer<String, String> producer() {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", subject.cluster().bootstrapServers()),
        new StringSerializer(),
        new StringSerializer());
  }

  private KafkaConsumer<String, Long> counts(String topic) {
    KafkaConsumer<String, Long> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                subject.cluster().bootstrapServers(),
                "isolation.level",
                "read_committed"),
            new StringDeserializer(),
            new LongDeserializer());
    List<TopicPartition> only = List.of(new TopicPartition(topic, 0));
    consumer.assign(only);
    consumer.seekToBeginning(only);
    return consumer;
  }

  private void awaitCounts(KafkaConsumer<String, Long> counts, Frameworks... counters)
      throws Exception {
    Await.until(
        "all words are counted",
        LIMIT_MS,
        () -> {
          for (Frameworks each : counters) {
            each.check();
          }
          counts
              .poll(Duration.ofMillis(200))
              .forEach(record ->
                  counted
                      .computeIfAbsent(record.key(), _ -> new ArrayList<>())
                      .add(record.value()));
          return counted.size() == WORDS
              && counted.values().stream().allMatch(all -> all.getLast() >= written);
        });
  }

  /** The next kill must not take the last in-sync replica of a partition. */
  private void awaitInSync(String topic) throws Exception {
    subject.awaitOnEveryNode(
        topic,
        told ->
            told.partitions().stream()
                .allMatch(each -> each.isrNodes().size() == each.replicaNodes().size()));
  }
}
