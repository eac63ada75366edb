package io.barnabas.groups.offset;

import io.barnabas.coordinator.NamedTopic;
import io.barnabas.groups.epoch.EpochGroup;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.groups.state.ClassicGroup;
import io.barnabas.groups.state.ClassicGroup.State;
import io.barnabas.groups.state.CommittedOffset;
import io.barnabas.groups.state.Group;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.GroupTimer;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.reports.groups.GroupCause;
import io.barnabas.reports.groups.GroupEvent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** Commits, deletes and expires the offsets of groups. */
public final class OffsetManager {
  private static final long NO_RETENTION_TIME = -1;
  private static final int FIRST_WITH_TOPIC_IDS = 10;

  private final GroupLimits limits;

  public OffsetManager(GroupLimits limits) {
    this.limits = limits;
  }

  // --- committing

  /**
   * Validates and stores the offsets of a commit request, and responds with an error code for each
   * partition.
   */
  public void commit(GroupStep step, GroupCommand.Commit command, ClusterImage image, long waiter) {
    OffsetCommitRequestData request = command.request();
    GroupsState before = step.state();
    Function<TopicIdPartition, Errors> refusal = checkMember(step, command);
    Predicate<TopicIdPartition> ofDeleted =
        DeletedCommits.staleCommitFilter(request, step.state(), image);
    OffsetCommitResponseData response = new OffsetCommitResponseData();
    for (OffsetCommitRequestTopic topic : request.topics()) {
      NamedTopic named = new NamedTopic(topic.name(), topic.topicId());
      Errors ofTopic = checkTopic(named, command.version(), image);
      OffsetCommitResponseTopic topicResponse =
          new OffsetCommitResponseTopic().setName(topic.name()).setTopicId(topic.topicId());
      for (OffsetCommitRequestPartition partition : topic.partitions()) {
        TopicIdPartition id =
            new TopicIdPartition(topic.topicId(), partition.partitionIndex(), topic.name());
        Errors error = ofTopic;
        // An offset for a deleted topic is acknowledged but not stored. A client would retry a
        // refused commit, and stop consuming until it succeeds.
        if (error == Errors.NONE && !ofDeleted.test(id)) {
          error = refusal.apply(id);
          error =
              error == Errors.NONE
                  ? commit(step, command, topic, partition, Features.release(image))
                  : error;
        }
        topicResponse
            .partitions()
            .add(
                new OffsetCommitResponsePartition()
                    .setPartitionIndex(partition.partitionIndex())
                    .setErrorCode(error.code()));
      }
      response.topics().add(topicResponse);
    }
    boolean isReset =
        command.outsider().isPresent()
            && OffsetResets.recordIfReset(step, before, request, command.outsider().get());
    step.respond(waiter, isReset ? new ResetResponse(response) : response);
  }

  /**
   * Checks the committing member against its group, and returns a function that gives each
   * partition's error, or NONE if the commit is allowed.
   */
  public static Function<TopicIdPartition, Errors> checkMember(
      GroupStep step, GroupCommand.Commit command) {
    Optional<Group> known = step.state().group(command.request().groupId());
    if (known.isEmpty()) {
      Errors missing =
          command.version() < EpochGroup.FIRST_COMMIT_WITH_EPOCHS
              ? Errors.ILLEGAL_GENERATION
              : Errors.GROUP_ID_NOT_FOUND;
      return _ -> command.request().generationIdOrMemberEpoch() < 0 ? Errors.NONE : missing;
    }
    if (!known.get().supportsCommittedOffsets()) {
      return _ -> Errors.GROUP_ID_NOT_FOUND;
    }
    // Old transactional producers send no member ID or generation, so there is nothing to check.
    return command.transaction().isPresent() && !command.namesMember()
        ? _ -> Errors.NONE
        : known.get().checkCommit(step, command);
  }

  /**
   * Returns the error for a topic that was deleted while the commit was queued, or NONE if the
   * topic still exists.
   */
  private static Errors checkTopic(NamedTopic topic, int version, ClusterImage image) {
    Uuid now = image.topicIds().getOrDefault(topic.name(), Uuid.ZERO_UUID);
    if (!DeletedTopics.isForDifferentTopicId(topic.id(), now)) {
      return Errors.NONE;
    }
    return version < FIRST_WITH_TOPIC_IDS
        ? Errors.UNKNOWN_TOPIC_OR_PARTITION
        : Errors.UNKNOWN_TOPIC_ID;
  }

  private Errors commit(
      GroupStep step,
      GroupCommand.Commit command,
      OffsetCommitRequestTopic topic,
      OffsetCommitRequestPartition partition,
      short release) {
    OffsetCommitRequestData request = command.request();
    String metadata = partition.committedMetadata() == null ? "" : partition.committedMetadata();
    if (metadata.length() > limits.offsetMetadataMaxBytes()) {
      return Errors.OFFSET_METADATA_TOO_LARGE;
    }
    OptionalLong expires =
        request.retentionTimeMs() == NO_RETENTION_TIME
            ? OptionalLong.empty()
            : OptionalLong.of(step.nowMs() + request.retentionTimeMs());
    TopicPartition of = new TopicPartition(topic.name(), partition.partitionIndex());
    CommittedOffset offset =
        new CommittedOffset(
            partition.committedOffset(),
            partition.committedLeaderEpoch(),
            metadata,
            step.nowMs(),
            expires,
            topic.topicId());
    command
        .transaction()
        .ifPresentOrElse(
            open -> step.storeInTransaction(open, request.groupId(), of, offset, release),
            () -> step.store(request.groupId(), of, offset, release));
    return Errors.NONE;
  }

  // --- deleting

  public void delete(GroupStep step, GroupCommand.DeleteOffsets command, long waiter) {
    OffsetDeleteRequestData request = command.request();
    List<GroupEvent.Offset> lost = new ArrayList<>();
    OffsetDeleteResponseData response = new OffsetDeleteResponseData();
    Optional<Group> group =
        step.state().group(request.groupId()).filter(Group::supportsCommittedOffsets);
    Optional<Set<String>> subscribed = group.flatMap(Group::subscribedTopics);
    if (group.isEmpty()) {
      response.setErrorCode(Errors.GROUP_ID_NOT_FOUND.code());
    } else if (group.get() instanceof ClassicGroup classic
        && !classic.hasNoMembers()
        && !classic.isConsumerGroup()) {
      response.setErrorCode(Errors.NON_EMPTY_GROUP.code());
    } else {
      for (OffsetDeleteRequestTopic topic : request.topics()) {
        boolean inUse =
            !group.get().hasNoMembers()
                && subscribed.map(topics -> topics.contains(topic.name())).orElse(true);
        response.topics().add(delete(step, request.groupId(), topic, inUse, lost));
      }
    }
    step.history(request.groupId())
        .offsetsChanged(GroupTrigger.of(GroupCause.OFFSETS_DELETED, command.client().name()), lost);
    step.respond(waiter, response);
  }

  private static OffsetDeleteResponseTopic delete(
      GroupStep step,
      String group,
      OffsetDeleteRequestTopic topic,
      boolean inUse,
      List<GroupEvent.Offset> lost) {
    OffsetDeleteResponseTopic response = new OffsetDeleteResponseTopic().setName(topic.name());
    topic
        .partitions()
        .forEach(asked -> {
          TopicPartition partition = new TopicPartition(topic.name(), asked.partitionIndex());
          if (!inUse && hasOffset(step.state(), group, partition)) {
            lost.add(OffsetResets.deletionEntry(step.state(), group, partition));
            step.delete(group, partition);
          }
          Errors error = inUse ? Errors.GROUP_SUBSCRIBED_TO_TOPIC : Errors.NONE;
          response
              .partitions()
              .add(
                  new OffsetDeleteResponsePartition()
                      .setPartitionIndex(partition.partition())
                      .setErrorCode(error.code()));
        });
    return response;
  }

  private static boolean hasOffset(GroupsState state, String group, TopicPartition partition) {
    return state.offsets().find(group, partition).isPresent()
        || state.pending().has(group, partition);
  }

  /**
   * Deletes a group with all its offsets and its history, or responds with an error if it is
   * missing or has members.
   */
  public void deleteGroup(GroupStep step, String id, long waiter) {
    Optional<Group> group = step.state().group(id);
    Errors response = Errors.NONE;
    if (group.isEmpty()) {
      response = Errors.GROUP_ID_NOT_FOUND;
    } else if (!group.get().hasNoMembers()) {
      response = Errors.NON_EMPTY_GROUP;
    } else {
      Set<TopicPartition> partitions = new HashSet<>(partitionsOf(step, id));
      partitions.addAll(step.state().pending().of(id));
      partitions.forEach(partition -> step.delete(id, partition));
      step.delete(id);
      step.history(id).deleteHistory();
    }
    step.respond(waiter, response);
  }

  private static List<TopicPartition> partitionsOf(GroupStep step, String group) {
    List<TopicPartition> partitions = new ArrayList<>();
    step.state()
        .offsets()
        .of(group)
        .forEach((topic, numbers) ->
            numbers.keySet().forEach(n -> partitions.add(new TopicPartition(topic, n))));
    return partitions;
  }

  // --- expiry

  /**
   * Deletes expired offsets, and groups that have neither members nor offsets along with their
   * histories. Then schedules the next check.
   */
  public void expire(GroupStep step) {
    Set<String> ids = step.state().ids();
    for (String id : ids) {
      if (step.isFull()) {
        step.setTimer(new GroupTimer.Expiry(), 0);
        return;
      }
      Group group = step.state().group(id).orElseThrow();
      Optional<Set<String>> subscribed = group.subscribedTopics();
      List<GroupEvent.Offset> lost = new ArrayList<>();
      for (TopicPartition partition : partitionsOf(step, id)) {
        CommittedOffset offset = step.state().offsets().find(id, partition).orElseThrow();
        if (!step.isFull() && isExpired(step, group, subscribed, partition, offset)) {
          lost.add(OffsetResets.deletionEntry(step.state(), id, partition));
          step.delete(id, partition);
        }
      }
      step.history(id).offsetsChanged(GroupTrigger.of(GroupCause.OFFSETS_EXPIRED), lost);
      if (isUnusedGroup(group)
          && step.state().offsets().of(id).isEmpty()
          && step.state().pending().of(id).isEmpty()) {
        step.delete(id);
        step.history(id).forgetAllButExpiry();
      }
    }
    for (String id : step.state().histories().byGroup().keySet()) {
      if (step.isFull()) {
        step.setTimer(new GroupTimer.Expiry(), 0);
        return;
      }
      if (step.state().group(id).isEmpty()) {
        step.history(id).forgetAllButExpiry();
      }
    }
    step.setTimer(new GroupTimer.Expiry(), limits.expiryIntervalMs());
  }

  private static boolean isUnusedGroup(Group group) {
    return group.hasNoMembers()
        && group.supportsCommittedOffsets()
        && !(group instanceof ClassicGroup classic && !classic.pendingJoin().isEmpty());
  }

  private boolean isExpired(
      GroupStep step,
      Group group,
      Optional<Set<String>> subscribed,
      TopicPartition partition,
      CommittedOffset offset) {
    if (step.state().pending().has(group.id(), partition)) {
      return false;
    }
    long since = offset.committedMs();
    if (group.hasNoMembers()) {
      since = Math.max(since, emptySinceMs(group));
    } else if (!hasStableSubscription(group)
        || subscribed.map(topics -> topics.contains(partition.topic())).orElse(true)) {
      return false;
    }
    return offset.expiresMs().isPresent()
        ? step.nowMs() >= offset.expiresMs().getAsLong()
        : step.nowMs() - since >= limits.offsetsRetentionMs();
  }

  /**
   * Returns the wall-clock time at which an empty classic group lost its last member, from which
   * its offsets' retention counts. Returns -1 for other groups.
   */
  private static long emptySinceMs(Group group) {
    return group instanceof ClassicGroup classic && classic.protocolType().isPresent()
        ? classic.stateSinceMs()
        : -1;
  }

  private static boolean hasStableSubscription(Group group) {
    return !(group instanceof ClassicGroup classic) || classic.is(State.STABLE);
  }
}
