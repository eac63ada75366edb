package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.Reads;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ArgumentsSource;

/**
 * The programs with which Apache Kafka checks its own brokers find nothing, while leaders and
 * coordinators of three nodes are killed, frozen and stopped. Those that judge by themselves must
 * then find a fault that the test has planted. {@code -Dchecking.faults} sets the number of faults.
 */
@Tag("soak")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@ParameterizedClass(name = "{0}")
@ArgumentsSource(WantedSubjects.Kinds.class)
class CheckingToolsTest {
  private static final int FAULTS = Integer.getInteger("checking.faults", 9);
  private static final String GROUP = "checkers";
  private static final String GROUPS = "__consumer_offsets";
  private static final String TRANSACTIONS = "__transaction_state";

  /** More than the copier gets through during one fault. */
  private static final int RECORDS_PER_FAULT = 100_000;

  /** With one partition, the leader of an internal topic is the coordinator of all. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "offsets.topic.num.partitions", "1",
          "transaction.state.log.num.partitions", "1",
          "group.initial.rebalance.delay.ms", "100",
          "log.segment.bytes", "1048576",
          "log.cleaner.backoff.ms", "500",
          "log.cleaner.min.cleanable.ratio", "0.01");

  private final Path directory;
  private final ClusterProcess cluster;
  private final String servers;
  private final Admin admin;
  private final LeaderFaults faults;

  CheckingToolsTest(SubjectKind kind, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
      throws IOException, InterruptedException {
    this.directory = directory.toAbsolutePath();
    cluster = ClusterSubject.start(kind, directory, SETTINGS);
    servers = cluster.bootstrapServers();
    // A call may go to the frozen node.
    admin = Admin.create(Map.of("bootstrap.servers", servers, "request.timeout.ms", 5_000));
    faults = new LeaderFaults(cluster, admin);
  }

  @AfterEach
  void stop() {
    admin.close(Duration.ZERO);
    cluster.close();
  }

  /** The producer's values count from 0, so each belongs at the offset of the same number. */
  @Test
  void verifiableProducerAndConsumerAndReplicaVerification() throws Exception {
    createTopics("numbers");
    Files.write(
        directory.resolve("producer.properties"),
        List.of("enable.idempotence=true", "retries=2147483647", "request.timeout.ms=5000"));
    String common = "--bootstrap-server %s --topic numbers ".formatted(servers);
    try (CheckingTool replicas = replicaVerification();
        CheckingTool producer =
            tool(
                "VerifiableProducer",
                common + "--throughput 100 --command-config producer.properties");
        CheckingTool consumer =
            tool("VerifiableConsumer", common + "--verbose --group-id " + GROUP)) {
      awaitCommits(producer, consumer);
      faults.strike(FAULTS, List.of("numbers", GROUPS), (_, _) -> awaitCommits(producer, consumer));
      producer.stop();
      long end = Offsets.sum(admin, "numbers", OffsetSpec.latest());
      Until.holds("the group has read everything", () -> committed() == end);
      consumer.stop();

      List<Long> all = LongStream.range(0, end).boxed().toList();
      assertThat(producer.output()).doesNotContain("producer_send_error");
      assertThat(offsets(producer, "producer_send_success")).isEqualTo(all);
      assertThat(offsets(consumer, "record_data").stream().distinct().toList()).isEqualTo(all);
      replicas.awaitOutput("max lag is 0 for partition numbers-0 at offset " + end + " ");
      assertThat(replicas.output()).doesNotContain("unmatched checksum", "doesn't match");
    }

    changeFirstBatch(cluster.node(1));
    try (CheckingTool replicas = replicaVerification()) {
      replicas.awaitOutput("numbers-0 has unmatched checksum");
    }
  }

  private CheckingTool replicaVerification() throws Exception {
    faults.awaitFullIsrs();
    CheckingTool tool =
        tool(
            "ReplicaVerificationTool",
            "--broker-list %s --topics-include numbers --time -2 --report-interval-ms 500"
                .formatted(servers));
    try {
      tool.awaitOutput("verification process is started");
      return tool;
    } catch (Exception | AssertionError e) {
      tool.close();
      throw e;
    }
  }

  /** The offsets of the events with this name. Each event's value must be its offset. */
  private static List<Long> offsets(CheckingTool tool, String name) throws IOException {
    List<String> events = tool.output().lines().filter(line -> line.contains(name)).toList();
    assertThat(events)
        .filteredOn(event -> number(event, "\"value\":\"") != number(event, "\"offset\":"))
        .as("records at other offsets than their own")
        .isEmpty();
    return events.stream().map(event -> number(event, "\"offset\":")).toList();
  }

  /** The last number in a text that has this before it. */
  private static long number(String text, String before) {
    Matcher matcher = Pattern.compile(Pattern.quote(before) + "([0-9]+)").matcher(text);
    return Long.parseLong(matcher.results().reduce((_, later) -> later).orElseThrow().group(1));
  }

  /** The batch gets another time, and the checksum that fits it. */
  private static void changeFirstBatch(BrokerProcess node) throws Exception {
    node.stop();
    Path segment = node.dataDirectory().resolve("numbers-0/" + "0".repeat(20) + ".log");
    byte[] bytes = Files.readAllBytes(segment);
    MutableRecordBatch batch =
        MemoryRecords.readableRecords(ByteBuffer.wrap(bytes)).batches().iterator().next();
    batch.setMaxTimestamp(batch.timestampType(), batch.maxTimestamp() + 1);
    Files.write(segment, bytes);
    node.restart();
  }

  /** The copier is killed at each freeze, and at the end. */
  @Test
  void transactionalMessageCopier() throws Exception {
    createTopics("input", "output");
    long records = (long) RECORDS_PER_FAULT * FAULTS;
    try (KafkaProducer<String, String> producer = producer()) {
      for (long i = 0; i < records; i++) {
        var _ = producer.send(new ProducerRecord<>("input", Long.toString(i)));
      }
    }
    assertThat(Offsets.sum(admin, "input", OffsetSpec.latest())).isEqualTo(records);
    Copiers copiers = new Copiers(directory, GROUP);
    try (copiers) {
      copiers.startNext(servers);
      awaitCommits(copiers.current());
      faults.strike(
          FAULTS,
          List.of("output", TRANSACTIONS, GROUPS),
          (fault, victim) -> {
            // The copier's clients wait 30 s for a frozen node on each connection, and give up
            // after 60. No option changes that, so its successor must not ask that node.
            if (fault == LeaderFaults.Fault.FREEZE) {
              copiers.current().assertRunning();
              copiers.startNext(serversWithout(victim));
            }
            awaitCommits(copiers.current());
          });
      awaitCommits(copiers.current());
    }
    admin.fenceProducers(Set.of(Copiers.TRANSACTIONAL_ID)).all().get();
    Until.holds("its last transaction has ended", () -> isStable("output"));

    List<String> copied = read("output", "read_committed");
    assertThat(copied).hasSizeGreaterThanOrEqualTo(confirmedBy(copiers));
    assertThat(copied)
        .isEqualTo(LongStream.range(0, copied.size()).mapToObj(Long::toString).toList());
    Until.holds("the group's offset is " + copied.size(), () -> committed() == copied.size());
    assertThat(read("output", "read_uncommitted")).hasSizeGreaterThan(copied.size());
  }

  private boolean isStable(String topic) throws Exception {
    List<TopicPartition> partition = List.of(new TopicPartition(topic, 0));
    return Offsets.of(admin, partition, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED)
        .equals(Offsets.of(admin, List.of(topic), OffsetSpec.latest()));
  }

  private String serversWithout(int node) {
    return cluster.ids().stream()
        .filter(id -> id != node)
        .map(id -> cluster.node(id).bootstrapServers())
        .collect(Collectors.joining(","));
  }

  private static int confirmedBy(Copiers copiers) throws IOException {
    long confirmed = 0;
    for (CheckingTool copier : copiers.all()) {
      confirmed += number(copier.output(), "\"totalProcessed\":");
    }
    return Math.toIntExact(confirmed);
  }

  @Test
  void logCompactionTester() throws Exception {
    try (CheckingTool tester = compactionTester(600_000)) {
      String topic = awaitTopic(tester);
      // It creates its topic with one replica, and would not wait for the others.
      tester.pause();
      var everywhere = Optional.of(new NewPartitionReassignment(cluster.ids()));
      admin
          .alterPartitionReassignments(Map.of(new TopicPartition(topic, 0), everywhere))
          .all()
          .get();
      faults.awaitFullIsrs();
      tester.resume();
      FutureTask<Boolean> written = new FutureTask<>(() -> pauseBeforeItReads(tester));
      Thread.startVirtualThread(written);
      Until.holds("it writes", () -> Offsets.sum(admin, topic, OffsetSpec.latest()) > 0);
      faults.strike(FAULTS, List.of(topic), (_, _) -> {});
      assertThat(written.get()).as("paused in time").isTrue();
      Until.holds("the leader has compacted", () -> firstOffset(topic) > 0);
      tester.resume();

      assertThat(tester.awaitEnd()).as(tester.output()).isZero();
      assertThat(tester.output()).contains(" 0 mismatches", "Data verification is completed");
      assertThat(number(tester.output(), "Validated ")).isPositive();
      assertThat(number(tester.output(), "rows of data produced, ")).isLessThan(600_000);
    }

    try (CheckingTool tester = compactionTester(1_000);
        KafkaProducer<String, String> producer = producer()) {
      assertThat(pauseBeforeItReads(tester)).as("paused in time").isTrue();
      producer.send(new ProducerRecord<>(awaitTopic(tester), "0", "-2")).get();
      tester.resume();
      assertThat(tester.awaitEnd()).as(tester.output()).isEqualTo(1);
      assertThat(tester.output()).contains("Data validation failed");
    }
  }

  private CheckingTool compactionTester(int records) throws IOException {
    return tool(
        "LogCompactionTester",
        "--bootstrap-server %s --messages %s --duplicates 20 --percent-deletes 10 --sleep 10"
            .formatted(servers, records));
  }

  private static String awaitTopic(CheckingTool tester) throws Exception {
    tester.awaitOutput("Logging produce requests");
    return Pattern.compile("log-cleaner-test-\\S+")
        .matcher(tester.output())
        .results()
        .findFirst()
        .orElseThrow()
        .group();
  }

  /** Its consumer would take a pause of 20 seconds, as after a freeze, for the topic's end. */
  private static boolean pauseBeforeItReads(CheckingTool tester) throws Exception {
    tester.awaitOutput("Sleeping for");
    tester.pause();
    return !tester.output().contains("Consuming messages");
  }

  /** 0 if no record comes at once. */
  private long firstOffset(String topic) {
    try (KafkaConsumer<String, String> consumer = consumer("read_uncommitted")) {
      TopicPartition partition = new TopicPartition(topic, 0);
      consumer.assign(List.of(partition));
      var records = consumer.poll(Duration.ofSeconds(10)).records(partition);
      return records.isEmpty() ? 0 : records.getFirst().offset();
    }
  }

  private CheckingTool tool(String name, String arguments) throws IOException {
    return new CheckingTool(name, directory, arguments);
  }

  private void createTopics(String... names) throws Exception {
    for (String name : names) {
      NewTopic topic = new NewTopic(name, 1, (short) cluster.size());
      admin.createTopics(List.of(topic.configs(Map.of("min.insync.replicas", "2")))).all().get();
      var _ = faults.awaitLeader(name, -1);
    }
  }

  /** Waits until the group's offset has grown by more than a commit that was under way. */
  private void awaitCommits(CheckingTool... tools) throws Exception {
    AtomicLong from = new AtomicLong(-1);
    Until.holds(
        "the group commits",
        () -> {
          List.of(tools).forEach(CheckingTool::assertRunning);
          long now = committed();
          from.compareAndSet(-1, now);
          return now > from.get() + 50;
        });
  }

  private long committed() throws Exception {
    return Offsets.committed(admin, GROUP).values().stream().mapToLong(Long::longValue).sum();
  }

  private List<String> read(String topic, String isolationLevel) throws IOException {
    List<String> values = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer = consumer(isolationLevel)) {
      Reads.topic(consumer, topic, record -> values.add(record.value()));
    }
    return values;
  }

  private KafkaConsumer<String, String> consumer(String isolationLevel) {
    return new KafkaConsumer<>(
        Map.of(
            "bootstrap.servers", servers,
            "isolation.level", isolationLevel,
            "auto.offset.reset", "earliest"),
        new StringDeserializer(),
        new StringDeserializer());
  }

  private KafkaProducer<String, String> producer() {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer());
  }
}
