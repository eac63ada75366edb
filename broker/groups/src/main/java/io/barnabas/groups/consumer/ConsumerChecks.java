package io.barnabas.groups.consumer;

import io.barnabas.coordinator.ClientRegex;
import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.epoch.EpochMember;
import io.barnabas.groups.state.RegexMatches;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.FencedMemberEpochException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnsupportedAssignorException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.jspecify.annotations.Nullable;

/** Checks heartbeats of the consumer protocol. */
final class ConsumerChecks {

  private static final int FIRST_WITH_OWN_IDS = 1;
  private static final int NOT_SET = -1;

  private ConsumerChecks() {}

  /**
   * Validates the fields of a ConsumerGroupHeartbeat request, without regard to the group's state.
   *
   * @throws org.apache.kafka.common.errors.ApiException with a message for the client, if the
   *     request is invalid
   */
  static void check(
      ConsumerGroupHeartbeatRequestData request, int version, List<String> assignors) {
    int epoch = request.memberEpoch();
    if (version >= FIRST_WITH_OWN_IDS
        || epoch > EpochMember.JOIN_EPOCH
        || epoch == EpochMember.LEAVE_EPOCH) {
      requireNotBlank(request.memberId(), "MemberId");
    }
    requireNotBlank(request.groupId(), "GroupId");
    requireNotBlank(request.instanceId(), "InstanceId");
    requireNotBlank(request.rackId(), "RackId");
    if (epoch == EpochMember.JOIN_EPOCH) {
      checkJoin(request);
    } else if (epoch == EpochMember.STATIC_LEAVE_EPOCH && request.instanceId() == null) {
      throw new InvalidRequestException("InstanceId can't be null.");
    } else if (epoch < EpochMember.STATIC_LEAVE_EPOCH) {
      throw new InvalidRequestException("MemberEpoch is invalid.");
    }
    String assignor = request.serverAssignor();
    if (assignor != null && !assignors.contains(assignor)) {
      throw new UnsupportedAssignorException(
          "ServerAssignor %s is not supported. Supported assignors: %s."
              .formatted(assignor, String.join(", ", assignors)));
    }
    regex(request).ifPresent(regex -> ClientRegex.compile(RegexMatches.FIELD, regex));
  }

  private static void checkJoin(ConsumerGroupHeartbeatRequestData request) {
    if (request.rebalanceTimeoutMs() == NOT_SET) {
      throw new InvalidRequestException("RebalanceTimeoutMs must be provided in first request.");
    }
    if (request.topicPartitions() == null || !request.topicPartitions().isEmpty()) {
      throw new InvalidRequestException("TopicPartitions must be empty when (re-)joining.");
    }
    // An empty list is valid: a client that matches a pattern itself sends one until it finds
    // topics.
    if (request.subscribedTopicNames() == null && request.subscribedTopicRegex() == null) {
      throw new InvalidRequestException(
          "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when"
              + " (re-)joining.");
    }
  }

  private static void requireNotBlank(@Nullable String value, String name) {
    if (value != null && value.isBlank()) {
      throw new InvalidRequestException(name + " can't be empty.");
    }
  }

  static Optional<String> regex(ConsumerGroupHeartbeatRequestData request) {
    return Optional.ofNullable(request.subscribedTopicRegex()).filter(text -> !text.isEmpty());
  }

  /**
   * Returns whether a heartbeat is a full request, with all optional fields set. A member sends one
   * when it may have missed a response.
   */
  static boolean isFullRequest(ConsumerGroupHeartbeatRequestData request) {
    return request.rebalanceTimeoutMs() != NOT_SET
        && (request.subscribedTopicNames() != null || request.subscribedTopicRegex() != null)
        && request.topicPartitions() != null;
  }

  /**
   * Returns the partitions that a heartbeat reports as owned, limited to those that the member is
   * assigned or is revoking. The result is empty if the heartbeat does not report partitions.
   */
  static Optional<Set<PartitionId>> ownedHeldPartitions(
      ConsumerMember member, ConsumerGroupHeartbeatRequestData request) {
    if (request.topicPartitions() == null) {
      return Optional.empty();
    }
    // Other partitions are not kept: a client could send any number of them.
    return Optional.of(
        reportedPartitions(request)
            .filter(member.current()::holds)
            .collect(Collectors.toCollection(TreeSet::new)));
  }

  private static Stream<PartitionId> reportedPartitions(ConsumerGroupHeartbeatRequestData request) {
    return request.topicPartitions().stream()
        .flatMap(
            topic -> topic.partitions().stream().map(n -> new PartitionId(topic.topicId(), n)));
  }

  static void checkEpoch(ConsumerMember member, ConsumerGroupHeartbeatRequestData request) {
    int said = request.memberEpoch();
    if (said == EpochMember.JOIN_EPOCH || said == member.epoch()) {
      return;
    }
    if (said > member.epoch()) {
      throw fenced("greater", said, member.epoch());
    }
    // The previous epoch is accepted, since the member may have missed a response, if all
    // partitions that it owns are still assigned to it.
    boolean missedOne =
        said == member.current().previousEpoch()
            && request.topicPartitions() != null
            && reportedPartitions(request)
                .allMatch(each -> member.current().assigned().containsKey(each));
    if (!missedOne) {
      throw fenced("smaller", said, member.epoch());
    }
  }

  private static FencedMemberEpochException fenced(String how, int said, int known) {
    return new FencedMemberEpochException(
        ("The consumer group member has a %s member epoch (%s) than the one known by the group"
                + " coordinator (%s). The member must abandon all its partitions and rejoin.")
            .formatted(how, said, known));
  }

  static UnknownMemberIdException unknown(String group, String member) {
    return new UnknownMemberIdException(
        "Member %s is not a member of group %s.".formatted(member, group));
  }

  /**
   * Returns the static member with the given instance ID, after checking that it has the given
   * member ID.
   *
   * @throws UnknownMemberIdException if the group has no such instance ID
   * @throws FencedInstanceIdException if another member has the instance ID now
   */
  static ConsumerMember requireStaticMember(
      ConsumerGroup group, String instanceId, String memberId) {
    ConsumerMember member =
        group
            .staticMember(instanceId)
            .orElseThrow(() ->
                new UnknownMemberIdException("Instance id %s is unknown.".formatted(instanceId)));
    if (!member.id().equals(memberId)) {
      throw new FencedInstanceIdException(
          "Static member %s with instance id %s was fenced by member %s."
              .formatted(memberId, instanceId, member.id()));
    }
    return member;
  }
}
