package io.barnabas.clusters.simulation.queues;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Operator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/** A client's membership in the share group. */
final class ShareMember {
  private static final int RETRY_MS = 60;

  private final ClusterRun run;
  private final Client client;
  private final String group;
  private final String id;
  private List<Integer> assigned = List.of();
  private int epoch;
  private long dueNanos;

  ShareMember(ClusterRun run, Client client) {
    this(run, client, QueueCluster.GROUP);
  }

  ShareMember(ClusterRun run, Client client, String group) {
    this.group = group;
    this.run = run;
    this.client = client;
    id = new Uuid(1, client.name().hashCode()).toString();
  }

  String group() {
    return group;
  }

  String id() {
    return id;
  }

  Client client() {
    return client;
  }

  /** Sends a heartbeat if one is due. Returns the assigned partitions. */
  List<Integer> poll() {
    if (client.now() >= dueNanos) {
      int pauseMs = heartbeat(epoch).map(this::apply).orElse(RETRY_MS);
      dueNanos = client.now() + pauseMs * ClusterRun.MILLISECOND_NANOS;
    }
    return assigned;
  }

  /** Leaves the group. The next heartbeat joins it again. */
  void leave() {
    var _ = heartbeat(-1);
    reset();
  }

  private void reset() {
    epoch = 0;
    assigned = List.of();
  }

  private Optional<ShareGroupHeartbeatResponseData> heartbeat(int memberEpoch) {
    var request =
        new ShareGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId(id)
            .setMemberEpoch(memberEpoch)
            .setSubscribedTopicNames(List.of(QueueCluster.JOBS));
    int node = run.coordinator(Topic.GROUP_METADATA_TOPIC_NAME, group);
    return new Operator(run, client).ask(node, request, ShareGroupHeartbeatResponseData.class);
  }

  /** Returns the time until the next heartbeat, in milliseconds. */
  private int apply(ShareGroupHeartbeatResponseData response) {
    switch (Errors.forCode(response.errorCode())) {
      case NONE -> {
        epoch = response.memberEpoch();
        if (response.assignment() != null) {
          assigned =
              response.assignment().topicPartitions().stream()
                  .flatMap(topic -> topic.partitions().stream())
                  .toList();
        }
        return assigned.isEmpty() ? RETRY_MS : response.heartbeatIntervalMs();
      }
      case UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH -> reset();
      case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS -> {}
      default -> throw new AssertionError("fatal for a consumer: " + response);
    }
    return RETRY_MS;
  }
}
