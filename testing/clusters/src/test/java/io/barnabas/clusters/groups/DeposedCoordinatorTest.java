package io.barnabas.clusters.groups;

import static io.barnabas.clusters.groups.GroupRequests.ask;
import static io.barnabas.clusters.groups.GroupRequests.coordinator;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.fixtures.TransactionalClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** A group's coordinator is cut off from the other nodes, and clients still reach it. */
class DeposedCoordinatorTest {
  private static final int LONG_MS = 60_000;
  private static final String GROUP = "g";
  private static final String TOPIC = "t";
  private static final Map<String, String> SETTINGS =
      Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1");

  @Test
  void itGivesOutNoStableOffsetThatItsSuccessorHasReplaced() {
    SimulatedCluster.run(
        1,
        3,
        SETTINGS,
        cluster -> {
          new TransactionalClient(cluster, "producer").initialise();
          int deposed = withFirstOffset(cluster);
          assertThat(offset(fetch(cluster, deposed, true))).isEqualTo(1);
          cluster.silence(deposed);
          cluster.await(
              "another node takes a commit",
              LONG_MS,
              () -> coordinator(cluster) != deposed && commits(cluster, 2));
          assertThat(offset(fetch(cluster, deposed, false))).as("not stable").isEqualTo(1);
          assertThat(Errors.forCode(fetch(cluster, deposed, true).errorCode()))
              .isEqualTo(Errors.NOT_COORDINATOR);
          assertThat(offset(fetch(cluster, coordinator(cluster), true))).isEqualTo(2);
        });
  }

  @Test
  void withoutAQuorumItBelievesAReplicaThatKnowsItsSuccessor() {
    SimulatedCluster.run(
        1,
        3,
        SETTINGS,
        cluster -> {
          new TransactionalClient(cluster, "producer").initialise();
          int deposed = withFirstOffset(cluster);
          cluster.quorum().hang(deposed);
          cluster.silence(deposed);
          cluster.await(
              "another node takes a commit",
              LONG_MS,
              () -> coordinator(cluster) != deposed && commits(cluster, 2));
          cluster.heal(deposed);
          assertThat(Errors.forCode(fetch(cluster, deposed, true).errorCode()))
              .isEqualTo(Errors.NOT_COORDINATOR);
          assertThat(offset(fetch(cluster, deposed, false))).as("not stable").isEqualTo(1);
        });
  }

  @Test
  void theOtherReplicasConfirmACoordinatorWhileThereIsNoQuorum() {
    SimulatedCluster.run(
        1,
        3,
        SETTINGS,
        cluster -> {
          new TransactionalClient(cluster, "producer").initialise();
          int coordinator = withFirstOffset(cluster);
          List.of(1, 2, 3).forEach(cluster.quorum()::hang);
          assertThat(offset(fetch(cluster, coordinator, true))).isEqualTo(1);
          cluster.kill(coordinator % 3 + 1);
          assertThat(Errors.forCode(fetch(cluster, coordinator, true).errorCode()))
              .as("without one of them")
              .isEqualTo(Errors.NOT_COORDINATOR);
        });
  }

  @Test
  void theQuorumConfirmsACoordinatorWhileAReplicaIsDown() {
    SimulatedCluster.run(
        1,
        3,
        SETTINGS,
        cluster -> {
          new TransactionalClient(cluster, "producer").initialise();
          int coordinator = withFirstOffset(cluster);
          cluster.kill(
              Stream.of(1, 2, 3)
                  .filter(node -> node != coordinator && node != cluster.controller())
                  .findFirst()
                  .orElseThrow());
          assertThat(offset(fetch(cluster, coordinator, true))).isEqualTo(1);
        });
  }

  @Test
  void aClusterWithoutTransactionsRespondsWithoutOtherReplicas() {
    SimulatedCluster.run(
        1,
        3,
        SETTINGS,
        cluster -> {
          int coordinator = withFirstOffset(cluster);
          cluster.silence(coordinator);
          assertThat(offset(fetch(cluster, coordinator, true))).isEqualTo(1);
        });
  }

  /** Commits the offset 1, and returns the group's coordinator. */
  private static int withFirstOffset(SimulatedCluster cluster) throws IOException {
    cluster.createTopic(TOPIC, 1, 3);
    GroupRequests.awaitCoordinator(cluster);
    cluster.await("the coordinator takes a commit", LONG_MS, () -> commits(cluster, 1));
    return coordinator(cluster);
  }

  private static boolean commits(SimulatedCluster cluster, long offset) {
    return GroupRequests.commits(cluster, GROUP, TOPIC, offset);
  }

  private static OffsetFetchResponseData fetch(SimulatedCluster cluster, int node, boolean stable) {
    OffsetFetchRequestTopic topic =
        new OffsetFetchRequestTopic().setName(TOPIC).setPartitionIndexes(List.of(0));
    OffsetFetchRequestData request =
        new OffsetFetchRequestData()
            .setGroupId(GROUP)
            .setTopics(List.of(topic))
            .setRequireStable(stable);
    return (OffsetFetchResponseData) ask(cluster, node, ApiKeys.OFFSET_FETCH, 7, request);
  }

  private static long offset(OffsetFetchResponseData response) {
    assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
    return response.topics().getFirst().partitions().getFirst().committedOffset();
  }
}
