package io.barnabas.clusters.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.ClusterVersion;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Three whole nodes, one of which gets an empty disk. */
class ReplacedDiskTest {
  private static final int NODES = 3;
  private static final int PARTITIONS = 6;
  private static final Path DATA = Path.of("/data");

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void itsReplicasAreInSyncAgainInTheNewDirectory(long seed) {
    SimulatedCluster.run(
        seed,
        NODES,
        cluster -> {
          Uuid topic = cluster.createTopic("t", PARTITIONS, NODES);
          int victim = cluster.other();
          Uuid before = directory(cluster, victim);
          cluster.kill(victim);
          cluster.await("it is fenced", 1_000, () -> cluster.isFenced(victim));
          DirectoryCopy.clear(
              cluster.world().machine(SimulatedCluster.machine(victim)).disk(), DATA);
          cluster.begin(victim).join();
          Uuid after = directory(cluster, victim);
          assertThat(after).isNotEqualTo(before);
          cluster.await(
              "all are in sync",
              10_000,
              () -> states(cluster, topic).stream().allMatch(p -> p.isr().size() == NODES));
          assertThat(states(cluster, topic)).allMatch(p -> p.directoryOf(victim).equals(after));
        });
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void whatNoOtherHasIsServedAgainWhenTheOldDiskIsBack(long seed) {
    SimulatedCluster.run(
        seed,
        NODES,
        cluster -> {
          Uuid topic = cluster.createTopic("t", PARTITIONS, 1);
          int victim = cluster.other();
          Disk disk = cluster.world().machine(SimulatedCluster.machine(victim)).disk();
          end(cluster, victim);
          DirectoryCopy whole = DirectoryCopy.of(disk, DATA);
          DirectoryCopy.clear(disk, DATA);
          cluster.begin(victim).join();
          cluster.await("it takes part", 10_000, () -> cluster.takesPart(victim));
          assertThat(ledBy(cluster, topic, victim)).isZero();
          end(cluster, victim);
          whole.restore(disk);
          cluster.begin(victim).join();
          cluster.await(
              "it leads what it led",
              10_000,
              () -> ledBy(cluster, topic, victim) == PARTITIONS / NODES);
        });
  }

  /** The old disk may never come back, and the other partitions must not be deleted for that. */
  @ParameterizedTest
  @EnumSource
  void anUncleanElectionBeginsASingleReplicaAgainOnTheNewDisk(ClusterVersion version) {
    SimulatedCluster.run(
        1,
        NODES,
        cluster -> {
          version.applyTo(cluster);
          Uuid topic = cluster.createTopic("t", NODES, 1);
          for (int partition = 0; partition < NODES; partition++) {
            write(cluster, topic, partition, "old");
          }
          int victim = leader(cluster, topic, 0);
          cluster.stop(victim);
          DirectoryCopy.clear(
              cluster.world().machine(SimulatedCluster.machine(victim)).disk(), DATA);
          cluster.begin(victim).join();
          cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(20));
          assertThat(leader(cluster, topic, 0)).isEqualTo(PartitionImage.NO_LEADER);

          try (TestClient client = cluster.client(cluster.controller())) {
            assertThat(Requests.electUncleanly(client, "t")).isEqualTo(Errors.NONE);
          }

          write(cluster, topic, 0, "new");
          end(cluster, victim);
          cluster.begin(victim).join();
          write(cluster, topic, 0, "after a restart");
          assertThat(values(cluster, topic, 0)).containsExactly("new", "after a restart");
          assertThat(values(cluster, topic, 1)).containsExactly("old");
          assertThat(values(cluster, topic, 2)).containsExactly("old");
        });
  }

  private static int leader(SimulatedCluster cluster, Uuid topic, int partition) {
    return cluster.newest().partition(topic, partition).orElseThrow().leader();
  }

  /** The pause lets the leader open its log. */
  private static void write(SimulatedCluster cluster, Uuid topic, int partition, String value)
      throws IOException {
    cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(2));
    try (TestClient client = cluster.client(leader(cluster, topic, partition))) {
      long producer = Requests.newProducerId(client);
      var response = Requests.produce(client, topic, partition, producer, 0, List.of(value));
      assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
    }
  }

  private static List<String> values(SimulatedCluster cluster, Uuid topic, int partition)
      throws IOException {
    try (TestClient client = cluster.client(leader(cluster, topic, partition))) {
      return Requests.fetchAll(client, topic, partition).stream()
          .map(Requests.Fetched::value)
          .toList();
    }
  }

  private static void end(SimulatedCluster cluster, int node) {
    cluster.kill(node);
    cluster.await("it is fenced", 1_000, () -> cluster.isFenced(node));
  }

  private static long ledBy(SimulatedCluster cluster, Uuid topic, int node) {
    return states(cluster, topic).stream().filter(each -> each.leader() == node).count();
  }

  private static Uuid directory(SimulatedCluster cluster, int node) {
    return cluster.image(cluster.controller()).broker(node).orElseThrow().directories().getFirst();
  }

  private static Collection<PartitionImage> states(SimulatedCluster cluster, Uuid topic) {
    return cluster.image(cluster.controller()).topicById(topic).orElseThrow().partitions().values();
  }
}
