package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.client.Reports;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.JavaProcess;
import io.barnabas.harness.Operator;
import io.barnabas.harness.released.NamedCluster;
import io.barnabas.harness.released.ReleasedData;
import io.barnabas.harness.released.SampleData;
import io.barnabas.harness.released.SampleMirror;
import io.barnabas.harness.released.SampleQueue;
import io.barnabas.harness.released.SampleTiering;
import io.barnabas.harness.released.SampleTransactions;
import io.barnabas.reports.events.Event;
import io.barnabas.reports.events.EventKind;
import io.barnabas.reports.events.EventsQuery;
import io.barnabas.reports.events.EventsReport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Data directories that a release has written are opened with all that is in them. Those of the
 * first release are left so that it opens them again.
 */
class ReleasedDataTest {
  private static final String FIRST_RELEASE = "3c26858/";
  private static final String LEVEL = "barnabas.version";

  /** Since {@link #LEVEL} 1: nodes of the first release refuse each change of a topic with it. */
  private static final String NEWER_SETTING = "remote.storage.enable";

  private final ClassPaths classPaths = ClassPaths.ofBuild();

  @TempDir Path directory = Path.of("target");

  ReleasedDataTest() throws IOException {}

  private static InputStream open(String name) {
    return Objects.requireNonNull(ReleasedDataTest.class.getResourceAsStream("released/" + name));
  }

  private static List<String> lines(String name) throws IOException {
    try (InputStream in = open(name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  private static void unpack(String name, Path home) throws IOException {
    try (InputStream archive = open(name)) {
      ReleasedData.unpack(archive, home.resolve("data"));
    }
  }

  private List<String> launcher() throws IOException {
    return JavaProcess.command(
        StartCache.options(classPaths.barnabas()),
        classPaths.barnabas(),
        "io.barnabas.cli.Main",
        List.of());
  }

  @Test
  void ofANodeThatIsItsWholeCluster() throws Exception {
    Path home = directory.resolve("alone");
    unpack("3c26858/alone.zip", home);
    try (BrokerProcess node = BrokerProcess.barnabas(launcher(), home, Map.of())) {
      assertThat(SampleData.describe(node.bootstrapServers()))
          .isEqualTo(lines("3c26858/alone.txt"));
      useAsBefore(node.bootstrapServers());
      stopForTheFirstRelease(List.of(node));
      node.restart();
      useAsNew(node.bootstrapServers());
      node.stop();
      node.restart();
      assertThat(SampleData.describe(node.bootstrapServers()))
          .containsAll(lines("3c26858/alone.txt"));
    }
  }

  @Test
  void ofAControllerWithAQuorum() throws Exception {
    unpack("3c26858/quorum.zip", directory.resolve("node-1"));
    try (ClusterProcess cluster = ClusterProcess.barnabas(launcher(), directory, 1, Map.of())) {
      String servers = cluster.bootstrapServers();
      assertThat(SampleData.describe(servers)).isEqualTo(lines("3c26858/quorum.txt"));
      useAsBefore(servers);
      useAsNew(servers);
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs loopback addresses beside 127.0.0.1")
  @Tag("soak")
  void ofThreeNodes() throws Exception {
    for (int id = 1; id <= NamedCluster.NODES; id++) {
      unpack("3c26858/three-nodes-" + id + ".zip", directory.resolve("node-" + id));
    }
    try (ClusterProcess cluster = NamedCluster.start(launcher(), directory, Map.of())) {
      String servers = cluster.bootstrapServers();
      assertThat(SampleData.describe(servers)).isEqualTo(lines("3c26858/three-nodes.txt"));
      useAsBefore(servers);
      stopForTheFirstRelease(cluster.ids().stream().map(cluster::node).toList());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"3c26858/alone-killed", "29b5937/alone-stopped", "29b5937/alone-killed"})
  void ofANodeAfterAStopOrAKill(String name) throws Exception {
    unpack(name + ".zip", directory);
    loseWhatOnlyTheJournalHad(name, directory);
    try (BrokerProcess node = BrokerProcess.barnabas(launcher(), directory, Map.of())) {
      assertHasEverything(name, List.of(node));
    }
  }

  /** The voters have other ports than when the archives were made. */
  @ParameterizedTest
  @ValueSource(strings = {"29b5937/three-nodes", "29b5937/three-nodes-killed"})
  @Tag("soak")
  void ofThreeNodesAfterAStopOrAKill(String name) throws Exception {
    for (int id = 1; id <= 3; id++) {
      unpack(name + "-" + id + ".zip", directory.resolve("node-" + id));
      loseWhatOnlyTheJournalHad(name, directory.resolve("node-" + id));
    }
    try (ClusterProcess cluster = ClusterProcess.barnabas(launcher(), directory, 3, Map.of())) {
      assertHasEverything(name, cluster.ids().stream().map(cluster::node).toList());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"d57331f8", "43623d04"})
  void ofThreeKilledNodesWithATieredTopicAMirrorAndAQueue(String release) throws Exception {
    withATieredTopicAMirrorAndAQueue(release + "/three-nodes-killed", 3);
  }

  @ParameterizedTest
  @CsvSource({
    "d57331f8/alone, 1",
    "d57331f8/alone-killed, 1",
    "d57331f8/three-nodes, 3",
    "43623d04/alone, 1",
    "43623d04/alone-killed, 1",
    "43623d04/three-nodes, 3"
  })
  @Tag("soak")
  void withATieredTopicAMirrorAndAQueue(String name, int size) throws Exception {
    for (int id = 1; id <= size; id++) {
      Path home = directory.resolve("node-" + id);
      unpack(name + (size == 1 ? "" : "-" + id) + ".zip", home);
      loseWhatOnlyTheJournalHad(name, home);
      assertThat(home.resolve("data/tiered-0")).isNotEmptyDirectory();
      assertThat(home.resolve("data/tiered-0/00000000000000000000.log")).doesNotExist();
    }
    unpack(name + "-store.zip", directory.resolve("store"));
    Map<String, String> settings = new HashMap<>(ReleasedData.QUEUE_SETTINGS);
    settings.putAll(SampleTiering.settings(directory.resolve("store/data")));
    if (size == 1) {
      Path home = directory.resolve("node-1");
      try (BrokerProcess node = BrokerProcess.barnabas(launcher(), home, settings)) {
        assertHasEverythingAndGoesOn(name, List.of(node));
      }
    } else {
      try (ClusterProcess cluster =
          ClusterProcess.barnabas(launcher(), directory, size, settings)) {
        assertHasEverythingAndGoesOn(name, cluster.ids().stream().map(cluster::node).toList());
      }
    }
  }

  private void assertHasEverythingAndGoesOn(String name, List<BrokerProcess> nodes)
      throws Exception {
    String servers = nodes.getFirst().bootstrapServers();
    assertHasRecords(name, servers);
    SampleTiering.uploadMore(servers);

    Operator operator = new Operator(launcher(), servers, directory);
    operator.run("groups", "redrive", SampleQueue.GROUP, "--execute");
    assertThat(SampleQueue.work(servers, 5))
        .containsExactly(
            "2 released, delivery 2", "4 waiting, delivery 1", "5 rejected, delivery 1");

    Path home = directory.resolve("source");
    unpack(name + "-source.zip", home);
    try (BrokerProcess source = BrokerProcess.barnabas(launcher(), home, Map.of())) {
      assertThat(SampleMirror.copyMore(operator, source.bootstrapServers()))
          .containsExactly(
              "mirrored-0 0 a value 0",
              "mirrored-0 1 b value 1",
              "mirrored-0 2 c value 2",
              "mirrored-0 3 new value 0");
      assertFoundNoDamage(nodes);
      assertFoundNoDamage(List.of(source));
    }
  }

  @Test
  void theHistoryBeginsAtLevelTwoAndSurvivesAKill() throws Exception {
    unpack("29b5937/alone-stopped.zip", directory);
    try (BrokerProcess node = BrokerProcess.barnabas(launcher(), directory, Map.of())) {
      assertThat(history(node).unavailable()).get().asString().contains(LEVEL + "=2");
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
        FeatureUpdate raised = new FeatureUpdate((short) 2, FeatureUpdate.UpgradeType.UPGRADE);
        admin.updateFeatures(Map.of(LEVEL, raised), new UpdateFeaturesOptions()).all().get();
        admin.createTopics(List.of(new NewTopic("upgraded", 1, (short) 1))).all().get();
      }
      assertThat(node.output()).as("logged at level 1").contains("Broker 1 is registered, because");
      Event created = history(node).events().getFirst();
      assertThat(created.topic()).hasValue("upgraded");
      node.kill();
      node.restart();
      assertThat(history(node).events())
          .startsWith(created)
          .extracting(Event::kind)
          .contains(EventKind.CONTROLLER_CHANGED, EventKind.BROKER_REGISTERED);
      assertThat(SampleData.describe(node.bootstrapServers()))
          .containsAll(lines("29b5937/alone-stopped.txt"));
    }
  }

  private static EventsReport history(BrokerProcess node) {
    Properties config = new Properties();
    config.put("bootstrap.servers", node.bootstrapServers());
    try (Reports reports = new Reports(config)) {
      return reports.askAny(EventsQuery.latest(100)).firstOrThrow();
    }
  }

  /** The page cache survives a kill. Without this step no record would depend on the replay. */
  private static void loseWhatOnlyTheJournalHad(String name, Path home) throws IOException {
    if (!name.startsWith(FIRST_RELEASE) && name.endsWith("-killed")) {
      Path segment = home.resolve("data/" + SampleData.LAST + "-0/00000000000000000000.log");
      assertThat(segment).isNotEmptyFile();
      Files.write(segment, new byte[0]);
    }
  }

  private static void assertHasEverything(String name, List<BrokerProcess> nodes) throws Exception {
    assertHasRecords(name, nodes.getFirst().bootstrapServers());
    assertFoundNoDamage(nodes);
  }

  private static void assertHasRecords(String name, String servers) throws Exception {
    assertThat(SampleData.describe(servers)).isEqualTo(lines(name + ".txt"));
    if (!name.startsWith(FIRST_RELEASE)) {
      SampleTransactions.abortOpen(servers);
      assertThat(SampleTransactions.read(servers, IsolationLevel.READ_UNCOMMITTED))
          .containsExactly("committed first", "aborted", "open", "committed last");
      assertThat(SampleTransactions.read(servers, IsolationLevel.READ_COMMITTED))
          .containsExactly("committed first", "committed last");
      assertThat(SampleTransactions.committedByGroup(servers)).isEqualTo("committed last");
    }
  }

  /** Ends the nodes. */
  private static void assertFoundNoDamage(List<BrokerProcess> nodes) throws Exception {
    for (BrokerProcess node : nodes) {
      assertThat(node.output()).doesNotContain("is damaged", "is corrupt");
      // Quicker than a stop.
      node.kill();
    }
  }

  /** The first release refuses another version, and would not find the records of a journal. */
  private static void stopForTheFirstRelease(List<BrokerProcess> nodes)
      throws IOException, InterruptedException, ExecutionException {
    SampleData.writeUntil(
        nodes.getFirst().bootstrapServers(),
        nodes.size(),
        () -> nodes.stream().noneMatch(node -> ReleasedData.journal(node).isEmpty()));
    for (BrokerProcess node : nodes) {
      assertThat(identity(node)).contains("version=2");
    }
    for (BrokerProcess node : nodes) {
      node.stop();
      assertThat(identity(node)).contains("version=1");
      assertThat(ReleasedData.journal(node)).isEmpty();
    }
  }

  private static List<String> identity(BrokerProcess node) throws IOException {
    return Files.readAllLines(node.dataDirectory().resolve("meta.properties"));
  }

  /** Until the level is raised, the first release has to read all that is written. */
  private static void useAsBefore(String servers) throws InterruptedException, ExecutionException {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      assertThat(admin.describeFeatures().featureMetadata().get().finalizedFeatures())
          .doesNotContainKey(LEVEL);
      assertThat(createWithNewerSetting(admin, "before")).isFalse();
    }
  }

  private static void useAsNew(String servers) throws InterruptedException, ExecutionException {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      FeatureUpdate raised = new FeatureUpdate((short) 1, FeatureUpdate.UpgradeType.UPGRADE);
      admin.updateFeatures(Map.of(LEVEL, raised), new UpdateFeaturesOptions()).all().get();
      assertThat(createWithNewerSetting(admin, "after")).isTrue();
    }
  }

  /** Returns whether the topic keeps the setting. */
  private static boolean createWithNewerSetting(Admin admin, String topic)
      throws InterruptedException, ExecutionException {
    NewTopic wanted = new NewTopic(topic, 1, (short) 1).configs(Map.of(NEWER_SETTING, "false"));
    admin.createTopics(List.of(wanted)).all().get();
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return admin.describeConfigs(List.of(resource)).all().get().values().stream()
        .flatMap(config -> config.entries().stream())
        .filter(entry -> entry.name().equals(NEWER_SETTING))
        .anyMatch(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG);
  }
}
