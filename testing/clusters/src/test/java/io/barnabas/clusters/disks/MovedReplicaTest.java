package io.barnabas.clusters.disks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.log.PartitionLog;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.Replica;
import io.barnabas.server.Node;
import io.barnabas.server.NodeCatalog;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas that move to another data directory of their node while clients use them. */
class MovedReplicaTest {
  private static final int NODES = 3;
  private static final int SOON_MS = 20_000;
  private static final Map<String, String> TWO = Map.of("log.dirs", "/a,/b");

  private static Errors move(TestClient client, String topic, int partition, String directory)
      throws IOException {
    AlterReplicaLogDir to = new AlterReplicaLogDir().setPath(directory);
    to.topics().add(new AlterReplicaLogDirTopic().setName(topic).setPartitions(List.of(partition)));
    AlterReplicaLogDirsRequestData request = new AlterReplicaLogDirsRequestData();
    request.dirs().add(to);
    return Errors.forCode(
        client
            .call(ApiKeys.ALTER_REPLICA_LOG_DIRS, 2, request, AlterReplicaLogDirsResponseData.class)
            .results()
            .getFirst()
            .partitions()
            .getFirst()
            .errorCode());
  }

  /** The directories with partition 0 of a topic, and whether each has the copy of a move. */
  private static Map<String, Boolean> places(TestClient client, String topic) throws IOException {
    Map<String, Boolean> places = new TreeMap<>();
    for (var directory :
        client
            .call(
                ApiKeys.DESCRIBE_LOG_DIRS,
                4,
                new DescribeLogDirsRequestData().setTopics(null),
                DescribeLogDirsResponseData.class)
            .results()) {
      for (var each : directory.topics()) {
        if (each.name().equals(topic)) {
          each.partitions().forEach(p -> places.put(directory.logDir(), p.isFutureKey()));
        }
      }
    }
    return places;
  }

  private static void await(SimulatedCluster cluster, TestClient client, String directory) {
    cluster.await(
        "it is in " + directory,
        SOON_MS,
        () -> {
          try {
            return places(client, "t").equals(Map.of(directory, false));
          } catch (IOException e) {
            throw new IllegalStateException(e);
          }
        });
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  @Tag("slow")
  void whatIsWrittenMeanwhileIsThereOnceAndInOrder(long seed) {
    SimulatedCluster.run(
        seed,
        NODES,
        TWO,
        cluster -> {
          int leader = cluster.other();
          int follower = 6 - leader - cluster.controller();
          Uuid topic;
          try (TestClient client = cluster.client(leader)) {
            topic = Requests.createTopicOn(client, "t", List.of(leader, follower));
          }
          List<Uuid> directories = cluster.image(leader).broker(leader).orElseThrow().directories();
          try (TestClient client = cluster.client(leader);
              TestClient other = cluster.client(follower);
              TestClient producer = cluster.client(leader)) {
            Sequence sequence = new Sequence(producer, topic, Requests.newProducerId(producer));
            sequence.send(cluster, 50);
            assertThat(places(client, "t")).isEqualTo(Map.of("/a", false));
            assertThat(move(client, "t", 0, "/b")).isEqualTo(Errors.NONE);
            sequence.send(cluster, 50);
            await(cluster, client, "/b");
            assertThat(move(other, "t", 0, "/b")).isEqualTo(Errors.NONE);
            sequence.send(cluster, 50);
            await(cluster, other, "/b");
            assertThat(move(client, "t", 0, "/a")).isEqualTo(Errors.NONE);
            sequence.send(cluster, 50);
            await(cluster, client, "/a");
            cluster.await(
                "the cluster knows where it is",
                SOON_MS,
                () ->
                    cluster
                        .image(leader)
                        .partition(topic, 0)
                        .orElseThrow()
                        .directoryOf(leader)
                        .equals(directories.getFirst()));
            cluster.await(
                "both are in sync",
                SOON_MS,
                () -> cluster.image(leader).partition(topic, 0).orElseThrow().isr().size() == 2);
            assertThat(Requests.fetchAll(client, topic, 0))
                .extracting(Requests.Fetched::value)
                .isEqualTo(sequence.sent);
          }
          // Only one directory has the partition, also after a restart.
          cluster.kill(leader);
          cluster.begin(leader).join();
          cluster.await(
              "it is in sync again",
              SOON_MS,
              () -> cluster.image(leader).partition(topic, 0).orElseThrow().isr().size() == 2);
          try (TestClient client = cluster.client(leader)) {
            await(cluster, client, "/a");
          }
        });
  }

  /** Sends numbers until they are acknowledged, as an idempotent producer does. */
  private static final class Sequence {
    final List<String> sent = new ArrayList<>();
    private final TestClient client;
    private final Uuid topic;
    private final long producerId;

    Sequence(TestClient client, Uuid topic, long producerId) {
      this.client = client;
      this.topic = topic;
      this.producerId = producerId;
    }

    void send(SimulatedCluster cluster, int count) {
      for (int i = 0; i < count; i++) {
        String value = "value " + sent.size();
        cluster.await(value + " is acknowledged", SOON_MS, () -> isTaken(value));
        sent.add(value);
      }
    }

    private boolean isTaken(String value) {
      try {
        Errors error =
            Errors.forCode(
                Requests.produce(client, topic, 0, producerId, sent.size(), List.of(value))
                    .errorCode());
        assertThat(error)
            .isIn(
                Errors.NONE,
                Errors.NOT_LEADER_OR_FOLLOWER,
                Errors.KAFKA_STORAGE_ERROR,
                Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                Errors.NOT_ENOUGH_REPLICAS);
        return error == Errors.NONE;
      } catch (IOException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  private interface Body {
    void run(SimulatedWorld world) throws Exception;
  }

  private static void standalone(Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    assertThat(world.run(() -> body.run(world))).isEqualTo(RunEnd.FINISHED);
  }

  private static Node start(SimulatedWorld world) throws Exception {
    return Node.start(world, NodeCatalog.SETTINGS.parse(TWO));
  }

  @Test
  void aSlowMoveIsSeenGoesOnAfterAStartAndCanBeGivenUp() {
    standalone(world -> {
      try (Node node = start(world);
          TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
        Uuid topic = Requests.createTopic(client, "t", 1, Map.of());
        for (int i = 0; i < 20; i++) {
          assertThat(Requests.produce(client, topic, 0, -1, 200_000)).isEqualTo(Errors.NONE);
        }
        assertThat(limit(client, "1000")).isEqualTo(Errors.NONE);
        assertThat(move(client, "t", 0, "/b")).isEqualTo(Errors.NONE);
        assertThat(places(client, "t")).isEqualTo(Map.of("/a", false, "/b", true));
        assertThat(move(client, "t", 0, "/a")).isEqualTo(Errors.NONE);
        assertThat(places(client, "t")).isEqualTo(Map.of("/a", false));
        assertThat(move(client, "t", 0, "/b")).isEqualTo(Errors.NONE);
      }
      try (Node node = start(world);
          TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
        node.awaitReady();
        assertThat(places(client, "t")).isEqualTo(Map.of("/a", false, "/b", true));
        assertThat(limit(client, "100000000")).isEqualTo(Errors.NONE);
        while (!places(client, "t").equals(Map.of("/b", false))) {
          world.threads().sleep(10_000_000);
        }
        Uuid topic = node.image().topicByName("t").orElseThrow().id();
        assertThat(Requests.fetchAll(client, topic, 0)).hasSize(20);
      }
    });
  }

  /** The old disk fails as the replica leaves it, and replicas on a failed disk count as lost. */
  @Test
  void whatHasLeftADirectoryThatFailsIsServedOn() {
    standalone(world -> {
      try (Node node = start(world);
          TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
        Uuid topic = Requests.createTopic(client, "t", 1, Map.of());
        assertThat(move(client, "t", 0, "/b")).isEqualTo(Errors.NONE);
        List<Uuid> directories = node.image().broker(1).orElseThrow().directories();
        awaitPlace(world, node, topic, directories.get(1));
        assertThat(Requests.produce(client, topic, 0, -1, 10)).isEqualTo(Errors.NONE);
        world.disk().failNext(DiskOperation.RENAME, Path.of("/b/t-0")::equals);
        assertThat(move(client, "t", 0, "/a")).isEqualTo(Errors.NONE);
        awaitPlace(world, node, topic, directories.getFirst());
        while (node.image().broker(1).orElseThrow().directories().size() == 2) {
          world.threads().sleep(1_000_000);
        }
        assertThat(node.image().partition(topic, 0).orElseThrow().leader()).isEqualTo(1);
        assertThat(Requests.produce(client, topic, 0, -1, 10)).isEqualTo(Errors.NONE);
        assertThat(Requests.fetchAll(client, topic, 0)).hasSize(2);
      }
    });
  }

  /**
   * Moves the only replica of a new topic to {@code /b} while no controller is active, so that the
   * metadata still names {@code /a}.
   */
  private static Uuid moveUnreported(SimulatedCluster cluster) throws IOException {
    Uuid topic;
    try (TestClient client = cluster.client(1)) {
      topic = Requests.createTopicOn(client, "t", List.of(1));
      assertThat(Requests.produce(client, topic, 0, -1, 10)).isEqualTo(Errors.NONE);
      cluster.crash(2);
      cluster.crash(3);
      assertThat(move(client, "t", 0, "/b")).isEqualTo(Errors.NONE);
      await(cluster, client, "/b");
    }
    return topic;
  }

  private static void crashAfterCheckpoints(SimulatedCluster cluster) {
    cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(70));
    cluster.crash(1);
  }

  private static void awaitReportedAsLost(SimulatedCluster cluster, Uuid topic) {
    cluster.await(
        "the controller knows that the replica is missing",
        SOON_MS,
        () -> {
          PartitionImage partition = cluster.newest().partition(topic, 0).orElseThrow();
          return partition.needsRepair(1) && partition.leader() == PartitionImage.NO_LEADER;
        });
    assertThat(diskOfNodeOne(cluster).exists(Path.of("/a/t-0"))).isFalse();
  }

  private static SimulatedDisk diskOfNodeOne(SimulatedCluster cluster) {
    return cluster.world().machine(SimulatedCluster.machine(1)).disk();
  }

  @Test
  void aReplicaWhoseNewDirectoryFailsBeforeItIsReportedKeepsItsRecords() {
    SimulatedCluster.run(
        1,
        NODES,
        TWO,
        cluster -> {
          Uuid topic = moveUnreported(cluster);
          crashAfterCheckpoints(cluster);
          diskOfNodeOne(cluster).failAlways(DiskOperation.RENAME, path -> path.startsWith("/b"));

          cluster.startAll();
          awaitReportedAsLost(cluster, topic);

          cluster.crash(1);
          diskOfNodeOne(cluster).heal();
          cluster.begin(1).join();
          // A directory that was away may have an older copy, so an operator must confirm it.
          cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(1));
          try (TestClient client = cluster.client(cluster.controller())) {
            assertThat(Requests.electUncleanly(client, "t")).isEqualTo(Errors.NONE);
          }
          cluster.await(
              "it leads again",
              SOON_MS,
              () -> cluster.image(1).partition(topic, 0).orElseThrow().leader() == 1);
          try (TestClient client = cluster.client(1)) {
            await(cluster, client, "/b");
            assertThat(Requests.fetchAll(client, topic, 0)).hasSize(1);
          }
        });
  }

  @Test
  void aReplicaWhoseNewDirectoryIsRemovedBeforeItIsReportedDoesNotBeginEmpty() {
    SimulatedCluster.run(
        1,
        NODES,
        TWO,
        cluster -> {
          Uuid topic = moveUnreported(cluster);
          crashAfterCheckpoints(cluster);
          cluster.change(1, "log.dirs", "/a,/c");

          cluster.startAll();

          awaitReportedAsLost(cluster, topic);
          try (TestClient client = cluster.client(cluster.controller())) {
            assertThat(Requests.electUncleanly(client, "t")).isEqualTo(Errors.NONE);
          }
          cluster.await("it serves again", SOON_MS, () -> log(cluster, topic).isPresent());
          assertThat(log(cluster, topic).orElseThrow().view().logEndOffset())
              .as("no offset is used twice")
              .isEqualTo(1);
        });
  }

  @Test
  void aFolderThatAnOperatorMovesBackKeepsTheStartOffsetOfItsLastDirectory() {
    SimulatedCluster.run(
        1,
        NODES,
        TWO,
        cluster -> {
          Uuid topic = moveUnreported(cluster);
          log(cluster, topic).orElseThrow().raiseStartOffset(1);
          crashAfterCheckpoints(cluster);
          diskOfNodeOne(cluster).rename(Path.of("/b/t-0"), Path.of("/a/t-0"));

          cluster.startAll();

          cluster.await("it is open", SOON_MS, () -> log(cluster, topic).isPresent());
          assertThat(log(cluster, topic).orElseThrow().view().logStartOffset()).isEqualTo(1);
        });
  }

  @Test
  void aReplicaThatIsCopiedAgainIntoTheTargetOfItsMoveLeavesNoFutureLog() {
    SimulatedCluster.run(
        1,
        NODES,
        TWO,
        cluster -> {
          Uuid topic;
          try (TestClient leader = cluster.client(2);
              TestClient follower = cluster.client(1)) {
            topic = Requests.createTopicOn(leader, "t", List.of(2, 1));
            for (int i = 0; i < 20; i++) {
              assertThat(Requests.produce(leader, topic, 0, -1, 200_000)).isEqualTo(Errors.NONE);
            }
            assertThat(limit(follower, "1000")).isEqualTo(Errors.NONE);
            assertThat(move(follower, "t", 0, "/b")).isEqualTo(Errors.NONE);
            assertThat(places(follower, "t")).isEqualTo(Map.of("/a", false, "/b", true));
          }
          cluster.stop(1);
          cluster.change(1, "log.dirs", "/b");

          cluster.begin(1).join();

          cluster.await(
              "it has all records again",
              SOON_MS,
              () -> log(cluster, topic).filter(it -> it.view().logEndOffset() == 20).isPresent());
          assertThat(diskOfNodeOne(cluster).list(Path.of("/b")))
              .noneMatch(name -> name.toString().endsWith("-future"));
        });
  }

  private static Optional<PartitionLog> log(SimulatedCluster cluster, Uuid topic) {
    return cluster.parts(1).replicas().all().stream()
        .filter(replica -> replica.id().topicId().equals(topic))
        .map(Replica::log)
        .findFirst();
  }

  @Test
  void theOldDirectoryForgetsAReplicaOnceTheMetadataNamesTheNewOne() {
    standalone(world -> {
      try (Node node = start(world);
          TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
        Uuid topic = Requests.createTopic(client, "t", 1, Map.of());
        assertThat(move(client, "t", 0, "/b")).isEqualTo(Errors.NONE);
        awaitPlace(world, node, topic, node.image().broker(1).orElseThrow().directories().get(1));
        world.threads().sleep(TimeUnit.SECONDS.toNanos(70));

        assertThat(recoveryPoints(world, "/b")).contains(topic.toString());
        assertThat(recoveryPoints(world, "/a")).doesNotContain(topic.toString());
      }
    });
  }

  private static String recoveryPoints(SimulatedWorld world, String directory) throws IOException {
    return new String(
        world.disk().content(Path.of(directory, "recovery-point-offset-checkpoint")), UTF_8);
  }

  private static void awaitPlace(SimulatedWorld world, Node node, Uuid topic, Uuid directory) {
    for (int ms = 0;
        !node.image().partition(topic, 0).orElseThrow().directoryOf(1).equals(directory);
        ms++) {
      assertThat(ms).as("milliseconds until it is there").isLessThan(SOON_MS);
      world.threads().sleep(1_000_000);
    }
  }

  private static Errors limit(TestClient client, String bytesPerSecond) throws IOException {
    return Requests.alterBroker(
        client, "", "replica.alter.log.dirs.io.max.bytes.per.second", bytesPerSecond);
  }

  @Test
  void aCordonedDirectoryTakesNothingNew() {
    standalone(world -> {
      try (Node node = start(world);
          TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
        assertThat(cordon(client, "/a")).isEqualTo(Errors.NONE);
        awaitCordoned(world, node, 1);
        Uuid topic = Requests.createTopic(client, "t", 3, Map.of());
        assertThat(places(client, "t")).isEqualTo(Map.of("/b", false));
        assertThat(Requests.produce(client, topic, 0, -1, 10)).isEqualTo(Errors.NONE);
        assertThat(move(client, "t", 0, "/a")).isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT);
        assertThat(cordon(client, "*")).isEqualTo(Errors.NONE);
        awaitCordoned(world, node, 2);
        assertThat(Requests.tryCreateTopic(client, "u"))
            .isEqualTo(Errors.INVALID_REPLICATION_FACTOR);
        assertThat(Requests.produce(client, topic, 0, -1, 10)).isEqualTo(Errors.NONE);
        assertThat(cordon(client, "")).isEqualTo(Errors.NONE);
        awaitCordoned(world, node, 0);
        assertThat(move(client, "t", 0, "/a")).isEqualTo(Errors.NONE);
      }
    });
  }

  private static Errors cordon(TestClient client, String directories) throws IOException {
    return Requests.alterBroker(client, "1", "cordoned.log.dirs", directories);
  }

  private static void awaitCordoned(SimulatedWorld world, Node node, int count) {
    while (node.image().broker(1).orElseThrow().cordoned().size() != count) {
      world.threads().sleep(1_000_000);
    }
  }

  @Test
  void whatCannotBeIsAnErrorCode() {
    standalone(world -> {
      try (Node node = start(world);
          TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
        var _ = Requests.createTopic(client, "t", 1, Map.of());
        assertThat(move(client, "t", 0, "/c")).isEqualTo(Errors.LOG_DIR_NOT_FOUND);
        assertThat(move(client, "t", 0, "\0")).isEqualTo(Errors.LOG_DIR_NOT_FOUND);
        assertThat(move(client, "t", 1, "/b")).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(move(client, "t", 0, "/a")).isEqualTo(Errors.NONE);
        assertThat(places(client, "t")).isEqualTo(Map.of("/a", false));
      }
    });
  }
}
