package io.barnabas.clusters.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.seeds.Seeds;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two partitions leave a node and one of them returns, while the node is still deleting the other.
 * The returned replica is in the ISR at once, with its old log.
 */
@Tag("seeded")
class ReturningReplicaTest {
  private static final int SOON_MS = 20_000;
  private static final int DELETION_MICROS = 300_000;
  private static final List<Integer> ALL = List.of(1, 2, 3);
  private static final int RETURNS = 2;

  private static PartitionImage partition(SimulatedCluster cluster, Uuid topic) {
    return cluster.image(RETURNS).partition(topic, 0).orElseThrow();
  }

  @Test
  void aReplicaThatIsInSyncAgainIsNotDeletedForItsEarlierLeave() {
    for (long seed : Seeds.scaled(8)) {
      SimulatedCluster.run(seed, ALL.size(), ReturningReplicaTest::leaveAndReturn);
    }
  }

  private static void leaveAndReturn(SimulatedCluster cluster) throws Exception {
    try (TestClient client = cluster.client(1)) {
      Uuid kept = Requests.createTopicOn(client, "kept", ALL);
      List<String> others = List.of("a", "b", "c");
      for (String other : others) {
        Requests.createTopicOn(client, other, ALL);
      }
      assertThat(Requests.produce(client, kept, 0, -1, -1, List.of("acknowledged")).errorCode())
          .isZero();
      cluster
          .world()
          .machine(SimulatedCluster.machine(RETURNS))
          .disk()
          .hang(DelayRange.ofMicros(DELETION_MICROS, DELETION_MICROS), path -> isOf(others, path));
      // The deletion of the first keeps the node's worker busy, so it takes the rest in one pass.
      for (String topic : List.of("a", "b", "kept", "c")) {
        Requests.move(client, topic, List.of(1, 3));
      }
      cluster.await(
          "the first is deleted",
          SOON_MS,
          () -> cluster.parts(RETURNS).replicas().all().size() < 3);
      Requests.move(client, "kept", ALL);
      cluster.await(
          "it is in sync", SOON_MS, () -> partition(cluster, kept).isr().contains(RETURNS));
      TopicIdPartition id = new TopicIdPartition(kept, 0, "kept");
      cluster.await(
          "the others are deleted",
          SOON_MS,
          () -> {
            assertThat(
                    cluster.parts(RETURNS).replicas().get(id).map(it -> it.view().logEndOffset()))
                .as("the log of a replica in sync")
                .contains(1L);
            return cluster.parts(RETURNS).replicas().all().size() == 1;
          });
    }
  }

  private static boolean isOf(List<String> topics, Path path) {
    return topics.stream().anyMatch(topic -> path.toString().contains("/" + topic + "-0"));
  }
}
