package io.barnabas.clusters.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.StartupException;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.server.Node;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.SimulatedDisk;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A disk that fails ends the node or takes its own replicas, whatever the node is doing. */
class FailedDiskTest {
  private static final int NODES = 3;
  private static final long SECOND_NANOS = 1_000_000_000;

  @Test
  void aStartThatWaitsForOthersEndsWhenItsDiskFails() {
    SimulatedCluster.run(
        1,
        NODES,
        cluster -> {
          for (int node = 1; node <= NODES; node++) {
            cluster.crash(node);
          }
          CompletableFuture<Node> started = cluster.begin(1);
          cluster.world().threads().sleep(SECOND_NANOS);
          cluster
              .world()
              .machine(SimulatedCluster.machine(1))
              .disk()
              .failNext(DiskOperation.RENAME);
          cluster.await("the start has ended", 120_000, started::isDone);
          assertThatThrownBy(started::join)
              .hasCauseInstanceOf(StartupException.class)
              .hasMessageContaining("The data directory /data has failed: Input/output error");
        });
  }

  @Test
  void aSecondDiskThatFailsDuringAStartKeepsItsReplicas() {
    SimulatedCluster.run(
        1,
        NODES,
        Map.of("log.dirs", "/a,/b"),
        cluster -> {
          cluster.createTopic("t", 2, NODES);
          SimulatedDisk disk = cluster.world().machine(SimulatedCluster.machine(1)).disk();
          Supplier<Boolean> hasReplica =
              () -> disk.exists(Path.of("/b/t-0")) || disk.exists(Path.of("/b/t-1"));
          cluster.world().threads().sleep(SECOND_NANOS);
          assertThat(hasReplica.get()).isTrue();
          for (int node = 1; node <= NODES; node++) {
            cluster.crash(node);
          }
          CompletableFuture<Node> started = cluster.begin(1);
          cluster.world().threads().sleep(SECOND_NANOS);
          disk.failAlways(DiskOperation.APPEND, path -> path.startsWith("/b"));
          // By then the node has tried to write its reserve.
          cluster.world().threads().sleep(5 * SECOND_NANOS);

          cluster.begin(2).join();
          started.join();
          cluster.world().threads().sleep(SECOND_NANOS);

          assertThat(cluster.parts(1).directories().failedDirectoryIds()).hasSize(1);
          assertThat(hasReplica.get()).as("%s", disk.list(Path.of("/b"))).isTrue();
        });
  }

  @Test
  void anOnlyReplicaLeadsAgainAfterItsDiskWasUnwritableForOneStart() {
    SimulatedCluster.run(
        1,
        NODES,
        Map.of("log.dirs", "/a,/b"),
        cluster -> {
          cluster.createTopic("t", 2 * NODES, 1);
          cluster.world().threads().sleep(SECOND_NANOS);
          SimulatedDisk disk = cluster.world().machine(SimulatedCluster.machine(1)).disk();
          cluster.crash(1);
          disk.failAlways(DiskOperation.APPEND, path -> path.toString().startsWith("/b/broker.ep"));
          cluster.begin(1).join();
          cluster.world().threads().sleep(SECOND_NANOS);
          assertThat(cluster.parts(1).directories().failedDirectoryIds()).hasSize(1);

          cluster.crash(1);
          disk.heal();
          var restarted = cluster.begin(1).join();
          // If node 1 is the active controller again, the other brokers must first reconnect to it.
          cluster.world().threads().sleep(SECOND_NANOS);
          ClusterImage image = restarted.image();

          assertThat(image.topicByName("t").orElseThrow().partitions().values())
              .hasSize(2 * NODES)
              .noneMatch(partition -> partition.trust().mayHaveOlderFiles())
              .noneMatch(partition -> partition.leader() == PartitionImage.NO_LEADER);
        });
  }
}
