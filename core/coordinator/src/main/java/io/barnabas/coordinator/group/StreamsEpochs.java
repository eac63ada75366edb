package io.barnabas.coordinator.group;

import io.barnabas.coordinator.FieldWriter;
import io.barnabas.coordinator.streams.Task;
import io.barnabas.coordinator.streams.TaskAssignor;
import io.barnabas.coordinator.streams.TopicPlan;
import io.barnabas.metadata.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;

/**
 * Takes a streams group from one epoch to the next, during one heartbeat. A change of its members,
 * its tasks or their copies begins an epoch. The targets are then computed anew, not more often
 * than the settings say. Each member moves to its own target with its next heartbeats.
 */
record StreamsEpochs(Step step, StreamsSettings settings) {
  /** The plan of a group's topology. It is made once for each image. */
  static StreamsGroup.Planned planned(StreamsGroup group, ClusterImage image) {
    return group
        .passing()
        .planned()
        .filter(last -> last.imageVersion() == image.version())
        .orElseGet(
            () -> {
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

  /** Begins an epoch if the members have changed, or the tasks. */
  StreamsGroup advance(StreamsGroup before, StreamsGroup.Planned planned, boolean hasOtherMembers) {
    StreamsGroup group = before.with(before.passing().with(planned));
    long hash = planned.hash() + settings.standbys();
    boolean isReady = planned.plan() instanceof TopicPlan.Ready;
    StreamsGroup.Epoch last = group.epoch();
    if (!hasOtherMembers && hash == last.planHash() && isReady == last.isReady()) {
      step.keep(group);
      return group;
    }
    group = group.with(new StreamsGroup.Epoch(last.number() + 1, hash, isReady));
    return step.write(group, StreamsRecords.epoch(group));
  }

  /** How long the group still waits before it computes its next targets; 0 if none are due. */
  long delayMs(StreamsGroup group) {
    if (group.epoch().number() <= group.assigned().epoch()) {
      return 0;
    }
    long gatherMs =
        group
            .passing()
            .gathersSinceMs()
            .map(ms -> leftMs(ms, settings.initialDelayMs()))
            .orElse(0L);
    return Math.max(gatherMs, leftMs(group.assigned().atMs(), settings.assignmentIntervalMs()));
  }

  /** A wait is over if the clock has gone back before its beginning. */
  private long leftMs(long sinceMs, int lengthMs) {
    long passedMs = step.nowMs() - sinceMs;
    return passedMs < 0 ? 0 : Math.max(0, lengthMs - passedMs);
  }

  /** Computes the members' targets, if that is due. They are empty while topics are missing. */
  StreamsGroup retarget(StreamsGroup before, TopicPlan plan) {
    if (before.epoch().number() <= before.assigned().epoch() || delayMs(before) > 0) {
      return before;
    }
    List<TaskAssignor.Member> members =
        before.members().values().stream()
            .map(
                each ->
                    new TaskAssignor.Member(
                        each.id(), each.metadata().process(), before.targetOf(each.id())))
            .toList();
    StreamsGroup group = before;
    for (Map.Entry<String, SortedSet<Task>> each :
        TaskAssignor.assign(members, tasksOf(plan), settings.standbys()).entrySet()) {
      if (!each.getValue().equals(before.targets().get(each.getKey()))) {
        group = group.withTarget(each.getKey(), each.getValue());
        step.write(group, StreamsRecords.target(group, each.getKey()));
      }
    }
    // Empty targets move no tasks, so the first real ones need not wait.
    long atMs = plan instanceof TopicPlan.Ready ? step.nowMs() : 0;
    group =
        group
            .with(new StreamsGroup.Assigned(group.epoch().number(), atMs))
            .with(group.passing().gathering(Optional.empty()));
    return step.write(group, StreamsRecords.targetEpoch(group));
  }

  /**
   * Has a member go towards its target as far as it can.
   *
   * @param owned the tasks that the member runs, if this heartbeat says so
   */
  StreamsGroup reconcile(StreamsGroup group, StreamsMember member, Optional<Set<Task>> owned) {
    TaskAssignment next =
        member
            .current()
            .towards(
                group.targetOf(member.id()),
                group.assigned().epoch(),
                owned,
                wanted -> group.removeHeld(member, wanted));
    if (next.equals(member.current())) {
      return group;
    }
    GroupTimer revoke = new GroupTimer.Revoke(group.id(), member.id());
    if (next.state() == CurrentAssignment.State.UNREVOKED) {
      step.timer(revoke, member.metadata().rebalanceTimeoutMs());
    } else {
      step.cancel(revoke);
    }
    StreamsMember moved = member.with(next);
    return step.write(group.with(moved), StreamsRecords.current(group.id(), moved));
  }
}
