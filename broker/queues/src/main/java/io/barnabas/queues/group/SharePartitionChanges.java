package io.barnabas.queues.group;

import io.barnabas.coordinator.NamedTopic;
import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.reports.groups.GroupCause;
import io.barnabas.reports.groups.GroupEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.pcollections.TreePSet;

/**
 * Tracks the initialization and deletion of share partitions' state in the group coordinator. A
 * change is first stored with the group as pending, under a new state epoch. A task then sends it
 * to the share coordinator, also after a failover, and the task's result completes the change.
 */
final class SharePartitionChanges {
  /**
   * How long a request waits for the share coordinator to apply its changes. That allows two
   * attempts, and is well below a client's request timeout.
   */
  static final int MAX_WAIT_MS = 12_000;

  private SharePartitionChanges() {}

  /**
   * Returns a new state epoch, higher than any used so far. It is also higher than the group epoch,
   * from which Kafka derives its state epochs.
   */
  static int nextStateEpoch(GroupStep step, ShareGroup group) {
    return Math.max(ShareTasks.of(step.state()).lastStateEpoch(), group.epoch()) + 1;
  }

  /** Begins to initialize the subscribed partitions that have no state. */
  static ShareGroup initializeSubscribed(GroupStep step, ShareGroup before, ClusterImage image) {
    List<TopicImage> incomplete =
        before.subscribedTopicNames().stream()
            .flatMap(name -> image.topicByName(name).stream())
            .filter(it -> before.topic(it).size() < it.partitions().size())
            .toList();
    int epoch = nextStateEpoch(step, before);
    ShareGroup group = before;
    for (TopicImage each : incomplete) {
      ShareTopic topic = group.topic(each);
      for (int number : each.partitions().keySet()) {
        if (!topic.has(number)) {
          long offset = number < topic.firstPartitionCount() ? ShareTask.Initialize.AUTO_OFFSET : 0;
          topic = topic.withPending(number, new ShareTask.Initialize(epoch, offset));
        }
      }
      group = group.withTopic(topic);
    }
    return incomplete.isEmpty() ? before : store(step, before, group);
  }

  /** Completes the changes of a task, unless later changes have replaced them. */
  static void complete(GroupStep step, ShareGroup before, ShareCommand.StateChanged outcome) {
    raiseStateEpoch(step, outcome.storedEpochs().values().stream());
    ShareGroup group = before;
    for (Map.Entry<PartitionId, ShareTask.Change> each : outcome.task().changes().entrySet()) {
      ShareTopic topic = group.topics().get(each.getKey().topic());
      Integer storedEpoch = outcome.storedEpochs().get(each.getKey());
      int number = each.getKey().number();
      if (topic != null
          && storedEpoch != null
          && each.getValue().equals(topic.pending().get(number))) {
        group =
            group.withTopic(
                switch (each.getValue()) {
                  case ShareTask.Delete _ -> topic.withoutPending(number);
                  // If a newer state survives from an earlier group with this ID, it is kept,
                  // unless an explicit start offset requires a retry with a higher epoch.
                  case ShareTask.Initialize(int epoch, long offset)
                      when storedEpoch > epoch && offset >= 0 ->
                      topic.withPending(
                          number, new ShareTask.Initialize(nextStateEpoch(step, group), offset));
                  case ShareTask.Initialize _ -> topic.withInitialized(number);
                });
      }
    }
    if (!group.topics().equals(before.topics())) {
      store(step, before, group);
    }
  }

  /** Stores a command's changes, and responds when the group has none pending. */
  static void storeAndAwait(GroupStep step, ShareGroup before, ShareGroup changed, long waiter) {
    step.setTimer(new ShareTimer.Wait(changed.id(), waiter), MAX_WAIT_MS);
    store(step, before, changed.withWaiters(changed.waiters().plus(waiter)));
  }

  private static ShareGroup store(GroupStep step, ShareGroup before, ShareGroup changed) {
    ShareTask task = changed.pendingTask();
    raiseStateEpoch(step, task.changes().values().stream().map(ShareTask.Change::stateEpoch));
    step.updateInMemory(ShareTasks.of(step.state()).without(before.pendingTask()).with(task));
    ShareGroup group = changed;
    if (task.changes().isEmpty()) {
      for (long waiter : group.waiters()) {
        step.cancelTimer(new ShareTimer.Wait(group.id(), waiter));
        step.respond(waiter, Errors.NONE);
      }
      group = group.withWaiters(TreePSet.empty());
    }
    if (group.isDeleting() && group.topics().isEmpty()) {
      step.delete(group.id());
      step.history(group.id()).deleteHistory();
      return group;
    }
    return step.write(group, ShareGroupRecords.topics(group));
  }

  private static void raiseStateEpoch(GroupStep step, Stream<Integer> used) {
    int epoch = used.reduce(0, Math::max);
    ShareTasks tasks = ShareTasks.of(step.state());
    if (epoch > tasks.lastStateEpoch()) {
      step.write(tasks.withLastStateEpoch(epoch), ShareGroupRecords.lastStateEpoch(epoch));
    }
  }

  /**
   * Responds with COORDINATOR_NOT_AVAILABLE to a request whose changes the share coordinator has
   * not applied in time. The changes stay pending.
   */
  static void waitTimedOut(GroupStep step, ShareTimer.Wait timer) {
    ShareGroup group = ShareReads.group(step.state(), timer.group());
    step.updateInMemory(group.withWaiters(group.waiters().minus(timer.waiter())));
    step.respond(timer.waiter(), Errors.COORDINATOR_NOT_AVAILABLE);
  }

  /** Resumes the pending changes, and finds the topics that were deleted before the load. */
  static void loaded(GroupStep step, ClusterImage image) {
    for (ShareGroup group : ShareReads.all(step.state())) {
      step.updateInMemory(ShareTasks.of(step.state()).with(group.pendingTask()));
    }
    topicsDeleted(step, topic -> image.topicById(topic.id()).isEmpty());
  }

  /** Sets the timers that drop deleted topics. The share coordinator drops their state itself. */
  static void topicsDeleted(GroupStep step, Predicate<NamedTopic> isDeleted) {
    for (ShareGroup group : ShareReads.all(step.state())) {
      List<Uuid> gone =
          group.topics().values().stream()
              .filter(it -> isDeleted.test(new NamedTopic(it.name(), it.id())))
              .map(ShareTopic::id)
              .toList();
      if (!gone.isEmpty()) {
        step.setTimer(new ShareTimer.DropTopics(group.id(), gone), 0);
      }
    }
  }

  static void dropTopics(GroupStep step, ShareTimer.DropTopics timer) {
    Optional<ShareGroup> found = step.state().group(timer.group(), ShareGroup.class);
    if (found.isPresent()) {
      ShareGroup group = found.get();
      recordLoss(step, group, timer.topics(), GroupTrigger.of(GroupCause.TOPIC_DELETED));
      store(step, group, group.withTopics(group.topics().minusAll(timer.topics())));
    }
  }

  /** Adds to the group's history that it loses its offsets of these topics. */
  static void recordLoss(
      GroupStep step, ShareGroup group, List<Uuid> topics, GroupTrigger trigger) {
    List<GroupEvent.Offset> lost = new ArrayList<>();
    for (ShareTopic topic :
        topics.stream().map(group.topics()::get).filter(Objects::nonNull).toList()) {
      for (int number : topic.initialized()) {
        lost.add(
            new GroupEvent.Offset(
                topic.name(), number, OptionalLong.empty(), OptionalLong.empty()));
      }
    }
    step.history(group.id()).offsetsChanged(trigger, lost);
  }
}
