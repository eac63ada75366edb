package io.barnabas.queues.group;

import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.epoch.EpochMember;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.GroupTimer;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ErrorMessages;
import io.barnabas.reports.groups.GroupCause;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.FencedMemberEpochException;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles ShareGroupHeartbeat requests in the coordinator's state machine. A refusal is an {@link
 * ApiException}, and discards all changes of the step.
 */
final class ShareHeartbeats {
  /** The shortened heartbeat interval of a member whose partitions are being initialized. */
  static final int INITIALIZING_INTERVAL_MS = 100;

  /**
   * Lengthens the shortened heartbeat interval by this much per member. That limits a group to 50
   * heartbeats a second in case an initialization is stuck.
   */
  private static final int INTERVAL_PER_MEMBER_MS = 20;

  /** The length limit of a member ID, which is that of a UUID with its hyphens. */
  private static final int MAX_MEMBER_ID_LENGTH = 36;

  private final ShareLimits.Lookup lookup;
  private final ShareMembership members;

  ShareHeartbeats(ShareLimits.Lookup lookup, ShareMembership members) {
    this.lookup = lookup;
    this.members = members;
  }

  ShareGroupHeartbeatResponseData decide(
      GroupStep step, ShareCommand.Heartbeat command, ClusterImage image) {
    ShareGroupHeartbeatRequestData request = command.request();
    check(request);
    ShareGroup group =
        ShareMembership.find(
            step.state(), request.groupId(), request.memberEpoch() == EpochMember.JOIN_EPOCH);
    ShareLimits limits = lookup.of(image, group.id());
    ShareMember before = sender(group, request, limits.maxSize());
    var response = new ShareGroupHeartbeatResponseData().setMemberId(before.id());
    if (request.memberEpoch() == EpochMember.LEAVE_EPOCH) {
      members.remove(step, group, before, GroupCause.MEMBER_LEFT);
      return response.setMemberEpoch(EpochMember.LEAVE_EPOCH);
    }
    ShareMember sent = before.with(merged(before.metadata(), command));
    group = members.update(step, group, sent, image);
    ShareMember after = members.reconcile(step, group, sent);
    step.setTimer(new GroupTimer.Session(group.id(), after.id()), limits.sessionTimeoutMs());

    Set<PartitionId> assigned = after.current().assigned().keySet();
    boolean mayHaveMissedResponse =
        request.subscribedTopicNames() != null || request.memberEpoch() != before.epoch();
    if (mayHaveMissedResponse || !assigned.equals(before.current().assigned().keySet())) {
      response.setAssignment(assignment(assigned));
    }
    boolean waits =
        group.topicsNamed(sent.metadata().topics(), image).anyMatch(it -> !it.pending().isEmpty());
    int soonMs =
        Math.max(INITIALIZING_INTERVAL_MS, INTERVAL_PER_MEMBER_MS * group.members().size());
    int intervalMs = limits.heartbeatIntervalMs();
    return response
        .setMemberEpoch(after.epoch())
        .setHeartbeatIntervalMs(waits ? Math.min(soonMs, intervalMs) : intervalMs);
  }

  /** Builds the ShareGroupHeartbeat error response for an exception. */
  static ShareGroupHeartbeatResponseData refusal(ApiException reason) {
    return new ShareGroupHeartbeatResponseData()
        .setErrorCode(Errors.forException(reason).code())
        .setErrorMessage(ErrorMessages.messageOf(reason));
  }

  private static void check(ShareGroupHeartbeatRequestData request) {
    require(
        !request.memberId().isBlank() && request.memberId().length() <= MAX_MEMBER_ID_LENGTH,
        "MemberId must have 1 to " + MAX_MEMBER_ID_LENGTH + " characters.");
    require(!request.groupId().isBlank(), "GroupId must not be empty.");
    require(request.rackId() == null || !request.rackId().isBlank(), "RackId must not be empty.");
    require(request.memberEpoch() >= EpochMember.LEAVE_EPOCH, "MemberEpoch must be at least -1.");
    List<String> topics = request.subscribedTopicNames();
    require(
        request.memberEpoch() != EpochMember.JOIN_EPOCH || (topics != null && !topics.isEmpty()),
        "A member that joins must send SubscribedTopicNames.");
  }

  private static void require(boolean isValid, String message) {
    if (!isValid) {
      throw new InvalidRequestException(message);
    }
  }

  /**
   * Returns the member that sent a heartbeat, creating it for a join, or throws if it is unknown or
   * fenced or the group is full. A known member may rejoin with epoch 0, as it does after being
   * fenced.
   */
  private static ShareMember sender(
      ShareGroup group, ShareGroupHeartbeatRequestData request, int maxSize) {
    int epoch = request.memberEpoch();
    ShareMember known = group.members().get(request.memberId());
    if (known == null) {
      if (epoch != EpochMember.JOIN_EPOCH) {
        throw new UnknownMemberIdException(
            "Group %s has no member %s.".formatted(group.id(), request.memberId()));
      } else if (group.members().size() >= maxSize) {
        throw new GroupMaxSizeReachedException(
            "The share group is full: group.share.max.size allows %s members.".formatted(maxSize));
      }
      return ShareMember.named(request.memberId());
    }
    if (epoch > EpochMember.JOIN_EPOCH
        && epoch != known.epoch()
        && epoch != known.current().previousEpoch()) {
      throw new FencedMemberEpochException(
          "The member's epoch is %s, not %s. It must join again with epoch 0."
              .formatted(known.epoch(), epoch));
    }
    return known;
  }

  /**
   * Returns the member's metadata updated from a heartbeat. Fields that the request omits keep
   * their values.
   */
  private static ShareMember.Metadata merged(
      ShareMember.Metadata before, ShareCommand.Heartbeat command) {
    List<String> topics = command.request().subscribedTopicNames();
    return new ShareMember.Metadata(
        Optional.ofNullable(command.request().rackId()).or(before::rackId),
        command.client().id(),
        command.client().host(),
        topics == null ? before.topics() : new TreeSet<>(topics));
  }

  private static Assignment assignment(Set<PartitionId> assigned) {
    return new Assignment()
        .setTopicPartitions(
            PartitionId.byTopic(assigned).entrySet().stream()
                .map(it ->
                    new TopicPartitions().setTopicId(it.getKey()).setPartitions(it.getValue()))
                .toList());
  }
}
