package io.barnabas.groups.consumer;

import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.epoch.EpochMember;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.GroupTimer;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.reports.groups.GroupCause;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles ConsumerGroupHeartbeat requests in the coordinator's state machine. With them members
 * join, report their subscriptions and partitions, receive their assignments, and leave. A thrown
 * {@link ApiException} refuses the request, and discards all changes of the step.
 */
public final class ConsumerHeartbeats {
  private final ConsumerLimits limits;
  private final ConsumerMembership members;
  private final GroupUpgrade upgrade;

  public ConsumerHeartbeats(ConsumerLimits limits, ConsumerMembership members) {
    this.limits = limits;
    this.members = members;
    upgrade = new GroupUpgrade(limits, members);
  }

  public ConsumerGroupHeartbeatResponseData decide(
      GroupStep step, GroupCommand.ConsumerHeartbeat command) {
    ConsumerGroupHeartbeatRequestData request = command.request();
    ConsumerChecks.check(request, command.version(), limits.assignors());
    return request.memberEpoch() < EpochMember.JOIN_EPOCH
        ? leave(step, request)
        : heartbeat(step, command);
  }

  /** Builds the ConsumerGroupHeartbeat error response for an exception. */
  public static ConsumerGroupHeartbeatResponseData refusal(ApiException reason) {
    return new ConsumerGroupHeartbeatResponseData()
        .setErrorCode(Errors.forException(reason).code())
        .setErrorMessage(reason.getMessage());
  }

  // --- leaving

  private ConsumerGroupHeartbeatResponseData leave(
      GroupStep step, ConsumerGroupHeartbeatRequestData request) {
    ConsumerGroup group =
        members.findOrCreateGroup(step, request.groupId(), false, _ -> Optional.empty());
    ConsumerMember member =
        request.instanceId() == null
            ? group
                .member(request.memberId())
                .orElseThrow(() -> ConsumerChecks.unknown(group.id(), request.memberId()))
            : ConsumerChecks.requireStaticMember(group, request.instanceId(), request.memberId());
    if (request.memberEpoch() == EpochMember.STATIC_LEAVE_EPOCH) {
      members.markTemporarilyLeft(step, group, member);
    } else {
      members.remove(step, group, member, GroupCause.MEMBER_LEFT);
    }
    return new ConsumerGroupHeartbeatResponseData()
        .setMemberId(request.memberId())
        .setMemberEpoch(request.memberEpoch());
  }

  // --- joining and regular heartbeats

  @SuppressWarnings("ReferenceEquality") // An unchanged part of the image is the same object.
  private ConsumerGroupHeartbeatResponseData heartbeat(
      GroupStep step, GroupCommand.ConsumerHeartbeat command) {
    ConsumerGroupHeartbeatRequestData request = command.request();
    boolean joins = request.memberEpoch() == EpochMember.JOIN_EPOCH;
    String memberId = request.memberId().isEmpty() ? command.uniquePart() : request.memberId();
    if (!joins && step.state().classic(request.groupId()).isPresent()) {
      // The group became classic when this member was removed. The member joins again after this
      // error, whereas GROUP_ID_NOT_FOUND is fatal for it.
      throw ConsumerChecks.unknown(request.groupId(), memberId);
    }
    ConsumerGroup group =
        members.findOrCreateGroup(
            step,
            request.groupId(),
            joins,
            it -> upgrade.upgradeIfAllowed(step, it, command.image()));
    ClusterImage image = group.newerImage(command.image());
    if (!group.members().containsKey(memberId)
        && joins
        && group.members().size() >= limits.maxSize()
        && !replacesStaticMember(group, request)) {
      throw new GroupMaxSizeReachedException(
          "The consumer group has reached its maximum capacity of %s members."
              .formatted(limits.maxSize()));
    }
    ConsumerMembership.Found found = members.find(step, group, request, memberId);
    ConsumerMember before = found.member();
    // A join has all fields, so a static member inherits none from its predecessor.
    MemberMetadata known = joins ? MemberMetadata.NONE : before.metadata();
    ConsumerMember said = before.with(merged(known, request, command.client()));
    ConsumerMembership.MetadataView seen =
        new ConsumerMembership.MetadataView(
            image,
            image.topicIds() == command.image().topicIds() ? command.matches() : Optional.empty(),
            command.isVisible());
    group = members.update(step, found.group(), before, said, seen, null);
    ConsumerSettings settings = ConsumerSettings.of(image, group.id(), limits);
    group = members.updateTargetAssignment(step, group, settings, image);
    OwnedPartitions ownedPartitions =
        joins
            ? OwnedPartitions.only(Set.of())
            : before
                .ownedPartitions()
                .afterHeartbeat(
                    ConsumerChecks.ownedHeldPartitions(before, request),
                    ConsumerChecks.isFullRequest(request));
    ConsumerMember after = members.reconcile(step, group, memberId, ownedPartitions, image);
    step.setTimer(new GroupTimer.Session(group.id(), memberId), settings.sessionTimeoutMs());
    if (mayHaveLostReport(before, request)) {
      // After this error, a client sends a full heartbeat. No successful response can ask for one.
      // The error is not thrown, because the step must remember that the member was asked.
      return refusal(
          new CoordinatorNotAvailableException(
              "The coordinator has changed, and needs to know which partitions the member owns."));
    }
    return toResponse(before, after, request, settings);
  }

  /**
   * Returns whether a member may have reported its revocation only to the previous coordinator. It
   * would not report again by itself, and would be removed after its rebalance timeout.
   */
  private static boolean mayHaveLostReport(
      ConsumerMember member, ConsumerGroupHeartbeatRequestData request) {
    return member.current().isRevoking()
        && !member.ownedPartitions().hasSentHeartbeat()
        && request.topicPartitions() == null;
  }

  private static boolean replacesStaticMember(
      ConsumerGroup group, ConsumerGroupHeartbeatRequestData request) {
    return request.instanceId() != null && group.staticMember(request.instanceId()).isPresent();
  }

  /**
   * Returns the member's metadata updated from a heartbeat. Fields that the request omits keep
   * their values.
   */
  private static MemberMetadata merged(
      MemberMetadata before,
      ConsumerGroupHeartbeatRequestData request,
      GroupCommand.Client client) {
    return new MemberMetadata(
        Optional.ofNullable(request.instanceId()).or(before::instanceId),
        Optional.ofNullable(request.rackId()).or(before::rackId),
        client.id(),
        client.host(),
        request.subscribedTopicNames() == null
            ? before.topics()
            : new TreeSet<>(request.subscribedTopicNames()),
        request.subscribedTopicRegex() == null ? before.regex() : ConsumerChecks.regex(request),
        request.rebalanceTimeoutMs() < 0
            ? before.rebalanceTimeoutMs()
            : request.rebalanceTimeoutMs(),
        Optional.ofNullable(request.serverAssignor()).or(before::assignor),
        Optional.empty());
  }

  private static ConsumerGroupHeartbeatResponseData toResponse(
      ConsumerMember before,
      ConsumerMember after,
      ConsumerGroupHeartbeatRequestData request,
      ConsumerSettings settings) {
    ConsumerGroupHeartbeatResponseData response =
        new ConsumerGroupHeartbeatResponseData()
            .setMemberId(after.id())
            .setMemberEpoch(after.epoch())
            .setHeartbeatIntervalMs(settings.heartbeatIntervalMs());
    // A member that sends all its fields may have missed a response.
    boolean saysAll =
        request.memberEpoch() == EpochMember.JOIN_EPOCH || ConsumerChecks.isFullRequest(request);
    boolean changed =
        !after.current().assigned().keySet().equals(before.current().assigned().keySet());
    return saysAll || changed
        ? response.setAssignment(assignment(after.current().assigned().keySet()))
        : response;
  }

  private static ConsumerGroupHeartbeatResponseData.Assignment assignment(Set<PartitionId> share) {
    Map<Uuid, List<Integer>> byTopic = PartitionId.byTopic(share);
    List<ConsumerGroupHeartbeatResponseData.TopicPartitions> topics = new ArrayList<>();
    byTopic.forEach((topic, numbers) ->
        topics.add(
            new ConsumerGroupHeartbeatResponseData.TopicPartitions()
                .setTopicId(topic)
                .setPartitions(numbers)));
    return new ConsumerGroupHeartbeatResponseData.Assignment().setTopicPartitions(topics);
  }
}
