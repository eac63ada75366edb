package io.barnabas.clusters.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.StartupException;
import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.server.Node;
import io.barnabas.server.NodeCatalog;
import io.barnabas.server.membership.DiskHealth;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes with two data directories, each on its own disk. */
class SeveralDirectoriesTest {
  private static final int NODES = 3;
  private static final int PARTITIONS = 6;
  private static final int SOON_MS = 10_000;

  /** Far below the time after which a broker with a hung disk leads no more. */
  private static final int AT_ONCE_MS = 200;

  private static final int HANGS_MICROS = 60_000_000;
  private static final Path SECOND = Path.of("/b");
  private static final Map<String, String> TWO = Map.of("log.dirs", "/a,/b");

  private static void fail(SimulatedDisk disk, Path directory) {
    for (DiskOperation each : DiskOperation.values()) {
      disk.failAlways(each, path -> path.startsWith(directory));
    }
  }

  private static SimulatedDisk disk(SimulatedCluster cluster, int node) {
    return cluster.world().machine(SimulatedCluster.machine(node)).disk();
  }

  private static List<Uuid> directories(SimulatedCluster cluster, int node) {
    return cluster.image(cluster.controller()).broker(node).orElseThrow().directories();
  }

  private static Map<Integer, PartitionImage> states(SimulatedCluster cluster, Uuid topic) {
    return cluster.image(cluster.controller()).topicById(topic).orElseThrow().partitions();
  }

  private static List<PartitionImage> in(
      SimulatedCluster cluster, Uuid topic, int node, Uuid directory) {
    return states(cluster, topic).values().stream()
        .filter(each -> each.directoryOf(node).equals(directory))
        .toList();
  }

  /** Writes a record to the leader of each partition. */
  private static void produceToAll(SimulatedCluster cluster, Uuid topic) throws Exception {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      int number = partition;
      cluster.await(
          "partition " + partition + " takes a record",
          SOON_MS,
          () -> produce(cluster, topic, number) == Errors.NONE);
    }
  }

  private static Errors produce(SimulatedCluster cluster, Uuid topic, int partition) {
    PartitionImage state =
        cluster.image(cluster.controller()).partition(topic, partition).orElseThrow();
    try (TestClient client = cluster.client(Math.max(1, state.leader()))) {
      return Requests.produce(client, topic, partition, -1, 100);
    } catch (IOException e) {
      return Errors.NETWORK_EXCEPTION;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void oneThatFailsTakesOnlyItsOwnReplicasAndAnEmptyOneGetsThemAnew(long seed) {
    SimulatedCluster.run(
        seed,
        NODES,
        TWO,
        cluster -> {
          Uuid topic = cluster.createTopic("t", PARTITIONS, NODES);
          produceToAll(cluster, topic);
          int victim = cluster.other();
          Uuid good = directories(cluster, victim).getFirst();
          Uuid bad = directories(cluster, victim).getLast();
          assertThat(in(cluster, topic, victim, good)).hasSize(PARTITIONS / 2);
          assertThat(in(cluster, topic, victim, bad)).hasSize(PARTITIONS / 2);
          List<PartitionImage> others = in(cluster, topic, victim, good);
          fail(disk(cluster, victim), SECOND);
          produceToAll(cluster, topic);
          cluster.await(
              "others have what was there",
              SOON_MS,
              () ->
                  in(cluster, topic, victim, bad).stream()
                      .allMatch(p -> p.leader() > 0 && !p.isr().contains(victim)));
          assertThat(in(cluster, topic, victim, good)).isEqualTo(others);
          assertThat(cluster.takesPart(victim)).isTrue();
          assertThat(directories(cluster, victim)).containsExactly(good);

          cluster.kill(victim);
          disk(cluster, victim).heal();
          DirectoryCopy.clear(disk(cluster, victim), SECOND);
          cluster.begin(victim).join();
          cluster.await(
              "all are in sync",
              SOON_MS,
              () ->
                  states(cluster, topic).values().stream().allMatch(p -> p.isr().size() == NODES));
          Uuid fresh = directories(cluster, victim).getLast();
          assertThat(fresh).isNotEqualTo(bad);
          assertThat(in(cluster, topic, victim, fresh)).hasSize(PARTITIONS / 2);
          produceToAll(cluster, topic);
        });
  }

  /** The node restarts without the disk in between. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void whatNoOtherHasWaitsForItsDiskAndIsServedWhenThatIsBack(long seed) {
    SimulatedCluster.run(
        seed,
        NODES,
        TWO,
        cluster -> {
          Uuid topic = cluster.createTopic("t", PARTITIONS, 1);
          produceToAll(cluster, topic);
          int victim = cluster.other();
          Uuid bad = directories(cluster, victim).getLast();
          int lost = in(cluster, topic, victim, bad).size();
          assertThat(lost).isEqualTo(PARTITIONS / NODES / 2);
          cluster.kill(victim);
          fail(disk(cluster, victim), SECOND);
          cluster.begin(victim).join();
          cluster.await("it takes part", SOON_MS, () -> cluster.takesPart(victim));
          assertThat(directories(cluster, victim)).doesNotContain(bad).hasSize(1);
          assertThat(in(cluster, topic, victim, bad))
              .hasSize(lost)
              .allMatch(p -> p.leader() == PartitionImage.NO_LEADER);
          cluster.stop(victim);
          disk(cluster, victim).heal();
          cluster.begin(victim).join();
          cluster.await(
              "it leads again",
              SOON_MS,
              () -> in(cluster, topic, victim, bad).stream().allMatch(p -> p.leader() == victim));
          produceToAll(cluster, topic);
          for (int partition = 0; partition < PARTITIONS; partition++) {
            int leader = cluster.image(1).partition(topic, partition).orElseThrow().leader();
            try (TestClient client = cluster.client(leader)) {
              assertThat(Requests.fetchAll(client, topic, partition)).hasSize(2);
            }
          }
        });
  }

  /** Only the replicas on a hung disk wait for it, whatever topics come and go meanwhile. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void topicsComeAndGoBesideAHungDisk(long seed) {
    SimulatedCluster.run(
        seed,
        NODES,
        TWO,
        cluster -> {
          int victim = cluster.other();
          Uuid good = directories(cluster, victim).getFirst();
          try (TestClient admin = cluster.client(cluster.controller());
              TestClient client = cluster.client(victim)) {
            Requests.createTopicOn(admin, "old0", List.of(victim));
            Requests.createTopicOn(admin, "old1", List.of(victim));
            disk(cluster, victim)
                .hang(
                    DelayRange.ofMicros(HANGS_MICROS, HANGS_MICROS),
                    path -> path.startsWith(SECOND));
            Requests.deleteTopic(admin, "old0");
            Requests.deleteTopic(admin, "old1");
            int served = 0;
            for (int i = 0; i < PARTITIONS; i++) {
              Uuid topic = Requests.createTopicOn(admin, "new" + i, List.of(victim));
              if (!in(cluster, topic, victim, good).isEmpty()) {
                served++;
                cluster.await(
                    "new" + i + " takes a record",
                    AT_ONCE_MS,
                    () -> takes(client, topic, 0) == Errors.NONE);
              }
            }
            assertThat(served).isEqualTo(PARTITIONS / 2);
          }
        });
  }

  private static Errors takes(TestClient client, Uuid topic, int partition) {
    try {
      return produce(client, topic, partition);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private interface Body {
    void run(SimulatedWorld world) throws Exception;
  }

  private static void standalone(Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    assertThat(world.run(() -> body.run(world))).isEqualTo(RunEnd.FINISHED);
  }

  private static Node start(SimulatedWorld world, String... settings) throws Exception {
    Map<String, String> all = new TreeMap<>(TWO);
    for (int i = 0; i < settings.length; i += 2) {
      all.put(settings[i], settings[i + 1]);
    }
    return Node.start(world, NodeCatalog.SETTINGS.parse(all));
  }

  private static Errors produce(TestClient client, Uuid topic, int partition) throws IOException {
    return Requests.produce(client, topic, partition, -1, 10);
  }

  /** The error that a client gets when it reads partition 1 by the topic's name. */
  private static Errors fetch(TestClient client, int version) throws IOException {
    FetchTopic topic =
        new FetchTopic()
            .setTopic("t")
            .setPartitions(List.of(new FetchPartition().setPartition(1).setPartitionMaxBytes(1)));
    FetchRequestData request = new FetchRequestData().setMaxWaitMs(0).setTopics(List.of(topic));
    return Errors.forCode(
        client
            .call(ApiKeys.FETCH, version, request, FetchResponseData.class)
            .responses()
            .getFirst()
            .partitions()
            .getFirst()
            .errorCode());
  }

  @Test
  void aStandaloneNodeServesWhatIsLeftUntilTheMetadataIsGone() {
    standalone(world -> {
      try (Node node = start(world);
          TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
        Uuid topic = Requests.createTopic(client, "t", 2, Map.of());
        assertThat(produce(client, topic, 0)).isEqualTo(Errors.NONE);
        assertThat(produce(client, topic, 1)).isEqualTo(Errors.NONE);
        fail(world.disk(), SECOND);
        assertThat(produce(client, topic, 1)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(produce(client, topic, 0)).isEqualTo(Errors.NONE);
        while (node.image().partition(topic, 1).orElseThrow().leader() >= 0) {
          world.threads().sleep(1_000_000);
        }
        assertThat(node.offlinePartitions()).containsOnlyKeys(new TopicPartition("t", 1));
        assertThat(fetch(client, 5)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(fetch(client, 6)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        fail(world.disk(), Path.of("/a"));
        assertThat(produce(client, topic, 0)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(node.awaitTermination().orElseThrow())
            .startsWith("The data directory /a has failed: Input/output error");
      }
      world.disk().heal();
      try (Node node = start(world);
          TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
        node.awaitReady();
        Uuid topic = node.image().topicByName("t").orElseThrow().id();
        assertThat(Requests.fetchAll(client, topic, 0)).hasSizeBetween(2, 3);
        assertThat(Requests.fetchAll(client, topic, 1)).hasSizeBetween(1, 2);
      }
    });
  }

  /** Otherwise each change of topics would time out. */
  @Test
  void anAdministratorDoesNotWaitForAHungDisk() {
    standalone(world -> {
      try (Node node = start(world);
          TestClient producer = TestClient.connect(world, node.addresses().getFirst());
          TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
        Uuid topic = Requests.createTopic(client, "t", 2, Map.of());
        world
            .disk()
            .hang(DelayRange.ofMicros(HANGS_MICROS, HANGS_MICROS), path -> path.startsWith(SECOND));
        CompletableFuture<Errors> response = new CompletableFuture<>();
        var _ =
            world
                .threads()
                .startVirtual("producer", () -> response.complete(takes(producer, topic, 1)));
        world.threads().sleep(2 * DiskHealth.HUNG_NANOS);
        long begin = world.clock().nanoTime();
        Requests.deleteTopic(client, "t");
        Uuid next = Requests.createTopic(client, "u", 1, Map.of());
        assertThat(produce(client, next, 0)).isEqualTo(Errors.NONE);
        assertThat(world.clock().nanoTime() - begin).isLessThan(AT_ONCE_MS * 1_000_000L);
        assertThat(response).isNotDone();
        world.disk().heal();
        response.join();
      }
    });
  }

  @Test
  void directoriesThatCannotBeTheNodesAreSentences() {
    standalone(world -> {
      start(world).close();
      refused(
          world,
          "The cluster's metadata is in /a, not in /b: set metadata.log.dir=/a.",
          "log.dirs",
          "/b,/a");
      start(world, "log.dirs", "/b,/a", "metadata.log.dir", "/a").close();
      refused(
          world,
          "/c is empty, but /b has partitions of a cluster whose metadata was there: restore it"
              + " from a backup. If it is lost, see 'barnabas strays --help'.",
          "log.dirs",
          "/c,/b");
      start(world, "log.dirs", "/d", "node.id", "2").close();
      refused(
          world,
          "The setting node.id is 1, but the data in /d is that of node 2, by its"
              + " meta.properties.",
          "log.dirs",
          "/a,/d");
      start(world, "log.dirs", "/e").close();
      assertThatThrownBy(() -> start(world, "log.dirs", "/a,/e"))
          .isInstanceOf(StartupException.class)
          .hasMessageMatching(
              "The data in /e is of cluster .{22}, and that in /a of .{30}, by their files"
                  + " meta.properties\\.");
      DirectoryCopy.of(world.disk(), SECOND).restoreIn(world.disk(), Path.of("/f"));
      refused(
          world,
          "The data directories /b and /f have the same directory.id: remove the one that is a"
              + " copy.",
          "log.dirs",
          "/a,/b,/f");
      start(world, "log.dirs", "/a,/b,/g").close();
    });
  }

  private static void refused(SimulatedWorld world, String sentence, String... settings) {
    assertThatThrownBy(() -> start(world, settings))
        .isInstanceOf(StartupException.class)
        .hasMessage(sentence);
  }

  @Test
  void theMetadataMayHaveADirectoryOfItsOwn() {
    standalone(world -> {
      for (int i = 0; i < 2; i++) {
        try (Node node = start(world, "metadata.log.dir", "/m");
            TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
          Uuid topic = Requests.createTopic(client, "t" + i, 2, Map.of());
          assertThat(produce(client, topic, 0)).isEqualTo(Errors.NONE);
          assertThat(produce(client, topic, 1)).isEqualTo(Errors.NONE);
          assertThat(node.image().broker(1).orElseThrow().directories()).hasSize(2);
        }
      }
      assertThat(names(world, "/m")).contains("quorum").noneMatch(name -> name.startsWith("t"));
      assertThat(names(world, "/a")).contains("t0-0", "t1-0").doesNotContain("quorum");
      assertThat(names(world, "/b")).contains("t0-1", "t1-1").doesNotContain("quorum");
    });
  }

  private static List<String> names(SimulatedWorld world, String directory) throws IOException {
    return world.disk().list(Path.of(directory)).stream().map(Path::toString).toList();
  }
}
