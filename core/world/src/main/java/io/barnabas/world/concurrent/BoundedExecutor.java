package io.barnabas.world.concurrent;

import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs blocking tasks on a bounded number of platform threads, and begins them in the order of
 * their submission. Threads start when there is work, end when they are idle, and are never
 * interrupted. Thread-safe.
 *
 * <p>An exception from a task fails the task's future. If the task has no future, or {@link
 * Defects} calls the exception fatal, it escapes from the thread, which halts the process.
 */
public final class BoundedExecutor {
  /** The idle time with which threads stay until the executor is closed. */
  public static final long UNTIL_CLOSED = Long.MAX_VALUE;

  /**
   * The bounds of an executor.
   *
   * @param maxThreads at least 1. It may change, and is read under the executor's lock. Surplus
   *     threads end after their current task.
   * @param maxWaiting the number of tasks that have not begun from which new tasks are refused
   * @param idleNanos how long a thread waits for another task before it ends
   */
  public record Limits(IntSupplier maxThreads, int maxWaiting, long idleNanos) {
    /**
     * Returns limits for callers that bound the number of their tasks. Idle threads end at once.
     */
    public static Limits ofThreads(IntSupplier maxThreads) {
      return new Limits(maxThreads, Integer.MAX_VALUE, 0);
    }
  }

  private record Task(Runnable body, Runnable onRefusal) {}

  private final World world;
  private final IntFunction<String> threadName;
  private final Limits limits;
  private final Monitor monitor;
  private volatile boolean closed;

  // These fields are guarded by the monitor.
  private final Deque<Task> waiting = new ArrayDeque<>();
  private final List<WorldThread> started = new ArrayList<>();
  private int threads;
  private int idleThreads;
  private @Nullable Runnable delayed;
  private long delayedUntilNanos;

  public BoundedExecutor(World world, String threadName, Limits limits) {
    this(world, _ -> threadName, limits);
  }

  /** Creates an executor that names each new thread by the number of threads it already has. */
  public BoundedExecutor(World world, IntFunction<String> threadName, Limits limits) {
    this.world = world;
    this.threadName = threadName;
    this.limits = limits;
    monitor = world.threads().newMonitor();
  }

  /** Queues a task without a future. Returns false if the queue is full or the executor closed. */
  public boolean execute(Runnable task) {
    return enqueue(new Task(task, () -> {}), limits.maxWaiting());
  }

  /**
   * Queues a task and returns its result. The future fails with a {@link
   * RejectedExecutionException} if the queue is full, or the executor closes before the task
   * begins.
   */
  public <T> CompletableFuture<T> submit(Supplier<T> task) {
    return submit(task, limits.maxWaiting(), RejectedExecutionException::new);
  }

  /**
   * Queues a task and returns its result, with the caller's own rule for refusing it.
   *
   * @param maxWaiting a lower queue limit for this task, which leaves space for other tasks
   * @param refusal creates the future's exception if the queue is full, or the executor closes
   *     before the task begins
   */
  public <T> CompletableFuture<T> submit(
      Supplier<T> task, int maxWaiting, Supplier<RuntimeException> refusal) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Runnable refuse = () -> result.completeExceptionally(refusal.get());
    if (!enqueue(new Task(() -> complete(result, task), refuse), maxWaiting)) {
      refuse.run();
    }
    return result;
  }

  private static <T> void complete(CompletableFuture<T> result, Supplier<T> task) {
    try {
      result.complete(task.get());
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      result.completeExceptionally(e);
    }
  }

  private boolean enqueue(Task task, int maxWaiting) {
    return monitor.locked(() -> {
      if (closed || waiting.size() >= Math.min(maxWaiting, limits.maxWaiting())) {
        return false;
      }
      provideThread(waiting.size() + 1);
      waiting.add(task);
      return true;
    });
  }

  /**
   * Runs a task without a future once a delay has passed and no queued task waits. There is only
   * one delayed task, so this replaces an earlier one that has not begun.
   */
  public void executeDelayed(long delayNanos, Runnable task) {
    monitor.runLocked(() -> {
      provideThread(waiting.size() + 1);
      delayed = task;
      delayedUntilNanos = world.clock().nanoTime() + delayNanos;
    });
  }

  /** Starts another thread if tasks wait. Call this when the thread limit has risen by one. */
  public void onThreadLimitRaised() {
    monitor.runLocked(() -> provideThread(waiting.size()));
  }

  /** Wakes an idle thread, and starts one if too few are idle for this many tasks. */
  private void provideThread(int tasks) {
    monitor.signal();
    if (!closed && tasks > idleThreads && threads < limits.maxThreads().getAsInt()) {
      started.removeIf(thread -> !thread.isAlive());
      started.add(world.threads().startPlatform(threadName.apply(threads), this::runTasks));
      threads++;
    }
  }

  private void runTasks() {
    for (Runnable task = awaitTask(); task != null; task = awaitTask()) {
      task.run();
    }
  }

  /** Returns the calling thread's next task, or null if the thread must end. */
  private @Nullable Runnable awaitTask() {
    monitor.lock();
    try {
      long idleSinceNanos = world.clock().nanoTime();
      while (!closed && threads <= limits.maxThreads().getAsInt()) {
        if (!waiting.isEmpty()) {
          return waiting.remove().body();
        }
        long nowNanos = world.clock().nanoTime();
        Runnable task = delayed;
        if (task != null && nowNanos - delayedUntilNanos >= 0) {
          delayed = null;
          return task;
        }
        if (task == null && nowNanos - idleSinceNanos >= limits.idleNanos()) {
          break;
        }
        awaitSignal(idleSinceNanos);
      }
      threads--;
      // This thread may have consumed the signal for a task that it leaves to another thread.
      monitor.signal();
      return null;
    } finally {
      monitor.unlock();
    }
  }

  private void awaitSignal(long idleSinceNanos) {
    idleThreads++;
    if (delayed != null) {
      monitor.awaitUntil(delayedUntilNanos);
    } else if (limits.idleNanos() == UNTIL_CLOSED) {
      monitor.await();
    } else {
      monitor.awaitUntil(idleSinceNanos + limits.idleNanos());
    }
    idleThreads--;
  }

  /** Refuses all tasks that have not begun, and all later ones. Running tasks continue. */
  public void close() {
    List<Task> refused = new ArrayList<>();
    monitor.update(() -> {
      closed = true;
      refused.addAll(waiting);
      waiting.clear();
    });
    refused.forEach(task -> task.onRefusal().run());
  }

  public boolean isClosed() {
    return closed;
  }

  /**
   * Waits until the current threads have ended. They end when the queue has been empty for the idle
   * time, or when the executor is closed and their tasks have returned.
   */
  public void joinThreads() {
    monitor.locked(() -> List.copyOf(started)).forEach(WorldThread::join);
  }
}
