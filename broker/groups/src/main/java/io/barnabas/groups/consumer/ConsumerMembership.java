package io.barnabas.groups.consumer;

import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.consumer.ConsumerGroup.ResolvedRegex;
import io.barnabas.groups.epoch.CurrentAssignment;
import io.barnabas.groups.epoch.EpochMember;
import io.barnabas.groups.epoch.Membership;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.RegexMatches;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.reports.groups.GroupCause;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.errors.UnreleasedInstanceIdException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.jspecify.annotations.Nullable;

/**
 * Manages the members, group epochs and target assignments of consumer groups. A change of the
 * members or of their topics begins a new group epoch. Target assignments are then recomputed, at
 * most once per assignment interval.
 */
public final class ConsumerMembership
    extends Membership<ConsumerGroup, ConsumerMember, PartitionId> {
  private final ConsumerLimits limits;
  private final ConsumerTargets targets;
  private final RegexTopics regexes;
  private final GroupDowngrade downgrade;

  public ConsumerMembership(ConsumerLimits limits, GroupDowngrade downgrade) {
    super(ConsumerRecords.FORMAT);
    this.limits = limits;
    this.downgrade = downgrade;
    targets = new ConsumerTargets(limits);
    regexes = new RegexTopics(limits);
  }

  /**
   * The result of looking up the member that sent a heartbeat.
   *
   * @param group the group, changed if a static member was replaced
   * @param member an existing member, or a new one that is not in the group yet
   */
  record Found(ConsumerGroup group, ConsumerMember member) {}

  /**
   * The cluster metadata with which one heartbeat is processed.
   *
   * @param matches the topics that the member's regular expression matches in the image, if they
   *     were searched in advance
   * @param isVisible tests whether the ACLs let the member subscribe to a topic by regular
   *     expression
   */
  record MetadataView(
      ClusterImage image, Optional<RegexMatches> matches, Predicate<String> isVisible) {
    /**
     * Returns the view of a classic member. It resolves patterns itself, so its ACLs must not
     * filter the topics of other members' regular expressions.
     */
    static MetadataView ofClassicMember(ClusterImage image) {
      return new MetadataView(image, Optional.empty(), _ -> true);
    }
  }

  @Override
  protected ToIntFunction<ConsumerMember> sessionTimeoutsMs(
      ConsumerGroup group, ClusterImage image) {
    int ofGroup = ConsumerSettings.of(image, group.id(), limits).sessionTimeoutMs();
    return it ->
        it.metadata().classic().map(MemberMetadata.Classic::sessionTimeoutMs).orElse(ofGroup);
  }

  /**
   * Looks up the member that sent a heartbeat and checks its epoch, or creates a member if the
   * heartbeat is a join.
   *
   * @throws org.apache.kafka.common.errors.ApiException if the member is unknown or fenced, or its
   *     instance ID is in use
   */
  Found find(
      GroupStep step,
      ConsumerGroup group,
      ConsumerGroupHeartbeatRequestData request,
      String memberId) {
    boolean joins = request.memberEpoch() == EpochMember.JOIN_EPOCH;
    String instanceId = request.instanceId();
    if (joins) {
      checkInstanceUnchanged(group, memberId, Optional.ofNullable(instanceId));
    } else if (instanceId != null) {
      ConsumerMember member = ConsumerChecks.requireStaticMember(group, instanceId, memberId);
      ConsumerChecks.checkEpoch(member, request);
      return new Found(group, member);
    }
    Optional<ConsumerMember> released =
        instanceId == null ? Optional.empty() : group.staticMember(instanceId);
    if (released.isPresent()) {
      return rejoinStaticMember(step, group, released.get(), instanceId, memberId);
    }
    Optional<ConsumerMember> known = group.member(memberId);
    if (known.isEmpty() && !joins) {
      throw ConsumerChecks.unknown(group.id(), memberId);
    }
    known.ifPresent(member -> ConsumerChecks.checkEpoch(member, request));
    return new Found(group, known.orElseGet(() -> ConsumerMember.named(memberId)));
  }

  private Found rejoinStaticMember(
      GroupStep step,
      ConsumerGroup group,
      ConsumerMember member,
      String instanceId,
      String memberId) {
    boolean isHimself = member.id().equals(memberId);
    if (!isHimself && !member.isClassic() && member.epoch() != EpochMember.STATIC_LEAVE_EPOCH) {
      throw new UnreleasedInstanceIdException(
          ("Static member %s with instance id %s cannot join the group because the instance id is"
                  + " owned by %s member.")
              .formatted(memberId, instanceId, member.id()));
    }
    if (isHimself && member.epoch() != EpochMember.STATIC_LEAVE_EPOCH) {
      return new Found(group, member);
    }
    ConsumerGroup replaced = replaceStaticMember(step, group, member, memberId);
    return new Found(replaced, replaced.member(memberId).orElseThrow());
  }

  /**
   * Marks a static member as temporarily gone. It keeps its partitions until its session expires.
   */
  void markTemporarilyLeft(GroupStep step, ConsumerGroup group, ConsumerMember member) {
    storeCurrentAssignment(
        step,
        group,
        member.with(member.current().stopped(EpochMember.STATIC_LEAVE_EPOCH, member.epoch())));
  }

  @Override
  protected Optional<ConsumerGroup> afterRemoval(
      GroupStep step, ConsumerGroup before, GroupTrigger trigger) {
    if (downgrade.isDue(before)) {
      step.history(before.id()).memberChanged(before.epoch(), trigger);
      downgrade.downgradeToClassic(step, before);
      return Optional.empty();
    }
    ConsumerGroup group = RegexTopics.forgetUnused(step, before);
    Optional<Long> hash =
        group.seenImage().map(it -> ConsumerTargets.hash(group.topics(), it.image()));
    return Optional.of(hash.map(group::withHash).orElse(group));
  }

  // --- epochs and targets

  /**
   * Stores a member's metadata, and begins a new group epoch if the member is new, or its
   * subscription or the subscribed topics have changed.
   *
   * @param clientReason the reason in a classic member's JoinGroup request, or null
   */
  ConsumerGroup update(
      GroupStep step,
      ConsumerGroup before,
      ConsumerMember was,
      ConsumerMember sent,
      MetadataView seen,
      @Nullable String clientReason) {
    ClusterImage image = seen.image();
    ConsumerGroup group = before;
    boolean isNew = !group.members().containsKey(sent.id());
    if (isNew || !was.metadata().equals(sent.metadata())) {
      group = group.with(sent);
      group = step.write(group, records().memberMetadataRecord(group.id(), sent));
    }
    boolean isByMember = isNew || !was.metadata().subscribesLike(sent.metadata());
    boolean changed = isByMember;
    boolean topicsMayDiffer =
        changed || hasMetadataChanged(group, image) || seen.matches().isPresent();
    if (topicsMayDiffer) {
      SeenImage seenImage = SeenImage.at(image, RegexTopics.fullyMatchedRegexes(group, seen));
      ConsumerGroup resolved = regexes.resolve(step, group, seen);
      changed |= !sameTopics(group, resolved);
      group = resolved.with(seenImage);
    }
    long hash =
        topicsMayDiffer ? ConsumerTargets.hash(group.topics(), image) : group.metadataHash();
    if (changed || hash != group.metadataHash()) {
      GroupCause ofMember = isNew ? GroupCause.MEMBER_JOINED : GroupCause.SUBSCRIPTION_CHANGED;
      GroupTrigger trigger =
          isByMember
              ? GroupTrigger.of(ofMember, sent.name()).withReason(clientReason)
              : GroupTrigger.of(GroupCause.TOPICS_CHANGED);
      group = beginEpoch(step, group.withHash(hash), trigger);
    }
    if (topicsMayDiffer) {
      step.updateInMemory(group);
    }
    return group;
  }

  private static boolean hasMetadataChanged(ConsumerGroup group, ClusterImage image) {
    return group
        .seenImage()
        .map(seenImage -> !seenImage.hasSameTopicsAndBrokers(image))
        .orElse(true);
  }

  private static boolean sameTopics(ConsumerGroup before, ConsumerGroup after) {
    for (Map.Entry<String, ResolvedRegex> each : after.regexes().entrySet()) {
      ResolvedRegex other = before.regexes().get(each.getKey());
      if (other == null || !other.topics().equals(each.getValue().topics())) {
        return false;
      }
    }
    return true;
  }

  /**
   * Recomputes the group's target assignment if it is outdated and the assignment interval has
   * passed.
   */
  ConsumerGroup updateTargetAssignment(
      GroupStep step, ConsumerGroup group, ConsumerSettings settings, ClusterImage image) {
    boolean waits =
        remainingWaitMs(step, group.core().assignedMs(), settings.assignmentIntervalMs()) > 0;
    return group.needsTargets() && !waits
        ? storeTargetAssignment(step, group, targets.compute(group, image), step.nowMs())
        : group;
  }

  /**
   * Updates the group's epoch and target assignment on a classic member's heartbeat. A classic
   * member of a consumer group has no leader that would notice new partitions.
   */
  ConsumerGroup followTopics(
      GroupStep step, ConsumerGroup before, ConsumerMember member, ClusterImage now) {
    ClusterImage image = before.newerImage(now);
    // A member with a regular expression updates the topics itself, filtered by its ACLs.
    ConsumerGroup group =
        before.regexes().isEmpty()
            ? update(step, before, member, member, MetadataView.ofClassicMember(image), null)
            : before;
    return updateTargetAssignment(
        step, group, ConsumerSettings.of(image, group.id(), limits), image);
  }

  /**
   * Advances a member's current assignment as far as possible towards its target assignment, and
   * returns the updated member.
   *
   * @param ownedPartitions the partitions that the member has reported as owned
   */
  ConsumerMember reconcile(
      GroupStep step,
      ConsumerGroup group,
      String memberId,
      OwnedPartitions ownedPartitions,
      ClusterImage image) {
    ConsumerMember member = group.member(memberId).orElseThrow().with(ownedPartitions);
    Set<String> names = group.topicsOf(member);
    CurrentAssignment<PartitionId> next =
        new Reconciliation(group, member, partition -> isSubscribed(names, partition, image))
            .next();
    if (next.equals(member.current())) {
      step.updateInMemory(group.with(member));
      return member;
    }
    ConsumerMember moved = member.with(next).with(ownedPartitions.afterAssignmentChange());
    storeCurrentAssignment(step, group, moved);
    return moved;
  }

  private static boolean isSubscribed(
      Set<String> names, PartitionId partition, ClusterImage image) {
    return image
        .topicById(partition.topic())
        .map(TopicImage::name)
        .filter(names::contains)
        .isPresent();
  }
}
