package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.conformance.Subject.Topic;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Apache Kafka writes transactions; then Barnabas serves the same files, and must respond to those
 * who want committed records only as Kafka did, and write the same transaction indexes. It also
 * serves a folder that Kafka has compacted.
 */
@Tag("soak")
class TransactionFilesTest {
  private static final Path TARGET = Path.of("target");
  private static final String NAME = "transactions";
  private static final TopicPartition PARTITION = new TopicPartition(NAME, 0);
  private static final int PRODUCERS = 4;
  private static final int STEPS = 700;
  private static final int VALUE_BYTES = 4_000;

  /** The response to a fetch, and how many bytes of records came with it. */
  private record Response(long highWatermark, long stable, int bytes, List<String> aborted) {}

  /** What a broker tells of the partition. */
  private record View(List<String> committed, long stableEnd, List<Response> responses) {}

  @Test
  void whatKafkaWroteIsReadAsKafkaReadsIt() throws Exception {
    ClassPaths classPaths = ClassPaths.ofBuild();
    Path directory = TARGET.resolve("subjects").resolve("transactions-" + System.nanoTime());
    Path original;
    View expected;
    CompactedByKafka compacted;
    try (BrokerProcess kafka =
        BrokerProcess.kafka(
            classPaths, directory.resolve("kafka"), Subject.KAFKA_JVM, CompactedByKafka.SETTINGS)) {
      compacted = CompactedByKafka.write(kafka);
      createTopic(kafka);
      write(kafka);
      expected = view(kafka);
      original = kafka.dataDirectory().resolve(PARTITION.toString());
      kafka.stop();
    }
    assertThat(expected.responses.stream().filter(response -> response.aborted.size() > 1))
        .isNotEmpty();
    try (BrokerProcess barnabas =
        BrokerProcess.barnabas(
            classPaths,
            directory.resolve("barnabas"),
            StartCache.options(classPaths.barnabas(), "-Xmx512m"),
            Map.of())) {
      barnabas.stop();
      compacted.checkServedBy(barnabas);
      barnabas.restart();
      createTopic(barnabas);
      barnabas.stop();
      Path copy = barnabas.dataDirectory().resolve(PARTITION.toString());
      copy(original, copy, "log|index|timeindex|txnindex|snapshot");
      barnabas.restart();
      check(view(barnabas), expected);
      barnabas.kill();
      copy(original, copy, "log");
      barnabas.restart();
      check(view(barnabas), expected);
      barnabas.stop();
      checkIndexes(copy, original);
    }
  }

  private static void createTopic(BrokerProcess broker) throws Exception {
    Map<String, String> configs = Map.of("segment.bytes", "1048576");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
      admin.createTopics(List.of(new NewTopic(NAME, 1, (short) 1).configs(configs))).all().get();
    }
  }

  /** Transactions of several producers at once, of which one is not ended. */
  private static void write(BrokerProcess broker) throws Exception {
    Random random = new Random(1);
    List<KafkaProducer<String, String>> producers = new ArrayList<>();
    boolean[] open = new boolean[PRODUCERS];
    try {
      for (int i = 0; i < PRODUCERS; i++) {
        Map<String, Object> settings = new TreeMap<>();
        settings.put("bootstrap.servers", broker.bootstrapServers());
        settings.put("transaction.timeout.ms", 600_000);
        if (i > 0) {
          settings.put("transactional.id", "producer-" + i);
        }
        producers.add(
            new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer()));
        if (i > 0) {
          producers.getLast().initTransactions();
        }
      }
      for (int step = 0; step < STEPS; step++) {
        int i = random.nextInt(PRODUCERS);
        KafkaProducer<String, String> producer = producers.get(i);
        if (i > 0 && open[i] && random.nextInt(3) == 0) {
          open[i] = false;
          if (random.nextBoolean()) {
            producer.commitTransaction();
          } else {
            producer.abortTransaction();
          }
          continue;
        }
        if (i > 0 && !open[i]) {
          open[i] = true;
          producer.beginTransaction();
        }
        String value = step + "x".repeat(random.nextInt(2 * VALUE_BYTES));
        producer.send(new ProducerRecord<>(NAME, 0, "key", value)).get();
      }
      producers.getFirst().send(new ProducerRecord<>(NAME, 0, "key", "last")).get();
    } finally {
      // One that is closed in good order would abort what it has open.
      producers.forEach(producer -> producer.close(Duration.ZERO));
    }
  }

  private static View view(BrokerProcess broker) throws Exception {
    List<String> committed = new ArrayList<>();
    long end;
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            broker.bootstrapServers(),
            "isolation.level",
            "read_committed",
            "max.partition.fetch.bytes",
            100_000);
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(PARTITION));
      consumer.seekToBeginning(List.of(PARTITION));
      end = Objects.requireNonNull(consumer.endOffsets(List.of(PARTITION)).get(PARTITION));
      while (consumer.position(PARTITION) < end) {
        for (ConsumerRecord<String, String> one : consumer.poll(Duration.ofMillis(500))) {
          committed.add(one.offset() + " " + one.value().length());
        }
      }
    }
    List<Response> responses = new ArrayList<>();
    try (RawClient client = RawClient.connect(broker.address())) {
      for (long offset = 0; offset <= end; offset += 7) {
        for (int bytes : new int[] {1, 30_000, 10_000_000}) {
          responses.add(fetch(client, offset, bytes));
        }
      }
    }
    return new View(committed, end, responses);
  }

  private static Response fetch(RawClient client, long offset, int bytes) throws IOException {
    FetchRequestData request =
        Requests.fetch(
                new Topic(NAME, Uuid.ZERO_UUID),
                Requests.partitionAt(0, offset).setPartitionMaxBytes(bytes))
            .setMaxBytes(bytes)
            .setMaxWaitMs(0)
            .setIsolationLevel((byte) 1);
    FetchResponseData.PartitionData response =
        Requests.only(client.call(ApiKeys.FETCH, 12, request, FetchResponseData.class));
    assertThat(Requests.error(response.errorCode()).exception()).isNull();
    return new Response(
        response.highWatermark(),
        response.lastStableOffset(),
        response.records().sizeInBytes(),
        response.abortedTransactions().stream()
            .map(one -> one.producerId() + " from " + one.firstOffset())
            .toList());
  }

  /**
   * A response of Barnabas has whole batches only, where Kafka begins one that does not fit, and
   * may go on in the next segment. Of the transactions it may name some more behind its records.
   */
  private static void check(View view, View expected) {
    assertThat(view.committed).isEqualTo(expected.committed);
    assertThat(view.stableEnd).isEqualTo(expected.stableEnd);
    assertThat(view.responses).hasSameSizeAs(expected.responses);
    int compared = 0;
    for (int i = 0; i < view.responses.size(); i++) {
      Response response = view.responses.get(i);
      Response wanted = expected.responses.get(i);
      assertThat(response.highWatermark).isEqualTo(wanted.highWatermark);
      assertThat(response.stable).isEqualTo(wanted.stable);
      if (response.bytes >= wanted.bytes) {
        assertThat(response.aborted).as("answer %s", i).containsAll(wanted.aborted);
        compared += wanted.aborted.size();
      }
    }
    assertThat(compared).isGreaterThan(50);
  }

  /** Has a folder hold the files of another one whose names end so, and no others of a log. */
  private static void copy(Path from, Path to, String suffixes) throws IOException {
    for (Path file : files(to, "log|index|timeindex|txnindex|snapshot")) {
      Files.delete(file);
    }
    for (Path file : files(from, suffixes)) {
      Files.copy(file, to.resolve(file.getFileName()));
    }
  }

  private static List<Path> files(Path folder, String suffixes) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> file.getFileName().toString().matches("\\d{20}\\.(" + suffixes + ")"))
          .sorted()
          .toList();
    }
  }

  private static void checkIndexes(Path copy, Path original) throws IOException {
    List<Path> expected = files(original, "txnindex");
    assertThat(expected).hasSizeGreaterThan(1);
    assertThat(files(copy, "txnindex")).extracting(Path::getFileName).isEqualTo(names(expected));
    for (Path file : expected) {
      assertThat(copy.resolve(file.getFileName())).hasSameBinaryContentAs(file);
    }
  }

  private static List<Path> names(List<Path> files) {
    return files.stream().map(Path::getFileName).toList();
  }
}
