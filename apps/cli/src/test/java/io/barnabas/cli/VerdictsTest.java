package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.client.Reports;
import io.barnabas.admin.explain.group.GroupSurvey;
import io.barnabas.admin.explain.topic.TopicRows;
import io.barnabas.admin.groups.GroupHealth;
import io.barnabas.reports.groups.GroupsQuery;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.GroupType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Faults that no client notices. Each changes the verdict until it is repaired. */
@Tag("slow")
class VerdictsTest {
  private static final String EXPLAIN = "explain cluster --json";
  private static final String TOPICS = "/api/v1/topics";

  private final FaultyWorld faults = new FaultyWorld();
  @TempDir private Path directory = Path.of("target");

  private ServedNode start(String name, Map<String, String> settings) throws Exception {
    return ServedNode.start(faults.world(), directory.resolve(name), settings);
  }

  private ServedNode startTiered() throws Exception {
    ServedNode node = start("data", faults.storeIn(directory.resolve("store")));
    node.terminal().output("topics create t" + TieringCommandsTest.TIERED);
    return node;
  }

  private String produce(String topic) throws IOException {
    return "produce %s %s".formatted(topic, Files.writeString(directory.resolve("line"), "a\n"));
  }

  @Test
  @Tag("soak")
  void aStoreThatDeniesListingsGetsNoBackup() throws Exception {
    // Without the list of the bucket's owners, nothing would be uploaded either.
    faults.denyInStore("list", "/_meta/(?!owner-)");
    try (ServedNode node = startTiered()) {
      Terminal terminal = node.terminal();
      TieringCommandsTest.upload(node, directory, "t", 0);

      terminal.await(3, "cluster status", "writes backups", "Access Denied");
      terminal.await(3, EXPLAIN, "A restore from the bucket would lack", "No node has");
      Alerts.assertFiring(node, directory, "BarnabasBackgroundTaskFails", "BarnabasBackupIsOld");

      faults.repair();
      terminal.await(0, EXPLAIN, "The last backup was written");
      assertThat(terminal.output("cluster status --json"))
          .containsPattern("\"backupAgeMs\":\"?\\d");
    }
  }

  @Test
  void missingObjectsAreFoundWithoutARead() throws Exception {
    try (ServedNode node = startTiered()) {
      Terminal terminal = node.terminal();
      TieringCommandsTest.upload(node, directory, "t", 0);
      TieringCommandsTest.upload(node, directory, "t", 1);
      Path object = TieringCommandsTest.files(directory.resolve("store"), ".log").getFirst();
      Path away = Files.move(object, directory.resolve("away"));

      terminal.await(
          3, EXPLAIN, "lacks objects of 1 segment of t-0", object.getFileName().toString());
      terminal.await(3, "explain topic t --json", "lacks objects");
      Alerts.assertFiring(node, directory, "BarnabasObjectStoreFails");

      Files.move(away, object);
      terminal.await(0, EXPLAIN);
    }
  }

  @Test
  void aLostBackupOfIdleOffsetsIsWrittenAgain() throws Exception {
    try (ServedNode node = startTiered()) {
      Terminal terminal = node.terminal();
      terminal.output("topics create plain");
      terminal.output(produce("plain"));
      terminal.output("consume plain --group idle --max 1");
      TieringCommandsTest.upload(node, directory, "t", 0);
      Path store = directory.resolve("store");
      terminal.await("topics list", _ -> !offsetBackups(store).isEmpty());

      // Twice, because the first may meet the backup of a last change.
      for (int i = 0; i < 2; i++) {
        for (Path backup : offsetBackups(store)) {
          Files.deleteIfExists(backup);
        }
        terminal.await("topics list", _ -> !offsetBackups(store).isEmpty());
      }
    }
  }

  private static List<Path> offsetBackups(Path store) {
    return TieringCommandsTest.files(store, "").stream()
        .filter(file -> file.toString().matches(".*/_meta/offsets-0/[0-9a-f-]+"))
        .toList();
  }

  @Test
  void theListOfTopicsShowsFailingUploadsAndTheKindsOfTopics() throws Exception {
    try (ServedNode node = startTiered()) {
      Terminal terminal = node.terminal();
      terminal.output("topics create table --config cleanup.policy=compact");
      faults.denyInStore("put", "\\.log$");
      terminal.output(produce("t"));

      terminal.await(3, EXPLAIN, "TIERING_FAILS", "Access Denied");
      assertThat(terminal.output("topics list"))
          .containsPattern("t +1 +1 +tiering fails\ntable .* ok");
      assertThat(node.get(TOPICS))
          .containsPattern(
              "\"t\",.*\"tiered\":true.*TIERING_FAILS.*\"table\",.*\"compacted\":true");

      faults.repair();
      terminal.await(0, EXPLAIN);
      assertThat(node.get(TOPICS)).doesNotContain("TIERING_FAILS");
    }
  }

  @Test
  void theListOfTopicsTellsRefusedWritesFromLessRedundancy() throws Exception {
    try (SmallCluster cluster = SmallCluster.start(directory)) {
      Terminal terminal = cluster.terminal();
      terminal.output("topics create strict --replicas 2 --config min.insync.replicas=2");
      terminal.output("topics create lax --replicas 2 --config min.insync.replicas=1");

      cluster.stopSecond();

      terminal.await(
          "topics list",
          list -> list.matches("(?s).*lax .* 1 under-replicated\nstrict .* under min isr.*"));
    }
  }

  @Test
  @Tag("soak")
  void theListOfTopicsShowsAMirrorWhoseSourceIsDown() throws Exception {
    Map<String, String> port = Map.of("listeners", "PLAINTEXT://127.0.0.1:" + FreePorts.one());
    try (ServedNode node = start("target", Map.of())) {
      Terminal terminal = node.terminal();
      try (ServedNode source = ServedNode.start(directory.resolve("source"), port)) {
        source.terminal().output(produce("orders"));
        terminal.output("mirror create m --from " + source.address());
        terminal.await(0, "mirror status m --json", "\"caughtUp\":true");
      }

      terminal.await(3, EXPLAIN, "MIRROR_SOURCE_FAILS");
      assertThat(terminal.output("topics list")).contains("mirror source fails");
      assertThat(node.get(TOPICS)).contains("\"mirrored\":true", "MIRROR_SOURCE_FAILS");
      Alerts.assertFiring(node, directory, "BarnabasMirrorFallsBehind");

      try (var _ = ServedNode.start(directory.resolve("source"), port)) {
        terminal.await(0, EXPLAIN);
        assertThat(node.get(TOPICS)).doesNotContain("MIRROR_");
      }
    }
  }

  @Test
  @Tag("soak")
  void aSelectedTopicWithoutACopyIsAProblemAndBlocksThePromotion() throws Exception {
    try (ServedNode source = ServedNode.start(directory.resolve("source"), Map.of());
        ServedNode node = start("target", Map.of())) {
      Terminal terminal = node.terminal();
      source.terminal().output("topics create orders other");
      terminal.output("topics create orders");
      terminal.output("mirror create m --from " + source.address());

      terminal.await(3, "mirror status m --json", "MIRROR_TOPIC_NOT_COPIED", "\"caughtUp\":false");
      terminal.await(3, EXPLAIN, "selects orders, but has no copy");
      assertThat(terminal.errors(1, "mirror promote m --execute")).contains("no copy of orders");
      Alerts.assertFiring(node, directory, "BarnabasMirrorDiffers");

      terminal.output("topics delete orders");
      terminal.await(0, "mirror status m --json", "\"caughtUp\":true");
      terminal.await(0, EXPLAIN);
      terminal.output("mirror promote m --execute");
      terminal.await(0, EXPLAIN);
    }
  }

  @Test
  @Tag("soak")
  void strayFoldersAreShownUntilTheyAreRemoved() throws Exception {
    try (SmallCluster cluster = SmallCluster.start(directory)) {
      Terminal terminal = cluster.terminal();
      terminal.output("topics create t --replicas 2");
      terminal.output(produce("t"));
      cluster.stopSecond();
      // Nothing proves that a copy under another name is unneeded, so the node keeps it.
      Path replica = directory.resolve("node-2/t-0");
      Path copy = Files.createDirectory(replica.resolveSibling("copy-0"));
      for (String file : List.of("partition.metadata", "00000000000000000000.log")) {
        Files.copy(replica.resolve(file), copy.resolve(file));
      }
      cluster.startSecond();

      terminal.await(3, EXPLAIN, "STRAY_FOLDERS", "on node 2 has 1 stray folder");
      assertThat(terminal.output("cluster disks")).contains("on node 2 also has 1 stray folder");
      Alerts.assertFiring(
          cluster.second(), directory, "BarnabasStrayFolders", "BarnabasNoActiveController");

      // The count is kept for the next start.
      cluster.stopSecond();
      cluster.startSecond();
      terminal.await(3, "explain node 2 --json", "STRAY_FOLDERS");

      Files.move(
          TieringCommandsTest.files(directory, "-stray").getFirst(), directory.resolve("away"));
      terminal.await(0, EXPLAIN);
    }
  }

  @Test
  @Tag("soak")
  void aBrokerThatWasFencedThreeTimesFlapsForTenMinutes() throws Exception {
    try (SmallCluster cluster = SmallCluster.start(directory)) {
      Terminal terminal = cluster.terminal();
      for (int i = 0; i < 3; i++) {
        terminal.await(0, EXPLAIN);
        cluster.faults(2).disconnect();
        cluster.controller().awaitMetric("_fencedbrokercount 1");
        cluster.faults(2).repair();
        cluster.controller().awaitMetric("_fencedbrokercount 0");
      }

      terminal.await(3, EXPLAIN, "NODE_FLAPPING", "Node 2 was fenced 3 times");
      terminal.await(3, "explain node 2 --json", "NODE_FLAPPING");
      terminal.await(0, "explain node 1");
      Alerts.assertFiring(cluster.controller(), directory, "BarnabasBrokerFlaps");

      for (int id = 0; id <= 2; id++) {
        cluster.faults(id).setWallClockAhead(Duration.ofMinutes(11));
      }
      terminal.await(0, EXPLAIN);
      Alerts.assertFiring(cluster.controller(), directory);
    }
  }

  @Test
  @Tag("soak")
  void ofABrokerThatOnlyTheClusterReachesTheCommandsCannotTell() throws Exception {
    try (SmallCluster cluster = SmallCluster.start(directory)) {
      Terminal terminal = cluster.terminal();
      terminal.output("topics create both --replicas 2");
      terminal.await(0, EXPLAIN);
      cluster.second().refuseConnections(cluster.faults(2));

      terminal.await(4, EXPLAIN, "CANNOT_TELL", "\"healthy\":false");
      assertThat(terminal.run("explain topic both").exitCode()).isIn(3, 4);
      assertThat(rowOf(cluster.first(), GroupType.SHARE)).isEqualTo(GroupHealth.UNKNOWN);
      assertThat(rowOf(cluster.first(), GroupType.CLASSIC)).isEqualTo(GroupHealth.WELL);
      try (Reports reports = new Reports(connecting(cluster.first().address()))) {
        assertThat(TopicRows.problems(reports).gaps()).contains("Node 2 does not respond.");
      }

      cluster.faults(2).repair();
      terminal.await(0, EXPLAIN);
    }
  }

  /** The row of a group in which its coordinator, the first broker, sees no sign. */
  private static GroupHealth rowOf(ServedNode first, GroupType type) {
    Properties config = connecting(first.address());
    try (Admin admin = Admin.create(config);
        Reports reports = new Reports(config)) {
      return GroupSurvey.ofList(admin, reports)
          .examine(new GroupsQuery(Optional.empty(), Optional.empty()), Set.of("g"))
          .healthOf("g", type, 1, OptionalLong.of(0));
    }
  }

  @Test
  void theListOfTopicsDoesWithoutReportsAndSaysSo() {
    try (Reports reports = new Reports(connecting("127.0.0.1:" + FreePorts.one()))) {
      assertThat(TopicRows.problems(reports).gaps())
          .singleElement()
          .asString()
          .contains("responds");
    }
  }

  private static Properties connecting(String address) {
    Properties config = new Properties();
    config.setProperty("bootstrap.servers", address);
    return config;
  }

  @Test
  void aFullDisk() throws Exception {
    try (ServedNode node = start("data", Map.of())) {
      node.terminal().output(produce("t"));
      faults.replace("Disk.usableBytes", "", () -> 0L);
      node.terminal().await(3, EXPLAIN, "DISK_FULL");
      faults.repair();
      node.terminal().await(0, EXPLAIN);
    }
  }
}
