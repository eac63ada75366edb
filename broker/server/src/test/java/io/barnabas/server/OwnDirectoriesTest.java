package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.StartupException;
import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.control.identity.DirectoryIdentity;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node starts on a directory that is not its own, or lacks a part. It reports the problem and
 * changes no file. The module conformance does the same with a directory of Apache Kafka.
 */
class OwnDirectoriesTest {
  private static final Path DATA = Path.of("/data");
  private static final Path SECOND = Path.of("/second");
  private static final Path META = Path.of("meta.properties");

  /** The content of a checkpoint of Apache Kafka 4.4.0. */
  private static final String KAFKAS_CHECKPOINT = "0\n1\norders 0 50\n";

  private final SimulatedDisk disk = new SimulatedDisk(1L << 30);

  private interface Body {
    void run(SimulatedWorld world) throws Exception;
  }

  private void run(Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    assertThat(world.run(() -> body.run(world))).isEqualTo(RunEnd.FINISHED);
  }

  private static Node start(SimulatedWorld world, Map<String, String> settings) throws Exception {
    Map<String, String> all = new TreeMap<>(Map.of("log.dirs", "/data,/second"));
    all.putAll(settings);
    return Node.start(world, NodeCatalog.SETTINGS.parse(all));
  }

  /** Makes a node with partitions in both directories. */
  @BeforeEach
  void makePartitions() {
    run(world -> {
      try (Node node = start(world, Map.of());
          TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
        node.awaitReady();
        Requests.createTopic(client, "orders", 4, Map.of());
      }
    });
  }

  private void write(Path path, String content) throws IOException {
    disk.delete(path);
    disk.createDirectories(Objects.requireNonNull(path.getParent(), "below the root"));
    try (DiskFile file = disk.openForAppend(path)) {
      file.append(ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8)));
    }
  }

  private void remove(Path path) throws IOException {
    if (disk.isDirectory(path)) {
      DirectoryCopy.clear(disk, path);
    }
    disk.delete(path);
  }

  /** All folders and files with their content. */
  private Map<String, String> files(Path folder) throws IOException {
    Map<String, String> files = new TreeMap<>();
    for (Path name : disk.list(folder)) {
      Path path = folder.resolve(name);
      if (disk.isDirectory(path)) {
        files.put(path + "/", "");
        files.putAll(files(path));
      } else {
        files.put(path.toString(), new String(disk.content(path), StandardCharsets.ISO_8859_1));
      }
    }
    return files;
  }

  private void isRefused(String sentence, Map<String, String> settings) throws IOException {
    Map<String, String> before = files(Path.of("/"));
    run(world ->
        assertThatThrownBy(() -> start(world, settings))
            .isInstanceOf(StartupException.class)
            .hasMessageContaining(sentence));
    assertThat(files(Path.of("/"))).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itsOwnWithoutTheClustersMetadata(boolean isFolderLeft) throws IOException {
    remove(DATA.resolve("quorum"));
    if (isFolderLeft) {
      write(DATA.resolve("quorum").resolve(".lock"), "");
    }
    isRefused(
        "/data has partitions (2 folders, orders-0 the first), but the cluster's metadata is gone",
        Map.of());
    isRefused("Put /data/quorum back as it was last, or from a backup", Map.of());
    isRefused(
        "Put /data/raft back as it was last, or empty the whole data directory",
        voters("1@127.0.0.1:9093"));
  }

  @Test
  void itsOwnWhereTheMetadataIsOnADiskThatIsNotMounted() throws IOException {
    remove(DATA);
    isRefused("/data is empty, but /second has partitions", Map.of());
    disk.createDirectories(DATA);
    isRefused("/data is empty, but /second has partitions", Map.of());
    // As after a first start that was interrupted.
    write(
        DATA.resolve(META),
        new String(disk.content(SECOND.resolve(META)), StandardCharsets.UTF_8)
            .replaceFirst("directory.id=.*", "directory.id=aKxjjaLtSgyKieJUXnpxJQ"));
    isRefused("/second has partitions (2 folders", Map.of());
  }

  /** With {@code cluster.id}, a new cluster would pass for the old one. */
  @Test
  void itsOwnWhereTheMetadataOfTheOnlyControllerIsNotMounted() throws IOException {
    String clusterId = DirectoryIdentity.read(disk, SECOND).orElseThrow().clusterId().orElseThrow();
    remove(DATA);
    Map<String, String> settings = new TreeMap<>(voters("1@127.0.0.1:9093"));
    isRefused("/data is empty, but /second has partitions", settings);
    settings.put("cluster.id", clusterId);
    isRefused("/data is empty, but /second has partitions", settings);
  }

  @Test
  void itsOwnWhereTheMetadataOfAVoterIsGoneFromADiskOfItsOwn() throws IOException {
    DirectoryCopy.clear(disk, DATA);
    write(
        DATA.resolve(META),
        new String(disk.content(SECOND.resolve(META)), StandardCharsets.UTF_8)
            .replaceFirst("directory.id=.*", "directory.id=aKxjjaLtSgyKieJUXnpxJQ"));
    isRefused("/data/raft is gone", voters("1@127.0.0.1:9093,2@127.0.0.1:9094"));
  }

  @Test
  void twoOfDifferentClustersBesideANewOneForTheMetadata() throws IOException {
    remove(DATA.resolve("quorum"));
    write(
        SECOND.resolve(META),
        new String(disk.content(SECOND.resolve(META)), StandardCharsets.UTF_8)
            .replaceFirst("cluster.id=.*", "cluster.id=aKxjjaLtSgyKieJUXnpxJQ"));
    Map<String, String> settings = new TreeMap<>(voters("1@127.0.0.1:9093,2@127.0.0.1:9094"));
    settings.put("metadata.log.dir", "/new");
    isRefused(
        "The data in /second is of cluster aKxjjaLtSgyKieJUXnpxJQ, and that in /data", settings);
  }

  private static Map<String, String> voters(String voters) {
    return Map.of(
        "listeners",
        "PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093",
        "controller.listener.names",
        "CONTROLLER",
        "controller.quorum.voters",
        voters);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/data", "/second"})
  void itsOwnWithoutMetaProperties(Path directory) throws IOException {
    disk.delete(directory.resolve(META));
    isRefused(directory + " holds data (orders-", Map.of());
  }

  @ParameterizedTest
  @ValueSource(strings = {"/data", "/second"})
  void oneOfANewerRelease(Path directory) throws IOException {
    Path meta = directory.resolve(META);
    String old = new String(disk.content(meta), StandardCharsets.UTF_8);
    write(meta, old.replaceAll("(barnabas.format|version)=1", "$1=3"));
    isRefused(directory + " was written by a newer release of Barnabas", Map.of());
  }

  @ParameterizedTest
  @CsvSource({"node.id, 2, that of node 1", "cluster.id, other, of cluster"})
  void anotherNodesOrClusters(String name, String value, String sentence) throws IOException {
    isRefused(sentence, Map.of(name, value));
  }

  /**
   * The ids of node and cluster match. Only the files that Kafka left beside them show the
   * difference.
   */
  @ParameterizedTest
  @ValueSource(strings = {"quorum-state", "00000000000000000000-0000000000.checkpoint"})
  void kafkasWithItsMetadata(String file) throws IOException {
    write(SECOND.resolve("__cluster_metadata-0").resolve(file), "{}");
    isRefused("/second is the data directory of an Apache Kafka broker", Map.of());
  }

  /** A broker deletes its lock file when it stops, and holds it while it runs. */
  @Test
  void kafkasWhereTheBrokerStillRuns() throws IOException {
    write(SECOND.resolve("__cluster_metadata-0").resolve("quorum-state"), "{}");
    Map<String, String> before = files(Path.of("/"));
    run(world -> {
      try (Closeable _ = disk.tryLock(SECOND.resolve(".lock")).orElseThrow()) {
        assertThatThrownBy(() -> start(world, Map.of()))
            .hasMessage("The data directory /second is in use by another process.");
      }
    });
    assertThat(files(Path.of("/"))).isEqualTo(before);
  }

  @Test
  void kafkasWhoseMetadataIsElsewhere() throws IOException {
    disk.delete(SECOND.resolve("log-start-offset-checkpoint.copy"));
    write(SECOND.resolve("recovery-point-offset-checkpoint"), KAFKAS_CHECKPOINT);
    isRefused("/second is the data directory of an Apache Kafka broker", Map.of());
    isRefused(
        "/second is the data directory of an Apache Kafka broker", Map.of("log.dirs", "/second"));
    // Apache Kafka with ZooKeeper.
    write(SECOND.resolve(META), "version=0\nbroker.id=1\ncluster.id=abc\n");
    isRefused(
        "/second is the data directory of an Apache Kafka broker", Map.of("log.dirs", "/second"));
  }

  @Test
  void oneWithOtherFilesIsTakenAndTheyStay() throws IOException {
    Path own = Path.of("/own");
    Map<String, String> files = Map.of("/own/notes.txt", "a", "/own/node.properties", "b");
    for (Map.Entry<String, String> each : files.entrySet()) {
      write(Path.of(each.getKey()), each.getValue());
    }
    disk.createDirectories(own.resolve("lost+found"));
    run(world -> start(world, Map.of("log.dirs", "/own")).close());
    assertThat(files(own)).containsAllEntriesOf(files).containsKey("/own/lost+found/");
  }

  @Test
  void oneThatTheFirstReleaseLeftIsTaken() throws IOException {
    for (Path directory : List.of(DATA, SECOND)) {
      Path meta = directory.resolve(META);
      String now = new String(disk.content(meta), StandardCharsets.UTF_8);
      write(meta, now.replace("barnabas.format=1\n", ""));
      // As after a crash in the first minute.
      for (Path name : disk.list(directory)) {
        if (name.toString().contains("checkpoint")) {
          disk.delete(directory.resolve(name));
        }
      }
    }
    run(world -> {
      try (Node node = start(world, Map.of())) {
        node.awaitReady();
        assertThat(node.image().topicByName("orders")).isPresent();
        assertThat(node.offlinePartitions()).isEmpty();
      }
    });
    assertThat(files(Path.of("/"))).containsKeys("/data/orders-0/", "/second/orders-1/");
  }
}
