package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.StartupException;
import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.server.StrayRecovery.Outcome;
import io.barnabas.server.StrayRecovery.Part;
import io.barnabas.world.real.RealWorld;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The data directories of nodes in a real quorum, whose only voter is node 1. */
@Timeout(600)
@Tag("soak")
class MemberDirectoriesTest {
  private static final Uuid ANY_ID = new Uuid(7, 7);

  private final RealWorld world = RealWorld.create();
  private final int[] quorumPorts = {FreePorts.one(), FreePorts.one()};
  private final Map<Integer, Replicas> replicas = new HashMap<>();

  @TempDir Path root;

  private Node start(int node, String metadata, String data) throws Exception {
    return start(node, metadata, data, Map.of());
  }

  private Node start(int node, String metadata, String data, Map<String, String> more)
      throws Exception {
    Map<String, String> settings = new HashMap<>(directories(node, metadata, data));
    settings.putAll(more);
    settings.put(
        "listeners",
        "PLAINTEXT://127.0.0.1:%s,CONTROLLER://127.0.0.1:%s"
            .formatted(FreePorts.one(), quorumPorts[node - 1]));
    settings.put("process.roles", node == 1 ? "broker,controller" : "broker");
    settings.put("controller.listener.names", "CONTROLLER");
    settings.put("controller.quorum.voters", "1@127.0.0.1:" + quorumPorts[0]);
    return start(settings);
  }

  private Node startStandalone(int node, String metadata, String data) throws Exception {
    Map<String, String> settings = new HashMap<>(directories(node, metadata, data));
    settings.put("listeners", "PLAINTEXT://127.0.0.1:" + FreePorts.one());
    return start(settings);
  }

  private Node start(Map<String, String> settings) throws Exception {
    NodeWatch watch = new NodeWatch();
    Node node = Node.start(world, NodeCatalog.SETTINGS.parse(settings), watch);
    replicas.put(node.nodeId(), watch.parts().orElseThrow().replicas());
    assertThat(node.awaitReady()).isTrue();
    return node;
  }

  private Map<String, String> directories(int node, String metadata, String data) {
    return Map.of(
        "node.id", String.valueOf(node),
        "metadata.log.dir", root.resolve(metadata).toString(),
        "log.dirs", root.resolve(data).toString());
  }

  /** Creates a topic on this node alone, with one record. */
  private Uuid write(Node node, String topic) throws IOException {
    try (TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
      Uuid id = Requests.createTopicOn(client, topic, List.of(node.nodeId()));
      // Another node may have responded, before this one has opened the replica.
      Objects.requireNonNull(replicas.get(node.nodeId()))
          .whenReconciled(TimeUnit.MINUTES.toNanos(1))
          .join();
      assertThat(Requests.produce(client, id, 0, -1, -1, List.of(topic)).errorCode()).isZero();
      return id;
    }
  }

  private List<String> read(Node node, Uuid topic) throws IOException {
    try (TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
      return Requests.fetchAll(client, topic, 0).stream().map(Requests.Fetched::value).toList();
    }
  }

  private Map<Path, String> files(String directory) throws IOException {
    Map<Path, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(root.resolve(directory))) {
      for (Path path : all.toList()) {
        files.put(
            path,
            Files.isDirectory(path) ? "" : HexFormat.of().formatHex(Files.readAllBytes(path)));
      }
    }
    return files;
  }

  private void setAside(String data, String partition) throws IOException {
    Path folder = root.resolve(data).resolve(partition);
    Files.move(folder, folder.resolveSibling(partition + "." + ANY_ID + "-stray"));
  }

  @Test
  void partitionsWaitForTheMetadataOfTheirClusterAndThoseOfAnotherStayAsTheyAre() throws Exception {
    try (Node other = startStandalone(2, "other-metadata", "other")) {
      var _ = write(other, "theirs");
    }
    // A node that opens the directory removes such folders.
    Files.createDirectory(root.resolve("other").resolve("gone-0." + ANY_ID + "-delete"));
    Map<Path, String> before = files("other");
    try (Node _ = start(1, "first", "first")) {
      assertThatThrownBy(() -> start(2, "new", "other"))
          .isInstanceOf(StartupException.class)
          .hasMessageContaining(
              "The data in %s is of the cluster".formatted(root.resolve("other")));
      assertThat(files("other").equals(before)).as("all files are as before").isTrue();

      Uuid topic;
      try (Node second = start(2, "lost", "second")) {
        topic = write(second, "ours");
      }
      try (Node second = start(2, "replaced", "second")) {
        assertThat(read(second, topic)).containsExactly("ours");
      }
    }
  }

  /** A controller without partitions cannot know that its empty directory is the wrong one. */
  @Test
  void aBrokerKeepsItsPartitionsFromANewClusterWithTheOldId() throws Exception {
    Map<String, String> sameId = Map.of("cluster.id", ANY_ID.toString());
    try (Node _ = start(1, "first", "first", sameId);
        Node second = start(2, "lost", "second", sameId)) {
      var _ = write(second, "ours");
    }
    try (Node _ = start(1, "empty", "empty", sameId)) {
      // At the second start the new metadata directory belongs to the new cluster.
      for (int start = 0; start < 2; start++) {
        assertThatThrownBy(() -> start(2, "new", "second", sameId))
            .isInstanceOf(StartupException.class)
            .hasMessageContaining("knows neither this broker nor any of its topics");
      }
    }
    assertThat(root.resolve("second/ours-0")).isDirectory();
  }

  @Test
  void straysComeBackIfTheClusterHasThemOnThisNode() throws Exception {
    try (Node other = startStandalone(1, "other", "other")) {
      var _ = write(other, "unknown");
    }
    Uuid topic;
    try (Node node = start(1, "metadata", "data")) {
      topic = write(node, "orders");
    }
    Files.move(root.resolve("other/unknown-0"), root.resolve("data/unknown-0"));
    setAside("data", "unknown-0");
    setAside("data", "orders-0");
    assertThatThrownBy(() -> StrayRecovery.open(world, List.of(root.resolve("data"))))
        .hasMessageContaining("name the node's metadata.log.dir, too");
    try (StrayRecovery recovery =
        StrayRecovery.open(world, List.of(root.resolve("data"), root.resolve("metadata")))) {
      assertThat(recovery.parts().keySet())
          .containsExactly(
              new Part("orders", Outcome.COMES_BACK), new Part("unknown", Outcome.IS_NO_REPLICA));
      recovery.bringBack();
    }
    assertThat(root.resolve("data/quorum")).doesNotExist();
    try (Node node = start(1, "metadata", "data")) {
      assertThat(read(node, topic)).containsExactly("orders");
    }
  }

  @Test
  void aStandaloneNodeGrowsOnlyWhenItsStraysAreBack() throws Exception {
    Uuid topic;
    try (Node node = startStandalone(1, "data", "data")) {
      topic = write(node, "orders");
    }
    setAside("data", "orders-0");
    assertThatThrownBy(() -> start(1, "data", "data"))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("-stray has records that this node does not serve");
    try (StrayRecovery recovery = StrayRecovery.open(world, List.of(root.resolve("data")))) {
      recovery.bringBack();
    }
    try (Node node = start(1, "data", "data")) {
      assertThat(read(node, topic)).containsExactly("orders");
    }
  }
}
