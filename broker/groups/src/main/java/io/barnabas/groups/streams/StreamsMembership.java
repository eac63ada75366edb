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
 * The members and epochs of streams groups. A change of the members, the tasks or their copies
 * begins an epoch. The targets are computed anew, not more often than the settings say.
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
   * The member that sends a request other than a join.
   *
   * @throws org.apache.kafka.common.errors.ApiException if the group does not have it
   */
  static StreamsMember known(StreamsGroup group, StreamsGroupHeartbeatRequestData request) {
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
   * Makes way for a member that joins. A one that returns takes the place of its old self.
   *
   * @return the group; it has the member only if that is no newcomer
   * @throws org.apache.kafka.common.errors.ApiException if it cannot join
   */
  StreamsGroup admit(GroupStep step, StreamsGroup group, StreamsGroupHeartbeatRequestData request) {
    String id = request.memberId();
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
    if (before.get().epoch() != EpochMember.AWAY || group.member(id).isPresent()) {
      throw new UnreleasedInstanceIdException(
          "The member %s still has the instance id %s."
              .formatted(before.get().id(), request.instanceId()));
    }
    return replace(step, group, before.get(), id);
  }

  /** A static member leaves for a while, and keeps its tasks until its session ends. */
  void away(GroupStep step, StreamsGroup group, StreamsMember member) {
    StreamsMember gone = member.with(member.current().stopped(EpochMember.AWAY, EpochMember.AWAY));
    step.keep(afterShutdown(move(step, group, gone)));
  }

  @Override
  protected Optional<StreamsGroup> afterRemoval(
      GroupStep step, StreamsGroup group, GroupTrigger trigger) {
    boolean isReady = group.work().isReady() && group.topology().isPresent();
    return Optional.of(
        afterShutdown(group).with(new StreamsGroup.Work(group.work().planHash(), isReady)));
  }

  /** A wish to shut down is fulfilled when no member runs. The application may then start anew. */
  private static StreamsGroup afterShutdown(StreamsGroup group) {
    return group.isStopped() ? group.with(StreamsGroup.Passing.NONE) : group;
  }

  /** Removes all members, each with an epoch of its own, and returns the group without them. */
  StreamsGroup removeAll(GroupStep step, StreamsGroup before) {
    StreamsGroup group = before;
    for (StreamsMember member : before.members().values()) {
      remove(step, group, member, GroupCause.TOPOLOGY_CHANGED);
      group = records().find(step.state(), before.id()).orElseThrow();
    }
    return group;
  }

  // --- epochs and targets

  /** The plan of a group's topology. It is made once for each image. */
  static StreamsGroup.Planned planned(StreamsGroup group, ClusterImage image) {
    return group
        .passing()
        .planned()
        .filter(last -> last.imageVersion() == image.version())
        .orElseGet(() -> {
          TopicPlan plan = TopicPlan.of(group.topology().orElseThrow(), image);
          FieldWriter fields = new FieldWriter();
          for (TopicPlan.Tasks each : tasksOf(plan)) {
            fields.compactString(each.subtopology()).int32(each.count());
          }
          int partitions =
              group.readers().keySet().stream()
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
   * Begins an epoch if the members have changed, or the tasks.
   *
   * @param joined a member that is new, or runs in another process now
   */
  StreamsGroup advance(
      GroupStep step,
      StreamsGroup before,
      StreamsGroup.Planned planned,
      int standbys,
      Optional<StreamsMember> joined) {
    StreamsGroup group = before.with(before.passing().with(planned));
    var work =
        new StreamsGroup.Work(planned.hash() + standbys, planned.plan() instanceof TopicPlan.Ready);
    if (joined.isEmpty() && work.equals(group.work())) {
      step.keep(group);
      return group;
    }
    GroupTrigger trigger =
        joined
            .map(member -> GroupTrigger.of(GroupCause.MEMBER_JOINED, member.name()))
            .orElseGet(() -> GroupTrigger.of(changeOf(group.work(), work, planned)));
    return beginEpoch(step, group.with(work), trigger);
  }

  /** A stored hash is the sum of the plan's hash and the number of standbys. */
  private static GroupCause changeOf(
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
    Optional<Long> sinceMs = group.passing().gathersSinceMs();
    return Math.max(
        sinceMs.map(ms -> leftMs(step, ms, settings.initialDelayMs())).orElse(0L),
        leftMs(step, group.core().assignedMs(), settings.assignmentIntervalMs()));
  }

  /** Computes the members' targets, if that is due. They are empty while topics are missing. */
  StreamsGroup retarget(
      GroupStep step, StreamsGroup group, TopicPlan plan, StreamsSettings settings) {
    if (!group.needsTargets() || delayMs(step, group, settings) > 0) {
      return group;
    }
    List<TaskAssignor.Member> members =
        group.members().values().stream()
            .map(it ->
                new TaskAssignor.Member(it.id(), it.metadata().process(), group.targetOf(it.id())))
            .toList();
    return assign(
        step,
        group.with(group.passing().gathering(Optional.empty())),
        TaskAssignor.assign(members, tasksOf(plan), settings.standbys()),
        // Empty targets move no tasks, so the first real ones need not wait.
        plan instanceof TopicPlan.Ready ? step.nowMs() : 0);
  }

  /**
   * Has a member go towards its target as far as it can.
   *
   * @param owned the tasks that the member runs, if this heartbeat says so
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
        now.towards(
            group.targetOf(member.id()),
            epoch,
            hasStopped,
            wanted -> group.removeHeld(member, wanted),
            task -> task.role().noted(epoch));
    if (!next.isRevoking() && now.epoch() == epoch) {
      // The member may still have missed the response with which this epoch began.
      next =
          new CurrentAssignment<>(
              epoch, now.previousEpoch(), next.state(), next.assigned(), next.revoking());
    }
    return next.equals(now) ? group : move(step, group, member.with(next));
  }
}
