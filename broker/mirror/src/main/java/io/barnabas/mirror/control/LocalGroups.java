package io.barnabas.mirror.control;

import io.barnabas.api.pipeline.TopicCreator;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.mirror.control.OwnCommits.Origin;
import io.barnabas.reports.mirror.MirrorPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Commits offsets in this cluster as an admin client does, so a group with members refuses them. A
 * group that has committed here may have read on, so its offsets only move forward.
 */
final class LocalGroups {
  static final int FETCH_VERSION = 7;
  private static final int COMMIT_VERSION = 9;
  private static final int DESCRIBE_VERSION = 5;
  private static final int DELETE_VERSION = 0;
  private static final int LIST_VERSION = 4;
  private static final int NO_EPOCH = -1;

  /**
   * The maximum number of offsets in one request, which keeps a commit's records within one batch
   * unless their metadata is long.
   */
  private static final int OFFSETS_AT_ONCE = 200;

  /** A committed offset. */
  record Position(long offset, int leaderEpoch, String metadata) {
    static Position of(OffsetFetchResponsePartition fetched) {
      return new Position(
          fetched.committedOffset(),
          fetched.committedLeaderEpoch(),
          Objects.requireNonNullElse(fetched.metadata(), ""));
    }

    /**
     * Returns this position clamped to the offsets of a local log. Drops a leader epoch that a
     * consumer could not validate in that log.
     */
    Position clampedTo(MirrorPartition log) {
      long end = log.sealedEndOffset().orElse(log.highWatermark());
      long clamped = Math.max(log.logStartOffset(), Math.min(offset, end));
      boolean keepsEpoch =
          clamped == offset && offset > log.logStartOffset() && leaderEpoch < log.leaderEpoch();
      return new Position(clamped, keepsEpoch ? leaderEpoch : NO_EPOCH, metadata);
    }
  }

  /**
   * An offset to commit for a group: its value at the source, and the position clamped to the local
   * log.
   */
  record Wanted(long sourceOffset, Position position) {}

  /** The outcome of rewinding a group's offsets with {@link #rewindOffsets}. */
  enum Move {
    UNCHANGED,
    MOVED,
    HAS_MEMBERS
  }

  /** A coordinator's error that a retry would not end. */
  static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1;

    RefusedException(String message) {
      super(message);
    }
  }

  private final TargetCluster target;
  private final OwnCommits own;
  private final TopicCreator creator;

  LocalGroups(TargetCluster target, OwnCommits own) {
    this.own = own;
    this.target = target;
    creator = target.node().client().newTopicCreator();
  }

  /**
   * Commits those of a group's source offsets that differ from its local ones. Returns false if the
   * group's members prevent that.
   *
   * @param isRestored selects the partitions in which even a group that has committed in this
   *     cluster gets the source's offset, or loses its own if the source has none
   */
  boolean commit(
      String group, Map<TopicPartition, Wanted> wanted, Predicate<TopicPartition> isRestored)
      throws IOException {
    int coordinator = coordinator(group);
    Map<TopicPartition, Position> present = fetchCommittedOffsets(coordinator, group);
    Map<TopicPartition, Position> changed =
        offsetsToCommit(coordinator, group, wanted, present, isRestored);
    List<TopicPartition> surplus =
        present.keySet().stream().filter(isRestored.and(id -> !wanted.containsKey(id))).toList();
    if (!commitOffsets(coordinator, group, changed, present)
        || !deleteOffsets(coordinator, group, surplus)) {
      return false;
    }
    noteRestored(group, present, changed, isRestored);
    return true;
  }

  /**
   * Lowers a group's offsets that are above the given ones, and sets those that are missing. A
   * group that has committed in this cluster is lowered only in the partitions that are selected as
   * restored.
   */
  Move rewindOffsets(
      String group, Map<TopicPartition, Position> earlier, Predicate<TopicPartition> isRestored)
      throws IOException {
    int coordinator = coordinator(group);
    Map<TopicPartition, Position> present = fetchCommittedOffsets(coordinator, group);
    List<Origin> origins =
        present.entrySet().stream()
            .map(each -> own.originOf(group, each.getKey(), each.getValue().offset()))
            .toList();
    boolean isUsedHere =
        own.isUsedHere(group)
            || origins.contains(Origin.CLIENT)
            || (origins.contains(Origin.UNKNOWN) && hasHadMembers(coordinator, group));
    if (isUsedHere) {
      own.markUsedHere(group);
    }
    Map<TopicPartition, Position> changed = new LinkedHashMap<>();
    earlier.forEach((id, position) -> {
      Position here = present.get(id);
      if (here == null
          || (position.offset() < here.offset() && (!isUsedHere || isRestored.test(id)))) {
        changed.put(id, position);
      }
    });
    if (!commitOffsets(coordinator, group, changed, present)) {
      return Move.HAS_MEMBERS;
    }
    noteRestored(group, present, changed, isRestored.and(earlier::containsKey));
    return changed.isEmpty() ? Move.UNCHANGED : Move.MOVED;
  }

  /**
   * Clears a group's mark as used in this cluster if all its offsets were reset to the source's.
   */
  private void noteRestored(
      String group,
      Map<TopicPartition, Position> before,
      Map<TopicPartition, Position> changed,
      Predicate<TopicPartition> isRestored) {
    if (before.keySet().stream().allMatch(isRestored)) {
      before.forEach(
          (id, old) -> own.recordExpectedOffset(group, id, changed.getOrDefault(id, old).offset()));
      own.unmarkUsedHere(group);
    }
  }

  /**
   * Commits a group's changed offsets at its local coordinator. Returns false if that is refused
   * because the group has members.
   */
  private boolean commitOffsets(
      int coordinator,
      String group,
      Map<TopicPartition, Position> changed,
      Map<TopicPartition, Position> present)
      throws IOException {
    for (var some :
        changed.entrySet().stream().gather(Gatherers.windowFixed(OFFSETS_AT_ONCE)).toList()) {
      target.confirmCurrent();
      some.forEach(it ->
          own.recordExpectedOffset(
              group, it.getKey(), offsetIn(present, it), it.getValue().offset()));
      var response =
          target.call(
              coordinator, OffsetCommitResponseData.class, COMMIT_VERSION, request(group, some));
      for (var each :
          response.topics().stream().flatMap(topic -> topic.partitions().stream()).toList()) {
        if (each.errorCode() == Errors.UNKNOWN_MEMBER_ID.code()) {
          some.forEach(it -> own.recordExpectedOffset(group, it.getKey(), offsetIn(present, it)));
          return false;
        }
        check(each.errorCode());
      }
      some.forEach(it -> own.recordExpectedOffset(group, it.getKey(), it.getValue().offset()));
    }
    return true;
  }

  /**
   * Deletes a group's offsets in the given partitions. Returns false if that is refused because the
   * group's members consume them.
   */
  private boolean deleteOffsets(int coordinator, String group, List<TopicPartition> ids)
      throws IOException {
    for (var some : ids.stream().gather(Gatherers.windowFixed(OFFSETS_AT_ONCE)).toList()) {
      var request = new OffsetDeleteRequestData().setGroupId(group);
      for (TopicPartition id : some) {
        if (request.topics().find(id.topic()) == null) {
          request.topics().add(new OffsetDeleteRequestTopic().setName(id.topic()));
        }
        var partition = new OffsetDeleteRequestPartition().setPartitionIndex(id.partition());
        request.topics().find(id.topic()).partitions().add(partition);
      }
      target.confirmCurrent();
      var response =
          target.call(coordinator, OffsetDeleteResponseData.class, DELETE_VERSION, request);
      List<Short> errors = new ArrayList<>(List.of(response.errorCode()));
      response
          .topics()
          .forEach(it -> it.partitions().forEach(each -> errors.add(each.errorCode())));
      for (short error : errors) {
        if (error == Errors.NON_EMPTY_GROUP.code()
            || error == Errors.GROUP_SUBSCRIBED_TO_TOPIC.code()) {
          return false;
        }
        check(error);
      }
    }
    return true;
  }

  private static long offsetIn(
      Map<TopicPartition, Position> present, Map.Entry<TopicPartition, Position> change) {
    return Optional.ofNullable(present.get(change.getKey())).map(Position::offset).orElse(-1L);
  }

  /** The group's offsets in the mirror's read-only topics. */
  private Map<TopicPartition, Position> fetchCommittedOffsets(int coordinator, String group)
      throws IOException {
    var response =
        target.call(
            coordinator,
            OffsetFetchResponseData.class,
            FETCH_VERSION,
            new OffsetFetchRequestData().setGroupId(group).setTopics(null));
    check(response.errorCode());
    if (response.topics().isEmpty()) {
      own.unmarkUsedHere(group);
    }
    Map<TopicPartition, Position> present = new LinkedHashMap<>();
    for (var topic : response.topics()) {
      if (target.readOnlyTopic(topic.name()).isPresent()) {
        for (var each : topic.partitions()) {
          present.put(new TopicPartition(topic.name(), each.partitionIndex()), Position.of(each));
        }
      }
    }
    return present;
  }

  private Map<TopicPartition, Position> offsetsToCommit(
      int coordinator,
      String group,
      Map<TopicPartition, Wanted> wanted,
      Map<TopicPartition, Position> present,
      Predicate<TopicPartition> isRestored)
      throws IOException {
    boolean isUsedHere =
        own.isUsedHere(group) || hasClientCommitted(coordinator, group, wanted, present);
    if (isUsedHere) {
      own.markUsedHere(group);
    } else {
      present.forEach((id, here) -> {
        if (wanted.containsKey(id)) {
          own.recordExpectedOffset(group, id, here.offset());
        } else {
          own.recordUnknownOrigin(group, id, here.offset());
        }
      });
    }
    Map<TopicPartition, Position> changed = new LinkedHashMap<>();
    wanted.forEach((id, next) -> {
      Position here = present.get(id);
      boolean onlyMovesForward = isUsedHere && !isRestored.test(id);
      if (here == null
          || (onlyMovesForward
              ? next.position().offset() > here.offset()
              : !next.position().equals(here))) {
        changed.put(id, next.position());
      }
    });
    return changed;
  }

  /**
   * Returns whether a client in this cluster, rather than the mirror, has committed any of the
   * group's offsets. An offset of unknown origin counts as a client's if it is ahead of the
   * source's, or if it differs and the group has had members.
   */
  private boolean hasClientCommitted(
      int coordinator,
      String group,
      Map<TopicPartition, Wanted> wanted,
      Map<TopicPartition, Position> present)
      throws IOException {
    boolean isInDoubt = false;
    for (var each : present.entrySet()) {
      long offset = each.getValue().offset();
      Origin origin = own.originOf(group, each.getKey(), offset);
      Wanted next = wanted.get(each.getKey());
      if (origin == Origin.CLIENT) {
        return true;
      } else if (origin == Origin.UNKNOWN && next != null && offset != next.position().offset()) {
        if (offset > Math.max(next.sourceOffset(), next.position().offset())) {
          return true;
        }
        isInDoubt = true;
      }
    }
    return isInDoubt && hasHadMembers(coordinator, group);
  }

  /**
   * Returns whether a group has or has had members in this cluster. A group that was created only
   * by offset commits is an empty classic group without a protocol type.
   */
  private boolean hasHadMembers(int coordinator, String group) throws IOException {
    var request = new DescribeGroupsRequestData().setGroups(List.of(group));
    var described =
        target
            .call(coordinator, DescribeGroupsResponseData.class, DESCRIBE_VERSION, request)
            .groups()
            .getFirst();
    check(described.errorCode());
    return !described.groupState().equals("Empty") || !described.protocolType().isEmpty();
  }

  /** The partitions of the mirror's read-only topics in which a group has offsets. */
  Set<TopicPartition> partitionsOf(String group) throws IOException {
    return fetchCommittedOffsets(coordinator(group), group).keySet();
  }

  /**
   * Lists either this cluster's groups that have had members, or those that have not.
   *
   * @param hasHadMembers false for the groups that consist only of offsets, as the mirror creates
   *     them
   */
  Set<String> list(boolean hasHadMembers) throws IOException {
    Set<Integer> coordinators = new TreeSet<>();
    target
        .image()
        .topicByName(Topic.GROUP_METADATA_TOPIC_NAME)
        .ifPresent(it -> it.partitions().values().forEach(each -> coordinators.add(each.leader())));
    if (coordinators.contains(PartitionImage.NO_LEADER)) {
      throw new IOException("Some groups have no coordinator in this cluster.");
    }
    Set<String> groups = new TreeSet<>();
    for (int broker : coordinators) {
      var response =
          target.call(
              broker, ListGroupsResponseData.class, LIST_VERSION, new ListGroupsRequestData());
      if (response.errorCode() != 0) {
        throw new IOException(
            "A coordinator in this cluster did not list its groups: %s."
                .formatted(Errors.forCode(response.errorCode())));
      }
      response.groups().stream()
          .filter(group -> group.protocolType().isEmpty() != hasHadMembers)
          .forEach(group -> groups.add(group.groupId()));
    }
    return groups;
  }

  private static OffsetCommitRequestData request(
      String group, List<Map.Entry<TopicPartition, Position>> offsets) {
    Map<String, OffsetCommitRequestTopic> topics = new LinkedHashMap<>();
    for (var each : offsets) {
      Position position = each.getValue();
      topics
          .computeIfAbsent(
              each.getKey().topic(), name -> new OffsetCommitRequestTopic().setName(name))
          .partitions()
          .add(
              new OffsetCommitRequestPartition()
                  .setPartitionIndex(each.getKey().partition())
                  .setCommittedOffset(position.offset())
                  .setCommittedLeaderEpoch(position.leaderEpoch())
                  .setCommittedMetadata(position.metadata()));
    }
    return new OffsetCommitRequestData().setGroupId(group).setTopics(List.copyOf(topics.values()));
  }

  private int coordinator(String group) throws IOException {
    String name = Topic.GROUP_METADATA_TOPIC_NAME;
    Optional<TopicImage> topic = target.image().topicByName(name);
    if (topic.isEmpty()) {
      creator.startCreating(name);
    }
    return topic
        .map(TopicImage::partitions)
        .map(all -> all.get(Coordinator.partitionOf(group, all.size())))
        .map(PartitionImage::leader)
        .filter(leader -> leader != PartitionImage.NO_LEADER)
        .orElseThrow(() -> new IOException("It has no coordinator in this cluster yet."));
  }

  private static void check(short errorCode) throws IOException {
    Errors error = Errors.forCode(errorCode);
    if (error != Errors.NONE) {
      String reason = "Its coordinator in this cluster responded with %s.".formatted(error);
      throw error.exception() instanceof RetriableException
          ? new IOException(reason)
          : new RefusedException(reason);
    }
  }
}
