package io.barnabas.clusters.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.server.Node;
import io.barnabas.server.NodeCatalog;
import io.barnabas.world.Disk;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A node starts without the data directory that, by the cluster metadata, has the only in-sync
 * replica. Its files are in another directory by now, or they are lost.
 */
@Tag("slow")
class GoneDirectoryTest {
  /** Enough nodes that two can be missing. */
  private static final int NODES = 5;

  private static final int SOON_MS = 10_000;
  private static final Path FIRST = Path.of("/a");
  private static final Path SECOND = Path.of("/b");
  private static final Map<String, String> TWO =
      Map.of("log.dirs", "/a,/b", "metadata.log.dir", "/m", "min.insync.replicas", "1");

  /** The way in which a node ends. */
  enum End {
    IN_GOOD_ORDER,
    KILLED
  }

  private static Disk disk(SimulatedCluster cluster, int node) {
    return cluster.world().machine(SimulatedCluster.machine(node)).disk();
  }

  private static void end(SimulatedCluster cluster, int node, End how) {
    if (how == End.KILLED) {
      cluster.kill(node);
    } else {
      cluster.stop(node);
    }
    // The other nodes may not learn it.
    cluster.await(
        "it is fenced",
        SOON_MS,
        () -> cluster.image(cluster.controller()).broker(node).orElseThrow().fenced());
  }

  private static PartitionImage partition(SimulatedCluster cluster, Uuid topic) {
    return cluster.image(cluster.controller()).partition(topic, 0).orElseThrow();
  }

  private static void start(SimulatedCluster cluster, int node) {
    cluster.begin(node).join();
    cluster.await("it takes part", SOON_MS, () -> cluster.takesPart(node));
  }

  private static void awaitLeader(SimulatedCluster cluster, Uuid topic, int leader) {
    cluster.await("it leads", SOON_MS, () -> partition(cluster, topic).leader() == leader);
  }

  private static void produce(SimulatedCluster cluster, TestClient client, Uuid topic) {
    cluster.await(
        "it takes a record",
        SOON_MS,
        () -> {
          try {
            return Requests.produce(client, topic, 0, -1, 10) == Errors.NONE;
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  private static int count(SimulatedCluster cluster, Uuid topic, int leader) throws Exception {
    try (TestClient client = cluster.client(leader)) {
      return Requests.fetchAll(client, topic, 0).size();
    }
  }

  private static void move(Disk disk) throws IOException {
    disk.rename(FIRST.resolve("t-0"), SECOND.resolve("t-0"));
    disk.fsyncDirectory(FIRST);
    disk.fsyncDirectory(SECOND);
  }

  /**
   * The operator moved the files, or the broker did and was killed before it told the controller.
   */
  @ParameterizedTest
  @EnumSource(End.class)
  void theOnlyReplicaInSyncLeadsFromWhereItHasMoved(End how) {
    SimulatedCluster.run(
        1,
        NODES,
        TWO,
        cluster -> {
          int controller = cluster.controller();
          int leader = controller == 1 ? 2 : 1;
          int follower = controller == NODES ? NODES - 1 : NODES;
          Uuid topic;
          try (TestClient client = cluster.client(leader)) {
            topic = Requests.createTopicOn(client, "t", List.of(leader, follower));
            produce(cluster, client, topic);
          }
          // Only one replica gets the next records.
          cluster.silence(follower);
          cluster.await(
              "one is in sync", SOON_MS, () -> partition(cluster, topic).isr().size() == 1);
          try (TestClient client = cluster.client(leader)) {
            produce(cluster, client, topic);
          }
          end(cluster, leader, how);
          if (how == End.KILLED) {
            // Only a start brings the records from the journal into the partition's own files.
            start(cluster, leader);
            end(cluster, leader, how);
          }
          move(disk(cluster, leader));
          DirectoryCopy.clear(disk(cluster, leader), FIRST);
          cluster.heal(follower);
          start(cluster, leader);
          awaitLeader(cluster, topic, leader);
          cluster.await(
              "both are in sync", SOON_MS, () -> partition(cluster, topic).isr().size() == 2);
          assertThat(count(cluster, topic, leader)).isEqualTo(2);
        });
  }

  @ParameterizedTest
  @EnumSource(End.class)
  void anEmptyLogDoesNotTakeItsPlaceHoweverOftenTheNodeStarts(End how) {
    SimulatedCluster.run(
        1,
        NODES,
        TWO,
        cluster -> {
          int leader = cluster.other();
          Uuid topic;
          try (TestClient client = cluster.client(leader)) {
            topic = Requests.createTopicOn(client, "t", List.of(leader));
            produce(cluster, client, topic);
          }
          end(cluster, leader, how);
          DirectoryCopy whole = DirectoryCopy.of(disk(cluster, leader), FIRST);
          for (int i = 0; i < 3; i++) {
            DirectoryCopy.clear(disk(cluster, leader), FIRST);
            start(cluster, leader);
            end(cluster, leader, how);
            assertThat(partition(cluster, topic).leader()).isEqualTo(PartitionImage.NO_LEADER);
            assertThat(disk(cluster, leader).list(SECOND)).doesNotContain(Path.of("t-0"));
          }
          whole.restore(disk(cluster, leader));
          start(cluster, leader);
          awaitLeader(cluster, topic, leader);
          assertThat(count(cluster, topic, leader)).isEqualTo(1);
        });
  }

  /** The operator moves the folders to another disk and stops using the first. */
  @Test
  void aStandaloneNodeServesWhatWasMovedByHand() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          Uuid topic;
          try (Node node = standalone(world, "/a,/b");
              TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
            topic = Requests.createTopic(client, "t", 1, Map.of());
            assertThat(Requests.produce(client, topic, 0, -1, 10)).isEqualTo(Errors.NONE);
          }
          // Without its files the partition is offline, and no new ones are made.
          try (Node node = standalone(world, "/b")) {
            assertThat(node.awaitReady()).isTrue();
            assertThat(node.offlinePartitions()).hasSize(1);
          }
          move(world.disk());
          try (Node node = standalone(world, "/b");
              TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
            // The image has the new leader before the replica does.
            while (Requests.fetch(client, topic, 0, 0, 0).errorCode() != Errors.NONE.code()) {
              world.threads().sleep(1_000_000);
            }
            assertThat(Requests.fetchAll(client, topic, 0)).hasSize(1);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static Node standalone(SimulatedWorld world, String directories) throws Exception {
    return Node.start(
        world,
        NodeCatalog.SETTINGS.parse(Map.of("log.dirs", directories, "metadata.log.dir", "/m")));
  }
}
