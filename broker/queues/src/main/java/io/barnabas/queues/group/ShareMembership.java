package io.barnabas.queues.group;

import io.barnabas.coordinator.FieldWriter;
import io.barnabas.groups.assignor.AssignorInput;
import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.epoch.CurrentAssignment;
import io.barnabas.groups.epoch.Membership;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.reports.groups.GroupCause;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;

/**
 * Manages the members, group epochs and target assignments of share groups. A member receives its
 * whole target assignment with its next heartbeat.
 */
final class ShareMembership extends Membership<ShareGroup, ShareMember, PartitionId> {
  private final ShareLimits.Lookup limits;

  ShareMembership(ShareLimits.Lookup limits) {
    super(ShareGroupRecords.FORMAT);
    this.limits = limits;
  }

  @Override
  protected ToIntFunction<ShareMember> sessionTimeoutsMs(ShareGroup group, ClusterImage image) {
    int timeoutMs = limits.of(image, group.id()).sessionTimeoutMs();
    return _ -> timeoutMs;
  }

  @Override
  protected Optional<ShareGroup> afterRemoval(
      GroupStep step, ShareGroup group, GroupTrigger trigger) {
    return Optional.of(group.withHash(hash(group)));
  }

  /**
   * Returns the share group that a command changes, or a new empty one if the ID is unused and
   * {@code creates} is true.
   *
   * @throws ApiException if the group is missing, has another type, or is being deleted
   */
  static ShareGroup find(GroupsState state, String id, boolean creates) {
    if (creates && state.group(id).isEmpty()) {
      return ShareGroup.empty(id);
    }
    ShareGroup group = ShareReads.group(state, id);
    if (group.isDeleting()) {
      throw new CoordinatorLoadInProgressException("Group %s is being deleted.".formatted(id));
    }
    return group;
  }

  /** Stores a member's metadata, and brings the epoch and the targets up to date. */
  ShareGroup update(GroupStep step, ShareGroup before, ShareMember sent, ClusterImage image) {
    Optional<ShareMember.Metadata> was = before.member(sent.id()).map(ShareMember::metadata);
    ShareGroup group = before;
    if (!was.equals(Optional.of(sent.metadata()))) {
      group = step.write(group.with(sent), records().memberMetadataRecord(group.id(), sent));
    }
    group = SharePartitionChanges.initializeSubscribed(step, group, image);
    if (was.isEmpty() || !was.get().topics().equals(sent.metadata().topics())) {
      GroupCause cause = was.isEmpty() ? GroupCause.MEMBER_JOINED : GroupCause.SUBSCRIPTION_CHANGED;
      group = beginEpoch(step, group.withHash(hash(group)), GroupTrigger.of(cause, sent.name()));
    }
    return updateTargetAssignment(step, group, GroupCause.TOPICS_CHANGED);
  }

  /**
   * Applies the share coordinator's result for a group's pending changes, and assigns the
   * partitions that are now initialized.
   */
  void stateChanged(GroupStep step, ShareCommand.StateChanged outcome) {
    String id = outcome.task().group();
    records()
        .find(step.state(), id)
        .ifPresent(it -> SharePartitionChanges.complete(step, it, outcome));
    records()
        .find(step.state(), id)
        .ifPresent(it -> updateTargetAssignment(step, it, GroupCause.PARTITIONS_INITIALIZED));
  }

  private ShareGroup updateTargetAssignment(GroupStep step, ShareGroup before, GroupCause cause) {
    long hash = hash(before);
    ShareGroup group =
        hash == before.metadataHash()
            ? before
            : beginEpoch(step, before.withHash(hash), GroupTrigger.of(cause));
    return group.needsTargets()
        ? storeTargetAssignment(step, group, targets(group), step.nowMs())
        : group;
  }

  private static List<ShareTopic> assignableTopics(ShareGroup group) {
    Set<String> names = group.subscribedTopicNames();
    return group.topics().values().stream()
        .filter(it -> names.contains(it.name()) && !it.initialized().isEmpty())
        .toList();
  }

  /**
   * Returns a hash of the group's assignable topics and their numbers of initialized partitions.
   * Counts suffice, because single partitions are only removed while the group has no members.
   */
  private static long hash(ShareGroup group) {
    List<ShareTopic> topics = assignableTopics(group);
    FieldWriter seen = new FieldWriter();
    topics.forEach(topic -> seen.uuid(topic.id()).int32(topic.initialized().size()));
    return topics.isEmpty() ? 0 : seen.hash();
  }

  private static Map<String, NavigableSet<PartitionId>> targets(ShareGroup group) {
    List<ShareTopic> topics = assignableTopics(group);
    SortedMap<String, AssignorInput.Member> members = new TreeMap<>();
    for (ShareMember member : group.members().values()) {
      SortedSet<Uuid> ids =
          topics.stream()
              .filter(it -> member.metadata().topics().contains(it.name()))
              .map(ShareTopic::id)
              .collect(Collectors.toCollection(TreeSet::new));
      members.put(
          member.id(),
          new AssignorInput.Member(Optional.empty(), ids, group.targetOf(member.id())));
    }
    return ShareAssignor.assign(
        members,
        topics.stream()
            .flatMap(it -> it.initialized().stream().map(n -> new PartitionId(it.id(), n)))
            .toList());
  }

  /** Makes a member's target assignment its current assignment, and returns the updated member. */
  ShareMember reconcile(GroupStep step, ShareGroup group, ShareMember member) {
    int epoch = group.assignmentEpoch();
    if (member.current().isReconciledTo(epoch)) {
      return member;
    }
    SortedMap<PartitionId, Integer> assigned = new TreeMap<>();
    group.targetOf(member.id()).forEach(partition -> assigned.put(partition, epoch));
    ShareMember moved =
        member.with(
            new CurrentAssignment<>(
                epoch, member.epoch(), CurrentAssignment.State.STABLE, assigned, new TreeMap<>()));
    storeCurrentAssignment(step, group, moved);
    return moved;
  }
}
