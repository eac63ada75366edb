package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.JavaProcess;
import io.barnabas.harness.SeaweedFs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Kafka's clients and tools read records that are only in a real S3 server. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class TieredStorageTest {
  private static final String TOPIC = "events";
  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
  private static final long LIMIT_MS = 60_000;
  private static final Duration POLL = Duration.ofMillis(100);
  private static final int TRANSACTIONS = 3;
  private static final int RECORDS_EACH = 40;
  private static final long END_OFFSET = TRANSACTIONS * (RECORDS_EACH + 1L);

  private final long firstTimestampMs = System.currentTimeMillis() - 60_000;
  private final List<Long> all = new ArrayList<>();
  private final List<Long> committed = new ArrayList<>();
  private Path directory;
  @AutoClose private SeaweedFs store;
  @AutoClose private BrokerProcess node;
  @AutoClose private Admin admin;

  @BeforeAll
  void tierATopic(@TempDir Path temporary) throws Exception {
    assumeTrue(
        SeaweedFs.isInstalled() || "required".equals(System.getProperty("foreign.clients")),
        "SeaweedFS is not installed");
    directory = temporary;
    store = SeaweedFs.start(directory.resolve("store"));
    node = start("first");
    admin = Admin.create(config(node, Map.of()));
    // A segment has two chunks, and the aborted transaction ends in the second segment.
    Map<String, String> tiered =
        Map.of("remote.storage.enable", "true", "segment.bytes", "6000000");
    admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1).configs(tiered))).all().get();
    admin
        .alterConsumerGroupOffsets("readers", Map.of(PARTITION, new OffsetAndMetadata(7)))
        .all()
        .get();
    set(ConfigResource.Type.GROUP, "workers", "share.auto.offset.reset", "earliest");
    set(ConfigResource.Type.GROUP, "workers", "share.isolation.level", "read_committed");
    produce();
    set(ConfigResource.Type.TOPIC, TOPIC, "local.retention.ms", "1");
    Await.until(
        "no record is on disk", LIMIT_MS, () -> offset(OffsetSpec.earliestLocal()) == END_OFFSET);
  }

  private BrokerProcess start(String name) throws Exception {
    Map<String, String> settings = new HashMap<>(store.nodeSettings());
    settings.put("remote.storage.s3.prefix", "some/folder");
    settings.put("remote.log.manager.task.interval.ms", "100");
    settings.put("remote.storage.backup.interval.ms", "200");
    settings.put("log.retention.check.interval.ms", "100");
    settings.put("offsets.topic.num.partitions", "1");
    settings.put("transaction.state.log.num.partitions", "1");
    settings.put("share.coordinator.state.topic.num.partitions", "1");
    settings.put("group.share.min.heartbeat.interval.ms", "200");
    settings.put("group.share.heartbeat.interval.ms", "200");
    String classPath = ClassPaths.ofBuild().barnabas();
    List<String> launcher =
        JavaProcess.command(
            StartCache.options(classPath), classPath, "io.barnabas.cli.Main", List.of());
    return BrokerProcess.barnabas(
        SeaweedFs.withCredentials(launcher), directory.resolve(name), settings);
  }

  private static Map<String, Object> config(BrokerProcess target, Map<String, String> more) {
    Map<String, Object> config = new HashMap<>(more);
    config.put("bootstrap.servers", target.bootstrapServers());
    return config;
  }

  private void set(ConfigResource.Type type, String resource, String name, String value)
      throws Exception {
    AlterConfigOp change =
        new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    admin
        .incrementalAlterConfigs(Map.of(new ConfigResource(type, resource), List.of(change)))
        .all()
        .get();
  }

  private static String valueAt(long offset) {
    return "%5s".formatted(offset).repeat(20_000);
  }

  private void produce() throws Exception {
    try (var producer =
        new KafkaProducer<>(
            config(node, Map.of("transactional.id", "writer")),
            new StringSerializer(),
            new StringSerializer())) {
      producer.initTransactions();
      for (long transaction = 0; transaction < TRANSACTIONS; transaction++) {
        long first = transaction * (RECORDS_EACH + 1);
        List<Long> offsets = LongStream.range(first, first + RECORDS_EACH).boxed().toList();
        producer.beginTransaction();
        for (long offset : offsets) {
          producer
              .send(new ProducerRecord<>(TOPIC, 0, firstTimestampMs + offset, "", valueAt(offset)))
              .get();
        }
        all.addAll(offsets);
        if (transaction == 1) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
          committed.addAll(offsets);
        }
      }
    }
  }

  private long offset(OffsetSpec spec) throws Exception {
    return admin.listOffsets(Map.of(PARTITION, spec)).partitionResult(PARTITION).get().offset();
  }

  private List<Long> consume(BrokerProcess target, String isolation) throws Exception {
    Map<String, String> more =
        Map.of(
            "isolation.level",
            isolation,
            "auto.offset.reset",
            "earliest",
            "fetch.max.wait.ms",
            "50");
    try (var consumer =
        new KafkaConsumer<>(
            config(target, more), new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(PARTITION));
      return offsetsFrom(() -> consumer.poll(POLL));
    }
  }

  private List<Long> offsetsFrom(Supplier<ConsumerRecords<String, String>> poll) throws Exception {
    List<Long> offsets = new ArrayList<>();
    Await.until(
        "the last record arrives",
        LIMIT_MS,
        () -> {
          for (ConsumerRecord<String, String> record : poll.get()) {
            assertThat(record.value()).isEqualTo(valueAt(record.offset()));
            offsets.add(record.offset());
          }
          return offsets.contains(all.getLast());
        });
    return offsets;
  }

  @Test
  void consumersReadAtBothIsolationLevels() throws Exception {
    assertThat(consume(node, "read_committed")).isEqualTo(committed);
    assertThat(consume(node, "read_uncommitted")).isEqualTo(all);
  }

  @Test
  void aShareConsumerGetsEachCommittedRecordFromAColdCache() throws Exception {
    node.stop();
    node.restart();
    try (var consumer =
        new KafkaShareConsumer<>(
            config(node, Map.of("group.id", "workers")),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.subscribe(List.of(TOPIC));
      assertThat(offsetsFrom(() -> consumer.poll(POLL))).isEqualTo(committed);
    }
  }

  @Test
  void searchesByTimestamp() throws Exception {
    assertThat(offset(OffsetSpec.forTimestamp(0))).isZero();
    assertThat(offset(OffsetSpec.forTimestamp(firstTimestampMs + 17))).isEqualTo(17);
    assertThat(offset(OffsetSpec.forTimestamp(Long.MAX_VALUE))).isEqualTo(-1);
    assertThat(offset(OffsetSpec.maxTimestamp())).isEqualTo(END_OFFSET - 1);
  }

  @ParameterizedTest
  @CsvSource({
    "earliest, 0",
    "earliest-local, 123",
    "latest-tiered, 122",
    "earliest-pending-upload, 123"
  })
  void getOffsetShellShowsTheTiers(String time, long offset) {
    List<String> arguments =
        List.of("--bootstrap-server", node.bootstrapServers(), "--topic", TOPIC, "--time", time);
    assertThat(Tools.run("org.apache.kafka.tools.GetOffsetShell", arguments).output().lines())
        .contains(TOPIC + ":0:" + offset);
  }

  @Test
  @Tag("soak")
  void anEmptyClusterIsRestoredFromTheBucket() throws Exception {
    try (BrokerProcess second = start("second");
        Admin restored = Admin.create(config(second, Map.of()))) {
      List<String> command =
          List.of("restore", "--from-bucket", "--execute", "-b", second.bootstrapServers());
      CommandLine.Result result = CommandLine.runProcess(directory, new byte[0], command);
      assertThat(result.exitCode()).as(result.errors()).isZero();
      assertThat(result.output()).containsPattern("events +0 +0 +123 +\\d{4}-\\d\\d-\\d\\dT");
      assertThat(consume(second, "read_committed")).isEqualTo(committed);
      assertThat(restored.listConsumerGroupOffsets("readers").partitionsToOffsetAndMetadata().get())
          .containsEntry(PARTITION, new OffsetAndMetadata(7));

      CommandLine.Result again = CommandLine.runProcess(directory, new byte[0], command);
      assertThat(again.exitCode()).isEqualTo(1);
      assertThat(again.errors()).contains("already been restored");
    }
  }
}
