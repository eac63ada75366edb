package io.barnabas.groups;

import io.barnabas.coordinator.OpenTransaction;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Submits offsets to the coordinator of groups, in a transaction or not. */
final class OffsetCommits {
  static final int FIRST_WITH_TOPIC_IDS = 10;

  private final Groups groups;

  OffsetCommits(Groups groups) {
    this.groups = groups;
  }

  /**
   * The offsets of a request, split by whether their partitions exist and the client may read them.
   *
   * @param rejected has an error for each partition that is not in {@code accepted}
   */
  record Checked(int version, OffsetCommitRequestData accepted, OffsetCommitResponseData rejected) {
    /** Returns the response if the accepted offsets fail with the given error. */
    OffsetCommitResponseData failure(Errors error) {
      return mergeResponses(refusal(accepted, error), rejected);
    }
  }

  /** Checks the topics of a request from a client that may read the group. */
  Checked check(OffsetCommitRequestData request, int version, Access access) {
    CommittedTopics topics =
        new CommittedTopics(groups.coordinator().image(), version >= FIRST_WITH_TOPIC_IDS);
    OffsetCommitRequestData accepted =
        new OffsetCommitRequestData()
            .setGroupId(request.groupId())
            .setGenerationIdOrMemberEpoch(request.generationIdOrMemberEpoch())
            .setMemberId(request.memberId())
            .setGroupInstanceId(request.groupInstanceId())
            .setRetentionTimeMs(request.retentionTimeMs());
    OffsetCommitResponseData rejected = new OffsetCommitResponseData();
    request
        .topics()
        .forEach(topic -> splitAcceptedAndRefused(topic, topics, access, accepted, rejected));
    return new Checked(version, accepted, rejected);
  }

  /**
   * Commits the accepted offsets and responds when they are replicated.
   *
   * @param transaction empty for a commit outside a transaction
   * @param response makes the call's response from that of OffsetCommit
   */
  void commit(
      Call call,
      Checked checked,
      Optional<OpenTransaction> transaction,
      Function<OffsetCommitResponseData, ApiMessage> response) {
    OffsetCommitRequestData accepted = checked.accepted();
    if (accepted.topics().isEmpty()) {
      call.respond(response.apply(checked.rejected()));
      return;
    }
    boolean isOutsider = transaction.isEmpty() && accepted.memberId().isEmpty();
    if (isOutsider
        && Groups.client(call).isAdmin()
        && isUndoneByMirror(accepted, groups.coordinator().image())) {
      call.respond(response.apply(checked.failure(Errors.POLICY_VIOLATION)));
      return;
    }
    groups.<OffsetCommitResponseData>submitAndRespond(
        call,
        AclOperation.READ,
        accepted.groupId(),
        new GroupCommand.Commit(
            accepted,
            checked.version(),
            transaction,
            isOutsider ? Optional.of(Groups.client(call)) : Optional.empty()),
        decided -> response.apply(mergeResponses(decided, checked.rejected())),
        error -> response.apply(checked.failure(error)));
  }

  /**
   * Returns whether an offset reset goes below the group's offset in a mirror's source cluster for
   * any partition. The mirror would move the offset forward again within seconds, so the caller
   * refuses the whole reset.
   */
  private static boolean isUndoneByMirror(OffsetCommitRequestData reset, ClusterImage image) {
    for (OffsetCommitRequestTopic topic : reset.topics()) {
      for (OffsetCommitRequestPartition each : topic.partitions()) {
        OptionalLong atSource =
            image.mirrors().sourceOffset(reset.groupId(), topic.topicId(), each.partitionIndex());
        if (atSource.isPresent() && each.committedOffset() < atSource.getAsLong()) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Splits one topic of an offset commit. Partitions that exist and are authorized are added to
   * {@code accepted}, and an error for each other partition is added to {@code rejected}.
   */
  private static void splitAcceptedAndRefused(
      OffsetCommitRequestTopic topic,
      CommittedTopics topics,
      Access access,
      OffsetCommitRequestData accepted,
      OffsetCommitResponseData rejected) {
    Optional<TopicImage> found = topics.find(topic.name(), topic.topicId());
    Predicate<Integer> exists = number -> found.get().partitions().containsKey(number);
    OffsetCommitRequestTopic of =
        new OffsetCommitRequestTopic()
            .setName(found.map(TopicImage::name).orElse(topic.name()))
            .setTopicId(found.map(TopicImage::id).orElse(topic.topicId()));
    OffsetCommitResponseTopic refused = responseFor(topic);
    // An unknown topic ID has no name to check the ACLs against.
    boolean isAllowed =
        (topics.byId() && found.isEmpty())
            || access.allows(AclOperation.READ, ResourceType.TOPIC, of.name());
    for (OffsetCommitRequestPartition partition : topic.partitions()) {
      if (!isAllowed) {
        refused.partitions().add(responseFor(partition, Errors.TOPIC_AUTHORIZATION_FAILED));
      } else if (found.isPresent() && exists.test(partition.partitionIndex())) {
        of.partitions().add(partition);
      } else {
        Errors error =
            found.isPresent() ? Errors.UNKNOWN_TOPIC_OR_PARTITION : topics.unknownTopicError();
        refused.partitions().add(responseFor(partition, error));
      }
    }
    if (!of.partitions().isEmpty()) {
      accepted.topics().add(of);
    }
    if (!refused.partitions().isEmpty()) {
      rejected.topics().add(refused);
    }
  }

  /**
   * Merges the partitions of the second OffsetCommit response into the first, and returns the
   * first. Both may list the same topics, but not the same partitions.
   */
  static OffsetCommitResponseData mergeResponses(
      OffsetCommitResponseData response, OffsetCommitResponseData rejected) {
    Map<TopicKey, OffsetCommitResponseTopic> byTopic = new HashMap<>();
    response.topics().forEach(topic -> byTopic.putIfAbsent(TopicKey.of(topic), topic));
    for (OffsetCommitResponseTopic refused : rejected.topics()) {
      OffsetCommitResponseTopic same = byTopic.putIfAbsent(TopicKey.of(refused), refused);
      if (same == null) {
        response.topics().add(refused);
      } else {
        same.partitions().addAll(refused.partitions());
      }
    }
    return response;
  }

  private record TopicKey(String name, Uuid id) {
    static TopicKey of(OffsetCommitResponseTopic response) {
      return new TopicKey(response.name(), response.topicId());
    }
  }

  /**
   * Builds an OffsetCommit response that has the given error for every partition of the request.
   */
  static OffsetCommitResponseData refusal(OffsetCommitRequestData request, Errors error) {
    // If the coordinator's batch was too large, the client is told that its commit was.
    Errors told =
        error == Errors.MESSAGE_TOO_LARGE || error == Errors.RECORD_LIST_TOO_LARGE
            ? Errors.INVALID_COMMIT_OFFSET_SIZE
            : error;
    OffsetCommitResponseData response = new OffsetCommitResponseData();
    for (OffsetCommitRequestTopic topic : request.topics()) {
      OffsetCommitResponseTopic topicResponse = responseFor(topic);
      topic.partitions().forEach(each -> topicResponse.partitions().add(responseFor(each, told)));
      response.topics().add(topicResponse);
    }
    return response;
  }

  private static OffsetCommitResponseTopic responseFor(OffsetCommitRequestTopic topic) {
    return new OffsetCommitResponseTopic().setName(topic.name()).setTopicId(topic.topicId());
  }

  private static OffsetCommitResponsePartition responseFor(
      OffsetCommitRequestPartition partition, Errors error) {
    return new OffsetCommitResponsePartition()
        .setPartitionIndex(partition.partitionIndex())
        .setErrorCode(error.code());
  }
}
