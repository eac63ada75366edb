package io.barnabas.clusters.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All nodes are moved in two passes at once, so that no replica counts as complete. */
class CopiedDirectoriesTest {
  private static final List<Integer> NODES = List.of(1, 2, 3);
  private static final Path DATA = Path.of("/data");
  private static final Path FIRST_PASS = Path.of("/first-pass");

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void allRecordsAreServedWithoutACommand(int replicas) {
    SimulatedCluster.run(
        1,
        NODES.size(),
        cluster -> {
          Uuid topic = cluster.createTopic("t", 1, replicas);
          produce(cluster, topic);
          Map<Integer, DirectoryCopy> firstPass = new HashMap<>();
          for (int node : NODES) {
            firstPass.put(node, DirectoryCopy.of(disk(cluster, node), DATA));
          }
          produce(cluster, topic);
          List<Requests.Fetched> before = fetch(cluster, topic);
          for (int node : NODES) {
            cluster.stop(node);
            Disk disk = disk(cluster, node);
            Objects.requireNonNull(firstPass.get(node)).restoreIn(disk, FIRST_PASS);
            for (Path name : disk.list(FIRST_PASS)) {
              if (!disk.exists(DATA.resolve(name))) {
                disk.rename(FIRST_PASS.resolve(name), DATA.resolve(name));
              }
            }
          }

          cluster.startAll();

          cluster.await(
              "all are in sync",
              20_000,
              () ->
                  state(cluster, topic).isr().size() == replicas
                      && state(cluster, topic).leader() != PartitionImage.NO_LEADER);
          cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(1));
          assertThat(fetch(cluster, topic)).isNotEmpty().isEqualTo(before);
          assertThat(disk(cluster, state(cluster, topic).leader()).list(DATA).toString())
              .containsPattern("write-ahead\\.\\S+-damaged");
        });
  }

  /** The first record starts the journal, and the second goes through it. */
  private static void produce(SimulatedCluster cluster, Uuid topic) throws IOException {
    try (TestClient client = cluster.client(state(cluster, topic).leader())) {
      for (int i = 0; i < 2; i++) {
        cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(1));
        assertThat(Requests.produce(client, topic, 0, -1, 100)).isEqualTo(Errors.NONE);
      }
    }
  }

  private static List<Requests.Fetched> fetch(SimulatedCluster cluster, Uuid topic)
      throws IOException {
    try (TestClient client = cluster.client(state(cluster, topic).leader())) {
      return Requests.fetchAll(client, topic, 0);
    }
  }

  private static Disk disk(SimulatedCluster cluster, int node) {
    return cluster.world().machine(SimulatedCluster.machine(node)).disk();
  }

  private static PartitionImage state(SimulatedCluster cluster, Uuid topic) {
    return cluster.newest().partition(topic, 0).orElseThrow();
  }
}
