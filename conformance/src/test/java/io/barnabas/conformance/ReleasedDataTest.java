package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.conformance.load.NamedCluster;
import io.barnabas.conformance.load.ReleasedData;
import io.barnabas.conformance.load.SampleData;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Data directories that the first release has written are opened with all that is in them, and left
 * so that it opens them again.
 */
class ReleasedDataTest {
  private static final String LEVEL = "barnabas.version";

  /** Since {@link #LEVEL} 1: nodes of the first release refuse each change of a topic with it. */
  private static final String NEWER_SETTING = "remote.storage.enable";

  private final ClassPaths classPaths = ClassPaths.readFrom(Path.of("target"));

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

  private List<String> launcher() {
    return JavaProcess.command(List.of(), classPaths.barnabas(), "io.barnabas.cli.Main", List.of());
  }

  @Test
  void ofANodeThatIsItsWholeCluster() throws Exception {
    Path home = directory.resolve("alone");
    unpack("alone.zip", home);
    try (BrokerProcess node = BrokerProcess.barnabas(classPaths, home, List.of(), Map.of())) {
      assertThat(SampleData.describe(node.bootstrapServers())).isEqualTo(lines("alone.txt"));
      useAsBefore(node.bootstrapServers());
      stopForTheFirstRelease(List.of(node));
      node.restart();
      useAsNew(node.bootstrapServers());
      node.stop();
      node.restart();
      assertThat(SampleData.describe(node.bootstrapServers())).containsAll(lines("alone.txt"));
    }
  }

  @Test
  void ofAControllerWithAQuorum() throws Exception {
    unpack("quorum.zip", directory.resolve("node-1"));
    try (ClusterProcess cluster = ClusterProcess.barnabas(launcher(), directory, 1, Map.of())) {
      String servers = cluster.bootstrapServers();
      assertThat(SampleData.describe(servers)).isEqualTo(lines("quorum.txt"));
      useAsBefore(servers);
      useAsNew(servers);
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs loopback addresses beside 127.0.0.1")
  void ofThreeNodes() throws Exception {
    for (int id = 1; id <= NamedCluster.NODES; id++) {
      unpack("three-nodes-" + id + ".zip", directory.resolve("node-" + id));
    }
    try (ClusterProcess cluster = NamedCluster.start(launcher(), directory, Map.of())) {
      String servers = cluster.bootstrapServers();
      assertThat(SampleData.describe(servers)).isEqualTo(lines("three-nodes.txt"));
      useAsBefore(servers);
      stopForTheFirstRelease(cluster.ids().stream().map(cluster::node).toList());
    }
  }

  /** The first release refuses another version, and would not find the records of a journal. */
  private static void stopForTheFirstRelease(List<BrokerProcess> nodes)
      throws IOException, InterruptedException, ExecutionException {
    SampleData.writeUntil(
        nodes.getFirst().bootstrapServers(),
        nodes.size(),
        () -> nodes.stream().noneMatch(node -> journalFiles(node).isEmpty()));
    for (BrokerProcess node : nodes) {
      assertThat(identity(node)).contains("version=2");
    }
    for (BrokerProcess node : nodes) {
      node.stop();
      assertThat(identity(node)).contains("version=1");
      assertThat(journalFiles(node)).isEmpty();
    }
  }

  private static List<String> identity(BrokerProcess node) throws IOException {
    return Files.readAllLines(node.dataDirectory().resolve("meta.properties"));
  }

  private static List<String> journalFiles(BrokerProcess node) {
    return List.of(node.dataDirectory().toFile().list((_, name) -> name.startsWith("journal.")));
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
