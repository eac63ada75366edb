package io.barnabas.coordinator.runtime;

import io.barnabas.coordinator.CoordinatorDeclarations;
import io.barnabas.coordinator.RemoteTasks;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Defects;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.apache.kafka.common.errors.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the remote tasks that a partition's replicated state requires, a limited number at once.
 * The task that has waited longest starts first. Thread-safe.
 */
final class TaskRunner<S, C, T> {
  private static final Logger LOG = LoggerFactory.getLogger(TaskRunner.class);

  /** The pause before a task that is still due runs again. */
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** The delay before a task runs again after it threw an unexpected exception. */
  private static final long DEFECT_RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final World world;
  private final RemoteTasks<S, C, T> tasks;
  private final int leaderEpoch;
  private final Function<C, CompletableFuture<Object>> submit;
  private final ReentrantLock lock = new ReentrantLock();

  // The lock guards the following fields.
  private Set<T> due = Set.of();
  private final Set<T> waiting = new LinkedHashSet<>();

  /** The tasks that are running, or are in the pause before their retry. */
  private final Set<T> busy = new HashSet<>();

  private int running;
  private boolean ended;

  /**
   * Creates the task runner of one partition.
   *
   * @param submit submits the command that carries a task's outcome
   */
  TaskRunner(
      World world,
      RemoteTasks<S, C, T> tasks,
      int leaderEpoch,
      Function<C, CompletableFuture<Object>> submit) {
    this.world = world;
    this.tasks = tasks;
    this.leaderEpoch = leaderEpoch;
    this.submit = submit;
  }

  /** Updates the due tasks from the newest replicated state, and starts them. Never blocks. */
  @SuppressWarnings("ReferenceEquality") // An unchanged set of tasks is the same object.
  void accept(S replicated) {
    Set<T> now;
    try {
      now = tasks.dueTasks(replicated);
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      LOG.error("A defect: the new tasks could not be found. The earlier tasks go on", e);
      world.tasks().of(CoordinatorDeclarations.COORDINATOR_TIMERS).failed(e.toString());
      return;
    }
    lock.lock();
    try {
      if (now == due) {
        return;
      }
      due = now;
      waiting.retainAll(now);
      now.stream().filter(task -> !busy.contains(task)).forEach(waiting::add);
    } finally {
      lock.unlock();
    }
    startWaiting();
  }

  private void startWaiting() {
    Set<T> started = new LinkedHashSet<>();
    lock.lock();
    try {
      while (!ended && running < tasks.maxRunning() && !waiting.isEmpty()) {
        T next = waiting.iterator().next();
        waiting.remove(next);
        busy.add(next);
        running++;
        started.add(next);
      }
    } finally {
      lock.unlock();
    }
    started.forEach(
        task -> world.threads().startVirtual("coordinator-task", () -> executeTask(task)));
  }

  private void executeTask(T task) {
    try {
      C outcome = tasks.execute(task, leaderEpoch);
      if (hasEnded()) {
        return;
      }
      // If the outcome is refused, the task is still due.
      CompletableFuture<Object> _ =
          submit.apply(outcome).whenComplete((response, refusal) -> finishTask(task, RETRY_NANOS));
    } catch (ApiException e) {
      LOG.debug("{} is tried again", task, e);
      finishTask(task, RETRY_NANOS);
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      LOG.error(
          "A defect: {} failed. It is tried again in {} s",
          task,
          TimeUnit.NANOSECONDS.toSeconds(DEFECT_RETRY_NANOS),
          e);
      world.tasks().of(CoordinatorDeclarations.COORDINATOR_TIMERS).failed(e.toString());
      finishTask(task, DEFECT_RETRY_NANOS);
    }
  }

  private void finishTask(T task, long pauseNanos) {
    boolean isDue;
    lock.lock();
    try {
      running--;
      isDue = !ended && due.contains(task);
      if (!isDue) {
        busy.remove(task);
      }
    } finally {
      lock.unlock();
    }
    if (isDue) {
      world.clock().schedule(pauseNanos, () -> requeueIfStillDue(task));
    }
    startWaiting();
  }

  private void requeueIfStillDue(T task) {
    lock.lock();
    try {
      busy.remove(task);
      if (due.contains(task)) {
        waiting.add(task);
      }
    } finally {
      lock.unlock();
    }
    startWaiting();
  }

  private boolean hasEnded() {
    lock.lock();
    try {
      return ended;
    } finally {
      lock.unlock();
    }
  }

  /** Starts no more tasks, and drops the outcomes of running tasks. */
  void stop() {
    lock.lock();
    try {
      ended = true;
      waiting.clear();
    } finally {
      lock.unlock();
    }
  }
}
