package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.StartupException;
import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.directory.StoredPartition;
import io.barnabas.server.StrayRecovery.Outcome;
import io.barnabas.server.StrayRecovery.Part;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Partitions that a node has set aside come back with the same bytes. It had not found its
 * metadata, or they were Apache Kafka's.
 */
class StrayRecoveryTest {
  private static final Path DATA = Path.of("/data");
  private static final Path QUORUM = DATA.resolve("quorum");
  private static final String ENTRIES = "entries-00000000000000000001";
  private static final String PERSIAN = "entries-۰۰۰۰۰۰۰۰۰۰۰۰۰۰۰۰۰۰۰۱";

  /** With {@code -stray} behind it, this is too long for a folder. */
  private static final String LONG = "long".repeat(60);

  private static final int RECORD_BYTES = 100;

  private final SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private Map<String, String> before = Map.of();
  private Uuid orders = Uuid.ZERO_UUID;

  /** The state of the metadata after the folders were renamed. */
  enum Metadata {
    /** The operator has restored the old metadata. */
    PUT_BACK,
    /**
     * The node ran in a language with digits of its own. The new metadata follows the old one in
     * the same file.
     */
    IN_ONE_FILE,
    /** The new metadata is in another file. */
    IN_ANOTHER_FILE
  }

  private interface Body {
    void run(SimulatedWorld world) throws Exception;
  }

  private void run(Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    assertThat(world.run(() -> body.run(world))).isEqualTo(RunEnd.FINISHED);
  }

  private static Node start(SimulatedWorld world, Path directory) throws Exception {
    Map<String, String> settings =
        Map.of("log.dirs", directory.toString(), "cluster.id", "iyTk3ZqORyeKZjkWMZsPDg");
    Node node = Node.start(world, NodeCatalog.SETTINGS.parse(settings));
    node.awaitReady();
    return node;
  }

  private static Uuid createAndWrite(TestClient client, String topic, int records)
      throws IOException {
    Uuid id = Requests.createTopic(client, topic, 2, Map.of("retention.ms", "-1"));
    for (int i = 0; i < records; i++) {
      Requests.produce(client, id, 1, -1, RECORD_BYTES);
    }
    return id;
  }

  @BeforeEach
  void makePartitions() throws IOException {
    run(world -> {
      try (Node node = start(world, DATA);
          TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
        orders = createAndWrite(client, "orders", 3);
        createAndWrite(client, LONG, 1);
      }
    });
    before = files(DATA);
  }

  /** Does what the first release did at a start without the metadata of these partitions. */
  private void setAllAside() {
    run(world -> {
      NodeSettings settings = NodeCatalog.SETTINGS.parse(Map.of("log.dirs", DATA.toString()));
      try (LogDirectory data = LogDirectory.open(world, DATA, LogSettings.options(settings))) {
        for (StoredPartition stored : data.storedPartitions()) {
          data.setAside(stored);
        }
      }
    });
  }

  /** The metadata of a node without topics. */
  private byte[] newMetadata() throws IOException {
    run(world -> start(world, Path.of("/new")).close());
    return disk.content(Path.of("/new/quorum", ENTRIES));
  }

  private void write(Path path, byte[]... content) throws IOException {
    disk.delete(path);
    disk.createDirectories(path.resolveSibling(""));
    try (DiskFile file = disk.openForAppend(path)) {
      for (byte[] part : content) {
        file.append(ByteBuffer.wrap(part));
      }
    }
  }

  private Map<String, String> files(Path folder) throws IOException {
    Map<String, String> files = new TreeMap<>();
    for (Path name : disk.list(folder)) {
      Path path = folder.resolve(name);
      if (disk.isDirectory(path)) {
        files.putAll(files(path));
      } else {
        files.put(path.toString(), new String(disk.content(path), StandardCharsets.ISO_8859_1));
      }
    }
    return files;
  }

  /** The files of partitions. */
  private static Map<String, String> records(Map<String, String> files) {
    Map<String, String> records = new TreeMap<>(files);
    records.keySet().removeIf(name -> !name.matches("/data/[^/]*-[0-9]+/.*"));
    return records;
  }

  private void bringBack(Map<Part, Integer> expected) {
    run(world -> {
      try (StrayRecovery recovery = StrayRecovery.open(world, List.of(DATA))) {
        assertThat(recovery.parts()).isEqualTo(expected);
        assertThat(recovery.isDone()).isFalse();
        recovery.bringBack();
      }
      try (StrayRecovery again = StrayRecovery.open(world, List.of(DATA))) {
        assertThat(again.isDone()).isTrue();
      }
    });
  }

  private void isServed(String retentionMs) {
    run(world -> {
      try (Node node = start(world, DATA);
          TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
        assertThat(Requests.fetchAll(client, orders, 1)).hasSize(3);
        assertThat(Requests.produce(client, orders, 1, -1, RECORD_BYTES).code()).isZero();
        assertThat(Requests.fetchAll(client, orders, 1)).hasSize(4);
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        assertThat(node.image().configsOf(topic)).containsEntry("retention.ms", retentionMs);
      }
    });
  }

  @ParameterizedTest
  @EnumSource(Metadata.class)
  void comeBackAsTheyWere(Metadata metadata) throws IOException {
    byte[] old = disk.content(QUORUM.resolve(ENTRIES));
    setAllAside();
    assertThat(records(files(DATA))).isEmpty();
    switch (metadata) {
      case PUT_BACK -> {}
      case IN_ONE_FILE -> {
        disk.delete(QUORUM.resolve(ENTRIES));
        write(QUORUM.resolve(PERSIAN), old, newMetadata(), newMetadata());
      }
      case IN_ANOTHER_FILE -> {
        write(QUORUM.resolve(PERSIAN), old);
        write(QUORUM.resolve(ENTRIES), newMetadata());
      }
    }
    bringBack(
        Map.of(new Part("orders", Outcome.COMES_BACK), 2, new Part(LONG, Outcome.COMES_BACK), 2));
    assertThat(records(files(DATA))).isEqualTo(records(before));
    assertThat(disk.content(QUORUM.resolve(ENTRIES))).isEqualTo(old);
    isServed("-1");
  }

  @Test
  void comeBackWithoutTheirSettingsWhereTheMetadataIsLost() throws IOException {
    setAllAside();
    write(QUORUM.resolve(ENTRIES), newMetadata());
    bringBack(
        Map.of(
            new Part("orders", Outcome.WITHOUT_SETTINGS),
            2,
            new Part(LONG, Outcome.WITHOUT_SETTINGS),
            2));
    assertThat(records(files(DATA))).isEqualTo(records(before));
    isServed("-1");
  }

  /** No start has renamed the folders, because this release refuses to. */
  @Test
  void comeBackWithoutTheirSettingsFromTheirPlaces() throws IOException {
    for (Path name : disk.list(QUORUM)) {
      disk.delete(QUORUM.resolve(name));
    }
    disk.delete(QUORUM);
    run(world -> {
      try (StrayRecovery recovery = StrayRecovery.open(world, List.of(DATA))) {
        recovery.bringBack();
      }
    });
    assertThat(records(files(DATA))).isEqualTo(records(before));
    isServed("-1");
  }

  @Test
  void directoriesOfTwoNodesAreRefused() {
    Path other = Path.of("/other");
    run(world -> {
      Node.start(
              world,
              NodeCatalog.SETTINGS.parse(Map.of("log.dirs", other.toString(), "node.id", "2")))
          .close();
      assertThatThrownBy(() -> StrayRecovery.open(world, List.of(DATA, other)))
          .hasMessage("/data and /other are of different nodes.");
    });
  }

  /** The clients went on, and the node created the topic for them. */
  @Test
  void takeThePlaceOfATopicThatWasMadeMeanwhile() throws IOException {
    byte[] old = disk.content(QUORUM.resolve(ENTRIES));
    setAllAside();
    write(QUORUM.resolve(ENTRIES), newMetadata());
    run(world -> {
      try (Node node = start(world, DATA);
          TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
        createAndWrite(client, "orders", 1);
      }
    });
    write(QUORUM.resolve(ENTRIES), old);
    Map<Part, Integer> expected =
        Map.of(
            new Part("orders", Outcome.COMES_BACK),
            2,
            new Part("orders", Outcome.NAME_IS_TAKEN),
            2,
            new Part(LONG, Outcome.COMES_BACK),
            2);
    bringBack(expected);
    assertThat(records(files(DATA))).isEqualTo(records(before));
    assertThat(disk.list(DATA)).anyMatch(name -> name.toString().matches("orders-1\\..*-stray"));
    isServed("-1");
  }

  private void makeItKafkas() throws IOException {
    Path metadata = DATA.resolve("__cluster_metadata-0");
    write(metadata.resolve("quorum-state"), "{}".getBytes(StandardCharsets.UTF_8));
    write(
        metadata.resolve("partition.metadata"),
        "version: 0\ntopic_id: AAAAAAAAAAAAAAAAAAAAAQ".getBytes(StandardCharsets.UTF_8));
    before = files(DATA);
    setAllAside();
    write(QUORUM.resolve(ENTRIES), newMetadata());
  }

  @Test
  void kafkasComeBackWithoutWhatTheNodeLeft() throws IOException {
    makeItKafkas();
    bringBack(
        Map.of(
            new Part("__cluster_metadata", Outcome.COMES_BACK),
            1,
            new Part("orders", Outcome.COMES_BACK),
            2,
            new Part(LONG, Outcome.COMES_BACK),
            2));
    assertThat(records(files(DATA))).isEqualTo(records(before));
    assertThat(disk.list(DATA).stream().map(Path::toString))
        .noneMatch(name -> name.equals("quorum") || name.contains("checkpoint"));
    run(world ->
        assertThatThrownBy(() -> start(world, DATA))
            .hasMessageContaining("is the data directory of an Apache Kafka broker"));
  }

  @Test
  void kafkasStayWhileTheNodeHasRecordsOfItsOwn() throws IOException {
    makeItKafkas();
    run(world -> {
      try (Node node = start(world, DATA);
          TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
        createAndWrite(client, "late", 1);
      }
    });
    Map<String, String> all = files(DATA);
    run(world ->
        assertThatThrownBy(() -> StrayRecovery.open(world, List.of(DATA)))
            .isInstanceOf(StartupException.class)
            .hasMessageContaining("it has got records for late"));
    assertThat(files(DATA)).isEqualTo(all);
  }
}
