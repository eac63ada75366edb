package io.barnabas.queues.group;

import io.barnabas.coordinator.RemoteTasks;
import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.queues.settings.QueueDeclarations;
import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.queues.state.ShareStateStore;
import io.barnabas.queues.state.StateSummary;
import io.barnabas.world.RareLog;
import io.barnabas.world.World;
import io.barnabas.world.tasks.TaskStatus;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the pending initializations and deletions of share groups' state to the share coordinator.
 * Thread-safe.
 */
final class ShareStateTasks implements RemoteTasks<GroupsState, GroupCommand, ShareTask> {
  private static final Logger LOG = LoggerFactory.getLogger(ShareStateTasks.class);
  private static final int MAX_LOGGED_GROUPS = 10;

  private final ShareStateStore store;
  private final RareLog failures;
  private final TaskStatus status;

  ShareStateTasks(World world, ShareStateStore store) {
    status = world.tasks().of(QueueDeclarations.SHARE_STATE_CHANGES);
    this.store = store;
    failures = new RareLog(world.clock(), TimeUnit.MINUTES.toNanos(1), MAX_LOGGED_GROUPS);
  }

  @Override
  public Set<ShareTask> dueTasks(GroupsState state) {
    return ShareTasks.of(state).due();
  }

  /**
   * Sends a task's changes to the share coordinator, waits for them, and returns the command that
   * reports the results. Failed changes are left out of it, and so are retried.
   */
  @Override
  public GroupCommand execute(ShareTask task, int leaderEpoch) {
    Map<PartitionId, CompletableFuture<Integer>> sent = new TreeMap<>();
    task.changes()
        .forEach((id, change) ->
            sent.put(
                id, send(new SharePartitionKey(task.group(), id.topic(), id.number()), change)));
    Map<PartitionId, Integer> storedEpochs = new TreeMap<>();
    for (Map.Entry<PartitionId, CompletableFuture<Integer>> each : sent.entrySet()) {
      try {
        storedEpochs.put(each.getKey(), each.getValue().join());
      } catch (CompletionException e) {
        status.failed(task.group(), String.valueOf(e.getCause()));
        if (failures.isDue(task.group())) {
          LOG.warn(
              "The state of share group {} could not be initialized or deleted, and is tried again:"
                  + " {}",
              task.group(),
              e.getMessage());
        }
      }
    }
    if (storedEpochs.size() == sent.size()) {
      status.succeeded(task.group());
    }
    return new ShareCommand.StateChanged(task, storedEpochs);
  }

  private CompletableFuture<Integer> send(SharePartitionKey key, ShareTask.Change change) {
    return switch (change) {
      case ShareTask.Delete(int epoch) -> store.delete(key, epoch).thenApply(_ -> epoch);
      case ShareTask.Initialize(int epoch, long startOffset) ->
          store
              .initialize(key, epoch, startOffset)
              .thenApply(_ -> epoch)
              .exceptionallyCompose(failure -> fencingEpoch(key, epoch, failure));
    };
  }

  /**
   * Looks up the higher stored state epoch after an initialization failed with FENCED_STATE_EPOCH.
   * Any other failure is passed on.
   */
  private CompletableFuture<Integer> fencingEpoch(
      SharePartitionKey key, int epoch, Throwable failure) {
    CompletableFuture<Integer> failed = CompletableFuture.failedFuture(failure);
    if (Errors.forException(failure) != Errors.FENCED_STATE_EPOCH) {
      return failed;
    }
    return store
        .summary(key)
        .thenApply(StateSummary::stateEpoch)
        .thenCompose(stored -> stored > epoch ? CompletableFuture.completedFuture(stored) : failed);
  }
}
