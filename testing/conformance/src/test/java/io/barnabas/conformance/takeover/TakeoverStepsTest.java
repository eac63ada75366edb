package io.barnabas.conformance.takeover;

import static io.barnabas.conformance.takeover.Interruptions.UNDO;
import static io.barnabas.conformance.takeover.Interruptions.hasNoRenameHalfDone;
import static io.barnabas.conformance.takeover.Interruptions.withoutNetwork;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.barnabas.conformance.RecordingPlugins;
import io.barnabas.control.identity.TakeoverStage;
import io.barnabas.harness.Configs;
import io.barnabas.harness.KafkaRelease;
import io.barnabas.harness.TakeoverCluster;
import io.barnabas.harness.Until;
import io.barnabas.server.Node;
import io.barnabas.settings.SettingsException;
import io.barnabas.takeover.KeptFiles;
import io.barnabas.takeover.Outcome;
import io.barnabas.takeover.Takeover;
import io.barnabas.takeover.partition.BatchFile;
import io.barnabas.takeover.plan.Plan;
import io.barnabas.takeover.source.KafkaMetadata;
import io.barnabas.takeover.source.KraftLog;
import io.barnabas.world.Disk;
import io.barnabas.world.real.RealWorld;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.AccessControlEntryRecord;
import org.apache.kafka.common.metadata.BeginTransactionRecord;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.metadata.ZkMigrationStateRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Interruptions and refusals, on copies of what one broker with two disks has left in the middle of
 * a move between them.
 */
@Tag("soak")
class TakeoverStepsTest {
  private static final String TOPIC = "orders";
  private static final Map<String, String> SETTINGS = new HashMap<>();
  private static final SimulatedCopy.Step<Outcome> TAKE_OVER =
      (world, node) -> new Takeover(world, node).planAndApplySingleNode(SimulatedCopy.OWN_METADATA);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path directory;

  private final SimulatedCopy copy = new SimulatedCopy(SETTINGS);
  private final Path data = directory.resolve("node-1/data");
  private final Path metadataLog = data.resolve(KraftLog.FOLDER);

  TakeoverStepsTest() throws Exception {}

  @BeforeAll
  static void runKafka() throws Exception {
    Map<String, String> settings =
        Map.of(
            "log.dirs", "{home}/data,{home}/data2",
            "replica.fetch.max.bytes", "1",
            "metadata.log.segment.ms", "1000",
            "metadata.log.max.record.bytes.between.snapshots", "1000");
    try (TakeoverCluster cluster =
            Applications.startKafka(KafkaRelease.KRAFT_4_4, 1, directory, settings);
        Applications applications = new Applications(cluster, KafkaRelease.KRAFT_4_4)) {
      for (String topic : List.of(TOPIC, "other")) {
        applications.createTopic(topic, Map.of("segment.ms", "1"));
        for (int i = 0; i < 4; i++) {
          applications.write(topic, "x".repeat(200) + i);
        }
      }
      // A fast machine is here before the log has rolled. Kafka's no-op records keep it growing.
      Disk disk = RealWorld.create().disk();
      Path log = cluster.data(1).resolve(KraftLog.FOLDER);
      Until.holds("a snapshot covers a segment", () -> !coveredBySnapshot(disk, log).isEmpty());
      Configs.set(
          applications.admin(),
          ConfigResource.Type.BROKER,
          "1",
          Map.of("replica.alter.log.dirs.io.max.bytes.per.second", "1"));
      Path target =
          cluster
              .home(1)
              .resolve(Files.exists(cluster.data(1).resolve(TOPIC + "-0")) ? "data2" : "data");
      applications
          .admin()
          .alterReplicaLogDirs(Map.of(new TopicPartitionReplica(TOPIC, 0, 1), target.toString()))
          .all()
          .get();
      cluster.stopInTurn();
      SETTINGS.putAll(SimulatedCopy.settingsIn(cluster.settings(1)));
    }
  }

  @Test
  void aMoveBetweenDisksIsCancelled() throws Exception {
    Outcome outcome = copy.call(TAKE_OVER);
    assertThat(outcome.obstacles()).isEmpty();
    assertThat(outcome.notes()).contains("The move of orders-0 to another disk is cancelled.");
    assertThat(outcome.node().orElseThrow().replicas()).isEqualTo(2);
  }

  @ParameterizedTest
  @EnumSource(names = {"KEEP_ALL", "LOSE_UNFLUSHED"})
  void afterACrashAtAnyPointApplyGoesOnAndUndoGoesBack(CrashMode mode) throws Exception {
    Interruptions.assertApplyGoesOnAndUndoGoesBack(SETTINGS, plan(copy), mode, 1);
  }

  @ParameterizedTest
  @EnumSource(names = {"KEEP_ALL", "LOSE_UNFLUSHED"})
  void anUndoThatCrashesAtAnyPointIsRepeated(CrashMode mode) throws Exception {
    Map<Path, ByteBuffer> kafkas = copy.files();
    int operation = 0;
    for (; ; operation++) {
      SimulatedCopy node = new SimulatedCopy(SETTINGS);
      node.call(TAKE_OVER);
      if (!node.crashes(operation, mode, UNDO)) {
        break;
      }
      if (hasNoRenameHalfDone(node)) {
        if (TakeoverStage.of(node.disk, data).isHalfDone()) {
          assertThat(node.call(TAKE_OVER).obstacles())
              .singleElement()
              .asString()
              .contains("An undo was interrupted");
        }
        node.call(UNDO);
        assertThat(node.files()).as("after operation " + operation).isEqualTo(kafkas);
      }
    }
    assertThat(operation).isGreaterThan(50);
  }

  @Test
  void finishWaitsForTheFirstStartAndThenEndsTheWayBack() throws Exception {
    SimulatedCopy.Step<KeptFiles.Finish> finish =
        (world, node) -> new KeptFiles(world.disk(), node).finish(true);
    copy.call(TAKE_OVER);
    assertThatThrownBy(() -> copy.call(finish)).hasStackTraceContaining("has not run since");
    copy.call((world, file) -> {
      try (var node = Node.start(world, withoutNetwork(file))) {
        assertThat(node.awaitReady()).isTrue();
        assertThat(new KeptFiles(world.disk(), file).finish(false).directories()).hasSize(2);
        assertThat(finish.on(world, file).directories()).hasSize(2);
        assertThat(node.offlinePartitions()).isEmpty();
        return node.clusterId();
      }
    });
    assertThat(copy.files().keySet())
        .noneMatch(
            path -> path.toString().contains("/.kafka/") || path.toString().contains("-finished"));
    assertThat(copy.call(finish).directories()).isEmpty();
    assertThat(copy.call(UNDO)).matches(undo -> !undo.isDone() && !undo.hasKafkaFiles());
  }

  @Test
  void aSnapshotStandsForTheSegmentsBeforeItAndAnOpenTransactionIsDropped() throws Exception {
    Plan whole = plan(copy);
    Collection<Path> covered = coveredBySnapshot(copy.disk, metadataLog);
    assertThat(covered).isNotEmpty();
    for (Path segment : covered) {
      copy.disk.delete(segment);
    }
    append(new BeginTransactionRecord(), 0);
    append(new TopicRecord().setName("half-created").setTopicId(Uuid.randomUuid()), 0);
    assertThat(plan(copy).image().topics()).isEqualTo(whole.image().topics());
  }

  private static Collection<Path> coveredBySnapshot(Disk disk, Path log) throws IOException {
    OptionalLong snapshotEnd =
        disk.list(log).stream()
            .map(Path::toString)
            .filter(name -> name.endsWith(".checkpoint"))
            .mapToLong(name -> Long.parseLong(name, 0, 20, 10))
            .max();
    if (snapshotEnd.isEmpty()) {
      return List.of();
    }
    NavigableMap<Long, Path> segments = BatchFile.segmentsIn(disk, log);
    return segments.headMap(segments.floorKey(snapshotEnd.getAsLong()), false).values();
  }

  static Stream<Arguments> records() {
    return Stream.of(
        arguments(
            new TopicRecord().setName("t").setTopicId(Uuid.ONE_UUID), 9, "unknown type or version"),
        arguments(
            new FeatureLevelRecord().setName("metadata.version").setFeatureLevel((short) 99),
            0,
            "newer than Kafka 4.4"),
        arguments(
            new ZkMigrationStateRecord().setZkMigrationState((byte) 1),
            0,
            "migration from ZooKeeper to KRaft is half done"),
        arguments(
            setting(ConfigResource.Type.TOPIC, TOPIC, "remote.storage.enable"), 0, "is tiered"),
        arguments(
            setting(ConfigResource.Type.TOPIC, TOPIC, "vendor.tier.enable"),
            0,
            "Unknown topic config name"),
        arguments(
            setting(ConfigResource.Type.BROKER, "1", "listener.name.a.ssl.key.password"),
            0,
            "Put them into the brokers' files"),
        arguments(
            new AccessControlEntryRecord()
                .setId(Uuid.ONE_UUID)
                .setResourceType(ResourceType.TOPIC.code())
                .setResourceName(TOPIC)
                .setPatternType(PatternType.LITERAL.code())
                .setPrincipal("User:a")
                .setHost("*")
                .setOperation((byte) 99)
                .setPermissionType(AclPermissionType.DENY.code()),
            0,
            "cannot be imported"));
  }

  private static ConfigRecord setting(ConfigResource.Type type, String resource, String name) {
    return new ConfigRecord()
        .setResourceType(type.id())
        .setResourceName(resource)
        .setName(name)
        .setValue("true");
  }

  @ParameterizedTest
  @MethodSource("records")
  void metadataThatCannotBeCarriedOverIsRefused(ApiMessage record, int version, String reason)
      throws Exception {
    append(record, version);
    assertRefused(TAKE_OVER, reason);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          sasl.enabled.mechanisms  | GSSAPI                            | no keytab
          authorizer.class.name    | org.example.Authorizer            | is in none of the
          node.id                  | 2                                 | Set node.id=1
          controller.quorum.voters | 1@127.0.0.1:9093,2@127.0.0.1:9094 | a majority
          """)
  void settingsThatDoNotFitAreRefused(String name, String value, String reason) throws Exception {
    copy.set(name, value);
    assertRefused(TAKE_OVER, reason);
  }

  @Test
  void aPluginWhoseClassIsThereIsNoObstacle() throws Exception {
    copy.set("create.topic.policy.class.name", RecordingPlugins.Policy.class.getName());
    copy.set("example.policy.file", "questions");
    assertThat(copy.call(TAKE_OVER).obstacles()).isEmpty();
  }

  @Test
  void aPlanFromBeforeKafkasLastRunIsRefused() throws Exception {
    Plan early = plan(copy);
    append(new TopicRecord().setName("later").setTopicId(Uuid.randomUuid()), 0);
    assertRefused((world, node) -> new Takeover(world, node).apply(early), "newer than the plan");
  }

  @Test
  void missingFilesAreRefused() throws Exception {
    Path folder =
        copy.disk.exists(data.resolve(TOPIC + "-0"))
            ? data.resolve(TOPIC + "-0")
            : data.resolveSibling("data2/" + TOPIC + "-0");
    copy.disk.delete(BatchFile.segmentsIn(copy.disk, folder).lastEntry().getValue());
    assertRefused(TAKE_OVER, "is corrupt from offset");
    Disk.deleteWithFiles(copy.disk, folder);
    assertRefused(TAKE_OVER, "its original is gone");
    assertRefused(TAKE_OVER, "has no folder of its replica orders-0");
    copy.disk.delete(data.resolveSibling("data2/meta.properties"));
    assertRefused(TAKE_OVER, "no meta.properties of Kafka");
  }

  @Test
  void anUndoWithoutOneOfTheDisksIsRefused() throws Exception {
    copy.call(TAKE_OVER);
    copy.disk.rename(data.resolveSibling("data2"), data.resolveSibling("unmounted"));

    assertThatThrownBy(() -> copy.call(UNDO)).hasStackTraceContaining("Mount its disk");
    assertThat(TakeoverStage.of(copy.disk, data)).isEqualTo(TakeoverStage.TAKEN_OVER);
  }

  @Test
  void aDiskWithoutSpaceIsRefused() throws Exception {
    copy.disk.resize(64 << 20);
    assertRefused(TAKE_OVER, "of free disk space");
  }

  /** The simulated disk has no hard links. */
  @Test
  void aDiskWithoutSpaceForTheCopiesIsRefused() throws Exception {
    Path folder =
        copy.disk.exists(data.resolve("other-0"))
            ? data.resolve("other-0")
            : data.resolveSibling("data2/other-0");
    var large = new SimpleRecord(new byte[4 << 20]);
    copy.append(
        BatchFile.segmentsIn(copy.disk, folder).lastEntry().getValue(),
        MemoryRecords.withRecords(4, Compression.NONE, 0, large).buffer());
    copy.disk.resize(SimulatedCopy.DISK_BYTES - copy.disk.usableBytes(data) + (130 << 20));
    assertRefused(TAKE_OVER, "needs 133 MiB of free disk space: without hard links");
  }

  private void assertRefused(SimulatedCopy.Step<Outcome> step, String reason) throws Exception {
    Map<Path, ByteBuffer> before = copy.files();
    assertThat(copy.call(step).obstacles()).anyMatch(obstacle -> obstacle.contains(reason));
    assertThat(copy.files()).isEqualTo(before);
  }

  private static Plan plan(SimulatedCopy node) throws SettingsException {
    Takeover.Planned planned =
        node.call((world, file) -> new Takeover(world, file).plan(SimulatedCopy.OWN_METADATA));
    assertThat(planned.outcome().obstacles()).isEmpty();
    return planned.plan().orElseThrow();
  }

  /** Adds a record to the metadata log, as a controller would. */
  private void append(ApiMessage message, int version) throws IOException {
    var record = new ApiMessageAndVersion(message, (short) version);
    var cache = new ObjectSerializationCache();
    ByteBuffer value = ByteBuffer.allocate(MetadataRecordSerde.INSTANCE.recordSize(record, cache));
    MetadataRecordSerde.INSTANCE.write(record, cache, new ByteBufferAccessor(value));
    KafkaMetadata.Position end = new KraftLog(copy.disk, metadataLog).end();
    copy.append(
        BatchFile.segmentsIn(copy.disk, metadataLog).lastEntry().getValue(),
        MemoryRecords.withRecords(
                end.offset(), Compression.NONE, end.epoch(), new SimpleRecord(value.array()))
            .buffer());
  }
}
