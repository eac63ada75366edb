package io.barnabas.queues.group;

import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Call;
import io.barnabas.net.peers.PeerLimits;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Asks the coordinator of a share group which topics the group reads. Thread-safe. */
public final class ShareGroupTopics implements AutoCloseable {
  private static final String CLIENT_ID = "barnabas-share-topics-";
  private static final short VERSION = 0;
  private static final int TIMEOUT_MS = 5_000;

  private final Supplier<ClusterImage> images;
  private final InternalClient.Brokers brokers;

  /** Creates the client, which connects at its first request. */
  public ShareGroupTopics(Supplier<ClusterImage> images, InternalClient client) {
    this.images = images;
    brokers = client.toBrokers(CLIENT_ID, PeerLimits.forClients());
  }

  /**
   * Asks the group's coordinator for the names of the topics in which a share group has state. The
   * result is empty for an unknown group, and the future fails if the coordinator is unavailable.
   */
  public CompletableFuture<Set<String>> topicsOfGroup(String group) {
    ClusterImage image = images.get();
    if (image.topicByName(Topic.GROUP_METADATA_TOPIC_NAME).isEmpty()) {
      return CompletableFuture.completedFuture(Set.of());
    }
    var request = new DescribeShareGroupOffsetsRequestData();
    request
        .groups()
        .add(
            new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup()
                .setGroupId(group)
                .setTopics(null));
    int coordinator = Coordinator.nodeOf(image, Topic.GROUP_METADATA_TOPIC_NAME, group);
    return brokers
        .send(coordinator, ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, VERSION, request, TIMEOUT_MS)
        .thenApply(response -> topics((DescribeShareGroupOffsetsResponseData) response));
  }

  /**
   * Whether a node has sent a request for this purpose. It must see all topics of the group, even
   * if its principal is not a super user.
   */
  static boolean isFromNode(Call call) {
    return call.clientId().startsWith(CLIENT_ID) && call.access().hasClusterActionUnlogged();
  }

  private static Set<String> topics(DescribeShareGroupOffsetsResponseData response) {
    var group = response.groups().getFirst();
    Errors error = Errors.forCode(group.errorCode());
    // A group of another type reads nothing as a share group.
    if (error != Errors.GROUP_ID_NOT_FOUND) {
      error.maybeThrow();
    }
    return group.topics().stream().map(topic -> topic.topicName()).collect(Collectors.toSet());
  }

  @Override
  public void close() {
    brokers.close();
  }
}
