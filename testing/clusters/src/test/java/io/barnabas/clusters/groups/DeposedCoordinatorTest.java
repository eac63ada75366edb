package io.barnabas.clusters.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.fixtures.TransactionalClient;
import io.barnabas.metadata.ClusterImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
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
    FindCoordinatorRequestData request = new FindCoordinatorRequestData().setKey(GROUP);
    cluster.await(
        "the group has a coordinator",
        LONG_MS,
        () ->
            ask(cluster, 1, ApiKeys.FIND_COORDINATOR, 3, request)
                    instanceof FindCoordinatorResponseData found
                && found.errorCode() == Errors.NONE.code());
    cluster.await("the coordinator takes a commit", LONG_MS, () -> commits(cluster, 1));
    return coordinator(cluster);
  }

  private static int coordinator(SimulatedCluster cluster) {
    ClusterImage image = cluster.newest();
    Uuid offsets = image.topicByName(Topic.GROUP_METADATA_TOPIC_NAME).orElseThrow().id();
    return image.partition(offsets, 0).orElseThrow().leader();
  }

  private static boolean commits(SimulatedCluster cluster, long offset) {
    OffsetCommitRequestTopic topic =
        new OffsetCommitRequestTopic()
            .setName(TOPIC)
            .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(offset)));
    OffsetCommitRequestData request =
        new OffsetCommitRequestData().setGroupId(GROUP).setTopics(List.of(topic));
    OffsetCommitResponseData response =
        (OffsetCommitResponseData)
            ask(cluster, coordinator(cluster), ApiKeys.OFFSET_COMMIT, 8, request);
    return response.topics().getFirst().partitions().getFirst().errorCode() == Errors.NONE.code();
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

  private static ApiMessage ask(
      SimulatedCluster cluster, int node, ApiKeys api, int version, ApiMessage request) {
    try (TestClient client = cluster.client(node)) {
      return client.call(api, version, request, ApiMessage.class);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
