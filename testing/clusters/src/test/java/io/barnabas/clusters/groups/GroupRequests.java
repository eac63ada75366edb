package io.barnabas.clusters.groups;

import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.ClusterImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Requests to a cluster whose offsets topic has one partition, and so one group coordinator. */
final class GroupRequests {
  private static final int LIMIT_MS = 60_000;

  private GroupRequests() {}

  /** The first request for a coordinator creates the offsets topic. */
  static void awaitCoordinator(SimulatedCluster cluster) {
    FindCoordinatorRequestData request = new FindCoordinatorRequestData().setKey("any");
    cluster.await(
        "groups have a coordinator",
        LIMIT_MS,
        () ->
            ask(cluster, 1, ApiKeys.FIND_COORDINATOR, 3, request)
                    instanceof FindCoordinatorResponseData found
                && found.errorCode() == Errors.NONE.code());
  }

  static int coordinator(SimulatedCluster cluster) {
    ClusterImage image = cluster.newest();
    Uuid offsets = image.topicByName(Topic.GROUP_METADATA_TOPIC_NAME).orElseThrow().id();
    return image.partition(offsets, 0).orElseThrow().leader();
  }

  /** Whether the coordinator takes a commit for partition 0 from a consumer without membership. */
  static boolean commits(SimulatedCluster cluster, String group, String topic, long offset) {
    OffsetCommitRequestTopic committed =
        new OffsetCommitRequestTopic()
            .setName(topic)
            .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(offset)));
    OffsetCommitRequestData request =
        new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(committed));
    OffsetCommitResponseData response =
        (OffsetCommitResponseData)
            ask(cluster, coordinator(cluster), ApiKeys.OFFSET_COMMIT, 8, request);
    return response.topics().getFirst().partitions().getFirst().errorCode() == Errors.NONE.code();
  }

  static ApiMessage ask(
      SimulatedCluster cluster, int node, ApiKeys api, int version, ApiMessage request) {
    try (TestClient client = cluster.client(node)) {
      return client.call(api, version, request, ApiMessage.class);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
