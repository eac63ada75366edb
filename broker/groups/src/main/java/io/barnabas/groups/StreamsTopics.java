package io.barnabas.groups;

import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.groups.streams.StreamsResult;
import io.barnabas.groups.topology.TopicPlan;
import io.barnabas.groups.topology.Topology.InternalTopic;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Creates the missing changelog and repartition topics of streams groups, on behalf of the member
 * whose heartbeat found them missing. The heartbeat does not wait for the creation; a later
 * heartbeat response reports a failure. Thread-safe and non-blocking.
 */
final class StreamsTopics {
  /**
   * The limit for the number of groups whose last creation attempt is remembered, and for the
   * number of topics in one CreateTopics request.
   */
  private static final int MAX_GROUPS_OR_TOPICS = 1_000;

  private static final int MAX_REASON_CHARACTERS = 1_000;
  private static final int TIMEOUT_MS = 30_000;
  private static final short DEFAULT = -1;

  /**
   * The latest attempt to create a group's internal topics: whether a request is in flight, and the
   * reason of the last failure, if any.
   */
  private record Attempt(boolean isUnderWay, Optional<String> failure) {}

  private final InternalClient client;
  private final ReentrantLock lock = new ReentrantLock();

  /** The latest creation attempt by group ID, oldest first. Guarded by lock. */
  private final LinkedHashMap<String, Attempt> attempts = new LinkedHashMap<>();

  StreamsTopics(InternalClient client) {
    this.client = client;
  }

  /**
   * Starts to create the internal topics that a streams group lacks, and returns the member's
   * heartbeat response, with the reason of an earlier failure added to its status.
   */
  StreamsGroupHeartbeatResponseData createMissingTopics(
      String group, StreamsResult response, Call call) {
    if (response.toCreate().isEmpty()) {
      return response.response();
    }
    List<InternalTopic> topics = response.toCreate().stream().limit(MAX_GROUPS_OR_TOPICS).toList();
    List<String> forbidden = unauthorizedTopics(topics, call.access());
    Optional<String> failure =
        forbidden.isEmpty()
            ? startCreation(group, topics, call)
            : Optional.of(
                "No ACL allows the client CREATE on " + TopicPlan.abbreviatedList(forbidden));
    for (StreamsGroupHeartbeatResponseData.Status status : response.response().status()) {
      if (status.statusCode() == Status.MISSING_INTERNAL_TOPICS.code()) {
        failure.ifPresent(why -> status.setStatusDetail(status.statusDetail() + ". " + why));
      }
    }
    return response.response();
  }

  private static List<String> unauthorizedTopics(List<InternalTopic> topics, Access access) {
    return access.allowsInListing(AclOperation.CREATE, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
        ? List.of()
        : topics.stream()
            .map(InternalTopic::name)
            .filter(topic -> !access.allows(AclOperation.CREATE, ResourceType.TOPIC, topic))
            .toList();
  }

  /**
   * Sends a CreateTopics request for the group to the controller, unless one is in flight. Returns
   * the reason why the previous request failed, if it did.
   */
  private Optional<String> startCreation(String group, List<InternalTopic> topics, Call call) {
    Attempt last;
    lock.lock();
    try {
      last = attempts.getOrDefault(group, new Attempt(false, Optional.empty()));
      attempts.putLast(group, new Attempt(true, last.failure()));
      if (attempts.size() > MAX_GROUPS_OR_TOPICS) {
        attempts.pollFirstEntry();
      }
    } finally {
      lock.unlock();
    }
    if (!last.isUnderWay()) {
      CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
      topics.forEach(topic -> request.topics().add(creatable(topic)));
      var _ =
          client
              .sendToControllerFor(call, request)
              .thenApply(StreamsTopics::failureIn)
              .exceptionally(_ -> Optional.of("The controller did not respond"))
              .thenAccept(failure -> recordCreationResult(group, failure));
    }
    return last.failure();
  }

  private static CreatableTopic creatable(InternalTopic topic) {
    CreatableTopic wanted =
        new CreatableTopic()
            .setName(topic.name())
            .setNumPartitions(topic.partitions())
            .setReplicationFactor(topic.replicas() == 0 ? DEFAULT : topic.replicas());
    topic
        .configs()
        .forEach((name, value) ->
            wanted.configs().add(new CreatableTopicConfig().setName(name).setValue(value)));
    return wanted;
  }

  /**
   * Returns the first failure in a CreateTopics response. TOPIC_ALREADY_EXISTS is no failure,
   * because this node's metadata may lag behind the controller's.
   */
  private static Optional<String> failureIn(ApiMessage response) {
    return ((CreateTopicsResponseData) response)
        .topics().stream()
            .filter(topic -> topic.errorCode() != Errors.NONE.code())
            .filter(topic -> topic.errorCode() != Errors.TOPIC_ALREADY_EXISTS.code())
            .map(topic ->
                "The creation of %s has failed: %s"
                    .formatted(
                        topic.name(),
                        Objects.requireNonNullElse(
                            topic.errorMessage(), Errors.forCode(topic.errorCode()).message())))
            .map(why -> why.substring(0, Math.min(why.length(), MAX_REASON_CHARACTERS)))
            .findFirst();
  }

  private void recordCreationResult(String group, Optional<String> failure) {
    lock.lock();
    try {
      if (failure.isEmpty()) {
        attempts.remove(group);
      } else {
        attempts.replace(group, new Attempt(false, failure));
      }
    } finally {
      lock.unlock();
    }
  }
}
