package io.barnabas.cli;

import static io.barnabas.api.SharedDeclarations.PLUGINS;
import static io.barnabas.balancer.control.BalancerDeclarations.BALANCER;
import static io.barnabas.coordinator.CoordinatorDeclarations.COORDINATOR_TIMERS;
import static io.barnabas.log.settings.LogDeclarations.CHECKPOINTS;
import static io.barnabas.log.settings.LogDeclarations.COMPACTION;
import static io.barnabas.log.settings.LogDeclarations.CONSISTENCY_CHECKS;
import static io.barnabas.log.settings.LogDeclarations.JOURNAL_FILES;
import static io.barnabas.log.settings.LogDeclarations.REPLICA_DELETIONS;
import static io.barnabas.log.settings.LogDeclarations.RETENTION;
import static io.barnabas.net.NetworkDeclarations.ACCEPTING;
import static io.barnabas.net.NetworkDeclarations.KERBEROS_TICKETS;
import static io.barnabas.net.NetworkDeclarations.TOKEN_KEYS;
import static io.barnabas.quorum.QuorumDeclarations.METADATA_SNAPSHOTS;
import static io.barnabas.server.tasks.ServerDeclarations.METADATA_NOTES;
import static io.barnabas.tiering.s3.TieringDeclarations.BACKUPS;
import static io.barnabas.tiering.s3.TieringDeclarations.REMOTE_DELETIONS;
import static io.barnabas.tiering.s3.TieringDeclarations.SWEEP;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.console.ConsoleSettings;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.SingleNodeOptions;
import io.barnabas.quorum.SingleNodeQuorum;
import io.barnabas.server.Node;
import io.barnabas.server.NodeCatalog;
import io.barnabas.server.QuorumFactory;
import io.barnabas.world.simulated.fixtures.FreePorts;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.TaskStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJwkGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each background task fails through what it uses, and {@code explain cluster} says so until the
 * repair. Tasks that take long to fail are in the simulated {@code FailingTasksTest}.
 */
@Tag("soak")
class TaskFaultsTest {
  private static final Map<BackgroundTask, String> NOT_PROVOKED =
      Map.of(
          COORDINATOR_TIMERS,
          "Only a defect makes it fail.",
          CONSISTENCY_CHECKS,
          "Only a defect makes it fail. ReplicaMutationsTest plants some.",
          KERBEROS_TICKETS,
          "It needs a KDC, which KerberosClusterTest stops.");

  private static final String EXPLAIN = "explain cluster --json";
  private static final String NO_FILES = "Too many open files";
  private static final String DENIED = "Access Denied";
  private static final String COMPACTED =
      "topics create t --config cleanup.policy=compact --config segment.ms=1"
          + " --config min.cleanable.dirty.ratio=0";

  private final FaultyWorld faults = new FaultyWorld();
  @TempDir private Path directory = Path.of("target");

  private ServedNode start(Map<String, String> settings) throws Exception {
    return ServedNode.start(faults.world(), directory.resolve("data"), settings);
  }

  private ServedNode startTiered() throws Exception {
    ServedNode node = start(faults.storeIn(directory.resolve("store")));
    node.terminal().output("topics create t" + TieringCommandsTest.TIERED);
    TieringCommandsTest.upload(node, directory, "t", 0);
    return node;
  }

  private void produce(ServedNode node) throws IOException {
    Path line = Files.writeString(directory.resolve("line"), "{\"key\":\"k\",\"value\":\"v\"}\n");
    node.terminal().output("produce t --format json " + line);
  }

  private List<Path> files(String folder, String ending) {
    return TieringCommandsTest.files(directory.resolve(folder), ending);
  }

  private static void fails(BackgroundTask task, Terminal terminal, String reason) {
    terminal.await(3, EXPLAIN, task.duty() + " fails.", reason, task.remedy());
  }

  private void recovers(ServedNode node) {
    faults.repair();
    node.terminal().await(0, EXPLAIN);
  }

  @Test
  void eachTaskIsProvoked() throws IOException {
    Path simulated =
        Path.of("../../testing/clusters/src/test/java/io/barnabas/clusters/diagnostics");
    String tests =
        Files.readString(Path.of("src/test/java/io/barnabas/cli/TaskFaultsTest.java"))
            + Files.readString(simulated.resolve("FailingTasksTest.java"))
            + Files.readString(simulated.resolve("FailingTieringTasksTest.java"));
    assertThat(NodeCatalog.TASKS)
        .filteredOn(task -> !Pattern.compile("fails\\(\\s*" + task + ",").matcher(tests).find())
        .containsExactlyInAnyOrderElementsOf(NOT_PROVOKED.keySet());
  }

  @Test
  void aFailingTaskReachesEveryViewAlsoFromADedicatedController() throws Exception {
    try (SmallCluster cluster = SmallCluster.start(directory)) {
      Terminal terminal = cluster.terminal();
      for (int id : List.of(0, 2)) {
        terminal.await(0, EXPLAIN);
        TaskStatus status = cluster.faults(id).world().tasks().of(BALANCER);
        status.recordAttemptStart("a \u001b[2J subject", 0);
        String what = "On node %s, the task that %s fails.".formatted(id, BALANCER.duty());

        terminal.await(3, EXPLAIN, what, "An attempt does not end.");
        terminal.await(3, "explain node %s --json".formatted(id), what);
        terminal.await(0, "explain node 1");
        terminal.await(3, "cluster status", what, BALANCER.remedy());
        assertThat(terminal.output("cluster tasks"))
            .containsPattern(id + " +BALANCER +failing")
            .doesNotContain("\u001b");
        assertThat((id == 0 ? cluster.controller() : cluster.second()).get("/metrics"))
            .contains("barnabas_task_failing{task=\"BALANCER\"} 1");

        status.succeeded("a \u001b[2J subject");
      }
      terminal.await(0, EXPLAIN);
    }
  }

  @Test
  void retentionCannotWriteTheNewStart() throws Exception {
    try (ServedNode node = start(Map.of("log.retention.check.interval.ms", "50"))) {
      node.terminal().output("topics create t --config file.delete.delay.ms=0");
      produce(node);
      Path segment = files("data/t-0", ".log").getFirst();
      faults.lackFiles("openForAppend", "log-start-offset-checkpoint");
      node.terminal().output("topics config set t retention.ms=1");
      fails(RETENTION, node.terminal(), NO_FILES);
      assertThat(segment).exists();
      recovers(node);
      assertThat(segment).doesNotExist();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "replica.high.watermark.checkpoint.interval.ms, replication-offset-checkpoint",
    "log.flush.offset.checkpoint.interval.ms, recovery-point-offset-checkpoint"
  })
  void aCheckpointCannotBeWritten(String interval, String file) throws Exception {
    try (ServedNode node = start(Map.of(interval, "50"))) {
      node.terminal().output("topics create t --config segment.ms=1");
      produce(node);
      faults.lackFiles("openForAppend", file);
      produce(node);
      fails(CHECKPOINTS, node.terminal(), file);
      recovers(node);
    }
  }

  @Test
  void theIndexesOfAFullSegmentCannotBeWritten() throws Exception {
    try (ServedNode node = start(Map.of("log.flush.offset.checkpoint.interval.ms", "50"))) {
      node.terminal().output("topics create t --config segment.ms=1");
      produce(node);
      faults.lackFiles("openForAppend", "t-0/.*(index|snapshot)");
      produce(node);
      fails(CHECKPOINTS, node.terminal(), NO_FILES);
      recovers(node);
    }
  }

  @Test
  void compactionCannotWriteASegment() throws Exception {
    try (ServedNode node = start(Map.of("log.cleaner.backoff.ms", "50"))) {
      faults.lackFiles("openForAppend", "\\.cleaned");
      node.terminal().output(COMPACTED);
      for (int i = 0; i < 3; i++) {
        produce(node);
      }
      fails(COMPACTION, node.terminal(), NO_FILES);
      recovers(node);
    }
  }

  @Test
  void compactionCannotOpenASegment() throws Exception {
    try (ServedNode node = start(Map.of("log.cleaner.enable", "false"))) {
      node.terminal().output(COMPACTED + " --config min.compaction.lag.ms=3600000");
      for (int i = 0; i < 4; i++) {
        produce(node);
      }
    }
    try (ServedNode node = start(Map.of("log.cleaner.backoff.ms", "50"))) {
      faults.lackFiles("openFor.*", "t-0/0+1\\.log");
      node.terminal().output("topics config set t min.compaction.lag.ms=0");
      fails(COMPACTION, node.terminal(), NO_FILES);
      recovers(node);
    }
  }

  @ParameterizedTest
  @CsvSource({"rename, t-0$", "list, -delete$"})
  void aDeletedReplicaCannotBeRemoved(String call, String path) throws Exception {
    try (ServedNode node = start(Map.of())) {
      node.terminal().output("topics create t --config file.delete.delay.ms=0");
      produce(node);
      faults.lackFiles(call, path);
      node.terminal().output("topics delete t");
      fails(REPLICA_DELETIONS, node.terminal(), NO_FILES);
      recovers(node);
      node.terminal()
          .await(
              "topics list",
              _ -> files("data", ".log").stream().noneMatch(it -> it.toString().contains("/t-0")));
    }
  }

  @Test
  void theJournalGetsNoFile() throws Exception {
    try (ServedNode node = start(Map.of())) {
      faults.lackFiles("openWriteThrough", "journal");
      produce(node);
      fails(JOURNAL_FILES, node.terminal(), NO_FILES);
      recovers(node);
    }
  }

  @Test
  void theNoteOfTheMetadataCannotBeWritten() throws Exception {
    try (ServedNode node = start(Map.of())) {
      faults.lackFiles("openForAppend", "seen-metadata");
      node.terminal().output("topics create t");
      fails(METADATA_NOTES, node.terminal(), NO_FILES);
      recovers(node);
    }
  }

  @Test
  void noSnapshotOfTheMetadataCanBeWritten() throws Exception {
    QuorumFactory eager =
        (world, settings, identity) ->
            new QuorumFactory.Opened(
                SingleNodeQuorum.open(
                    world,
                    new QuorumMember(settings.nodeId(), new UUID(1, 1), "127.0.0.1", 1),
                    directory.resolve("quorum"),
                    new SingleNodeOptions(1, 1 << 20, 16)),
                identity.clusterId().orElseThrow());
    Map<String, String> given =
        Map.of("listeners", "PLAINTEXT://127.0.0.1:0", "log.dirs", directory + "/data");
    try (Node node = Node.start(faults.world(), ConsoleSettings.CATALOG.parse(given), eager)) {
      assertThat(node.awaitReady()).isTrue();
      Terminal terminal = new Terminal("-b 127.0.0.1:" + node.addresses().getFirst().getPort());
      faults.lackFiles("openForAppend", "quorum/.*snapshot");
      terminal.output("topics create t --partitions 100");
      fails(METADATA_SNAPSHOTS, terminal, NO_FILES);
      faults.repair();
      terminal.await(0, EXPLAIN);
    }
  }

  @Test
  void theStoreTakesNoBackup() throws Exception {
    try (ServedNode node = startTiered()) {
      faults.denyInStore("put", "/_meta/");
      node.terminal().output("topics create later");
      fails(BACKUPS, node.terminal(), DENIED);
      recovers(node);
    }
  }

  @Test
  void theStoreCannotBeListed() throws Exception {
    try (ServedNode node = startTiered()) {
      faults.denyInStore("list", "^[^/]+/$");
      fails(SWEEP, node.terminal(), DENIED);
      recovers(node);
    }
  }

  @Test
  void theStoreDeletesNoSegment() throws Exception {
    try (ServedNode node = startTiered()) {
      faults.denyInStore("delete", "^(?!.*/_meta/)");
      node.terminal().output("topics config set t retention.ms=1");
      fails(REMOTE_DELETIONS, node.terminal(), "remote segments: " + DENIED);
      recovers(node);
      node.terminal().await("topics list", _ -> files("store", ".log").isEmpty());
    }
  }

  @Test
  void theStoreDeletesNoOldBackup() throws Exception {
    try (ServedNode node = startTiered()) {
      faults.denyInStore("delete", "/_meta/");
      for (int offset = 1; offset <= 4; offset++) {
        TieringCommandsTest.upload(node, directory, "t", offset);
      }
      fails(REMOTE_DELETIONS, node.terminal(), "old backups: " + DENIED);
      recovers(node);
    }
  }

  @Test
  void aListenerAcceptsNoConnection() throws Exception {
    try (ServedNode node = start(twoListeners("PLAINTEXT"))) {
      node.refuseConnections(faults);
      Terminal other = new Terminal("-b 127.0.0.1:" + node.node().addresses().getLast().getPort());
      fails(ACCEPTING, other, NO_FILES);
      recovers(node);
    }
  }

  @Test
  void theKeysOfTokensAreBroken() throws Exception {
    String keys = new JsonWebKeySet(RsaJwkGenerator.generateJwk(2_048)).toJson();
    Path file = Files.writeString(directory.resolve("keys"), keys);
    Map<String, String> settings = new HashMap<>(twoListeners("SASL_PLAINTEXT"));
    settings.put("sasl.enabled.mechanisms", "OAUTHBEARER");
    settings.put("sasl.oauthbearer.jwks.endpoint.url", file.toUri().toString());
    settings.put("sasl.oauthbearer.jwks.endpoint.refresh.ms", "1000");
    settings.put("sasl.oauthbearer.expected.issuer", "issuer");
    settings.put("sasl.oauthbearer.expected.audience", "log");
    try (ServedNode node = start(settings)) {
      Files.writeString(file, "no keys");
      fails(TOKEN_KEYS, node.terminal(), file.toString());
      Files.writeString(file, keys);
      recovers(node);
    }
  }

  /** A policy whose server is gone. */
  public static final class BrokenPolicy implements CreateTopicPolicy {
    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void validate(RequestMetadata topic) {
      throw new IllegalStateException("no catalog");
    }

    @Override
    public void close() {}
  }

  @Test
  void aPluginThrows() throws Exception {
    try (ServedNode node =
        start(Map.of("create.topic.policy.class.name", BrokenPolicy.class.getName()))) {
      assertThat(node.terminal().run("topics create t").errors())
          .contains("has failed, so nothing was changed");
      fails(PLUGINS, node.terminal(), "threw java.lang.IllegalStateException: no catalog");
    }
  }

  private static Map<String, String> twoListeners(String secondProtocol) {
    List<Integer> ports = FreePorts.several(2);
    return Map.of(
        "listeners",
        "PLAINTEXT://127.0.0.1:%s,OTHER://127.0.0.1:%s"
            .formatted(ports.getFirst(), ports.getLast()),
        "listener.security.protocol.map",
        "PLAINTEXT:PLAINTEXT,OTHER:" + secondProtocol);
  }
}
