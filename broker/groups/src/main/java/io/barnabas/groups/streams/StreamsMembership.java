package io.barnabas.groups.streams;

import io.barnabas.coordinator.FieldWriter;
import io.barnabas.groups.epoch.CurrentAssignment;
import io.barnabas.groups.epoch.EpochMember;
import io.barnabas.groups.epoch.Membership;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.topology.Task;
import io.barnabas.groups.topology.TaskAssignor;
import io.barnabas.groups.topology.TopicPlan;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.reports.groups.GroupCause;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnreleasedInstanceIdException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;

/**
 * Manages the members, group epochs and target assignments of streams groups. A change of the
 * members, the tasks or the number of standby replicas begins a new group epoch. Target assignments
 * are then recomputed, at most once per assignment interval.
 */
public final class StreamsMembership extends Membership<StreamsGroup, StreamsMember, Task> {
  private final StreamsLimits limits;

  public StreamsMembership(StreamsLimits limits) {
    super(StreamsRecords.FORMAT);
    this.limits = limits;
  }

  @Override
  protected ToIntFunction<StreamsMember> sessionTimeoutsMs(StreamsGroup group, ClusterImage image) {
    int ofGroup = StreamsSettings.of(image, group.id(), limits).sessionTimeoutMs();
    return _ -> ofGroup;
  }

  /**
   * Returns the existing member that sent a heartbeat other than a join.
   *
   * @throws org.apache.kafka.common.errors.ApiException if the member is unknown or its instance ID
   *     was fenced
   */
  static StreamsMember requireMember(StreamsGroup group, StreamsGroupHeartbeatRequestData request) {
    Optional<String> instanceId = Optional.ofNullable(request.instanceId());
    Optional<StreamsMember> byId = group.member(request.memberId());
    if (byId.isPresent()
        && (instanceId.isEmpty() || instanceId.equals(byId.get().metadata().instanceId()))) {
      return byId.get();
    }
    if (instanceId.flatMap(group::staticMember).isPresent()) {
      throw new FencedInstanceIdException(
          "Another member has the instance id %s now.".formatted(request.instanceId()));
    }
    throw new UnknownMemberIdException(
        "The group %s has no member %s.".formatted(group.id(), request.memberId()));
  }

  /**
   * Checks that a member may join. A returning static member replaces its earlier incarnation.
   *
   * @return the group, which does not contain the member yet if it is new
   * @throws org.apache.kafka.common.errors.ApiException if the group is full or the instance ID is
   *     in use
   */
  StreamsGroup admit(GroupStep step, StreamsGroup group, StreamsGroupHeartbeatRequestData request) {
    String id = request.memberId();
    checkInstanceUnchanged(group, id, Optional.ofNullable(request.instanceId()));
    Optional<StreamsMember> before =
        Optional.ofNullable(request.instanceId())
            .flatMap(group::staticMember)
            .filter(member -> !member.id().equals(id));
    if (before.isEmpty()) {
      if (group.member(id).isEmpty() && group.members().size() >= limits.maxSize()) {
        throw new GroupMaxSizeReachedException(
            "The group has %s members, which is the limit.".formatted(limits.maxSize()));
      }
      return group;
    }
    if (before.get().epoch() != EpochMember.STATIC_LEAVE_EPOCH) {
      throw new UnreleasedInstanceIdException(
          "The member %s still has the instance id %s."
              .formatted(before.get().id(), request.instanceId()));
    }
    return replaceStaticMember(step, group, before.get(), id);
  }

  /** Marks a static member as temporarily gone. It keeps its tasks until its session expires. */
  void markTemporarilyLeft(GroupStep step, StreamsGroup group, StreamsMember member) {
    StreamsMember gone =
        member.with(
            member
                .current()
                .stopped(EpochMember.STATIC_LEAVE_EPOCH, EpochMember.STATIC_LEAVE_EPOCH));
    step.updateInMemory(resetIfStopped(storeCurrentAssignment(step, group, gone)));
  }

  @Override
  protected Optional<StreamsGroup> afterRemoval(
      GroupStep step, StreamsGroup group, GroupTrigger trigger) {
    boolean isReady = group.work().isReady() && group.topology().isPresent();
    return Optional.of(
        resetIfStopped(group).with(new StreamsGroup.Work(group.work().planHash(), isReady)));
  }

  /**
   * Clears the group's in-memory state, including a shutdown request, once no member is running, so
   * that the application can start again.
   */
  private static StreamsGroup resetIfStopped(StreamsGroup group) {
    return group.isStopped() ? group.with(StreamsGroup.TransientState.NONE) : group;
  }

  /**
   * Removes all members of a streams group whose topology is replaced, with one new group epoch for
   * each, and returns the empty group.
   */
  StreamsGroup removeAll(GroupStep step, StreamsGroup before) {
    StreamsGroup group = before;
    for (StreamsMember member : before.members().values()) {
      remove(step, group, member, GroupCause.TOPOLOGY_CHANGED);
      group = records().find(step.state(), before.id()).orElseThrow();
    }
    return group;
  }

  // --- epochs and targets

  /**
   * Returns the tasks or missing topics of the group's topology for the given metadata image,
   * reusing the result cached for that image version.
   */
  static StreamsGroup.Planned planFor(StreamsGroup group, ClusterImage image) {
    return group
        .transientState()
        .planned()
        .filter(last -> last.imageVersion() == image.version())
        .orElseGet(() -> {
          TopicPlan plan = TopicPlan.of(group.topology().orElseThrow(), image);
          FieldWriter fields = new FieldWriter();
          for (TopicPlan.Tasks each : tasksOf(plan)) {
            fields.compactString(each.subtopology()).int32(each.count());
          }
          int partitions =
              group.subtopologyByInputTopic().keySet().stream()
                  .flatMap(topic -> image.topicByName(topic).stream())
                  .mapToInt(topic -> topic.partitions().size())
                  .sum();
          return new StreamsGroup.Planned(image.version(), plan, fields.hash(), partitions);
        });
  }

  private static List<TopicPlan.Tasks> tasksOf(TopicPlan plan) {
    return plan instanceof TopicPlan.Ready ready ? ready.tasks() : List.of();
  }

  /**
   * Begins a new group epoch if a member has joined, or the tasks or the number of standby replicas
   * have changed.
   *
   * @param joined the member, if it is new or now runs in another process
   */
  StreamsGroup beginEpochIfChanged(
      GroupStep step,
      StreamsGroup before,
      StreamsGroup.Planned planned,
      int standbys,
      Optional<StreamsMember> joined) {
    StreamsGroup group = before.with(before.transientState().with(planned));
    var work =
        new StreamsGroup.Work(planned.hash() + standbys, planned.plan() instanceof TopicPlan.Ready);
    if (joined.isEmpty() && work.equals(group.work())) {
      step.updateInMemory(group);
      return group;
    }
    GroupTrigger trigger =
        joined
            .map(member -> GroupTrigger.of(GroupCause.MEMBER_JOINED, member.name()))
            .orElseGet(() -> GroupTrigger.of(causeOfTaskChange(group.work(), work, planned)));
    return beginEpoch(step, group.with(work), trigger);
  }

  /**
   * Returns whether the tasks changed because of the topics or only because of the number of
   * standby replicas. The stored hash is the plan's hash plus that number, so the two can be told
   * apart.
   */
  private static GroupCause causeOfTaskChange(
      StreamsGroup.Work before, StreamsGroup.Work after, StreamsGroup.Planned planned) {
    long standbysBefore = before.planHash() - planned.hash();
    boolean isSamePlan =
        before.isReady() == after.isReady()
            && standbysBefore >= 0
            && standbysBefore <= Integer.MAX_VALUE;
    return isSamePlan ? GroupCause.STANDBYS_CHANGED : GroupCause.TOPICS_CHANGED;
  }

  /** How long the group still waits before it computes its next targets; 0 if none are due. */
  static long delayMs(GroupStep step, StreamsGroup group, StreamsSettings settings) {
    if (!group.needsTargets()) {
      return 0;
    }
    Optional<Long> sinceMs = group.transientState().gathersSinceMs();
    return Math.max(
        sinceMs.map(ms -> remainingWaitMs(step, ms, settings.initialDelayMs())).orElse(0L),
        remainingWaitMs(step, group.core().assignedMs(), settings.assignmentIntervalMs()));
  }

  /**
   * Recomputes the group's target assignment if it is outdated and no delay remains. The targets
   * are empty while topics are missing.
   */
  StreamsGroup updateTargetAssignment(
      GroupStep step, StreamsGroup group, TopicPlan plan, StreamsSettings settings) {
    if (!group.needsTargets() || delayMs(step, group, settings) > 0) {
      return group;
    }
    List<TaskAssignor.Member> members =
        group.members().values().stream()
            .map(it ->
                new TaskAssignor.Member(it.id(), it.metadata().process(), group.targetOf(it.id())))
            .toList();
    return storeTargetAssignment(
        step,
        group.with(group.transientState().gathering(Optional.empty())),
        TaskAssignor.assign(members, tasksOf(plan), settings.standbys()),
        // An empty target assignment moves no tasks, so the first real one need not wait for the
        // assignment interval.
        plan instanceof TopicPlan.Ready ? step.nowMs() : 0);
  }

  /**
   * Advances a member's current assignment as far as possible towards its target assignment, and
   * returns the updated group.
   *
   * @param owned the tasks that the member runs, if the heartbeat reports them
   */
  StreamsGroup reconcile(
      GroupStep step, StreamsGroup group, StreamsMember member, Optional<Set<Task>> owned) {
    CurrentAssignment<Task> now = member.current();
    int epoch = group.assignmentEpoch();
    Predicate<Set<Task>> hasStopped =
        tasks -> owned.filter(running -> tasks.stream().noneMatch(running::contains)).isPresent();
    boolean mustReport = now.isRevoking() || now.state() == CurrentAssignment.State.UNKNOWN;
    if (now.isReconciledTo(epoch) || (mustReport && !hasStopped.test(now.revoking().keySet()))) {
      return group;
    }
    CurrentAssignment<Task> next =
        now.stepTowards(
            group.targetOf(member.id()),
            epoch,
            hasStopped,
            wanted -> group.removeHeld(member, wanted),
            task -> task.role().epochToStore(epoch));
    if (!next.isRevoking() && now.epoch() == epoch) {
      // The member may still have missed the response with which this epoch began.
      next =
          new CurrentAssignment<>(
              epoch, now.previousEpoch(), next.state(), next.assigned(), next.revoking());
    }
    return next.equals(now) ? group : storeCurrentAssignment(step, group, member.with(next));
  }
}
