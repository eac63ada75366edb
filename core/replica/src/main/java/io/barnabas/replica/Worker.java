package io.barnabas.replica;

import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A platform thread that runs queued tasks one after the other, for work that blocks on a disk. */
public final class Worker {
  /**
   * The capacity of the queue. The node's own users never fill it, because each submits again only
   * when its last task has begun.
   */
  private static final int MAX_WAITING = 32;

  /**
   * The number of waiting tasks from which clients' tasks are refused. It leaves space for the
   * node's own tasks.
   */
  private static final int MAX_OFFERED = 16;

  private final World world;
  private final Monitor monitor;
  private final Deque<Task<?>> tasks = new ArrayDeque<>();
  private final WorldThread thread;
  private volatile boolean stopped;

  // The delayed task and its time are guarded by the monitor.
  private Optional<Runnable> delayed = Optional.empty();
  private long delayedUntilNanos;

  public Worker(World world, String name) {
    this.world = world;
    monitor = world.threads().newMonitor();
    thread = world.threads().startPlatform(name, this::run);
  }

  private record Task<T>(Supplier<T> body, CompletableFuture<T> result) {
    void run() {
      try {
        result.complete(body.get());
      } catch (RuntimeException | LinkageError | StackOverflowError e) {
        result.completeExceptionally(e);
      }
    }

    void refuse(RuntimeException reason) {
      result.completeExceptionally(reason);
    }
  }

  /**
   * Queues a task and returns its result. The future fails if the task throws, if the queue is
   * full, or if the worker stops before the task has begun.
   */
  public <T> CompletableFuture<T> submit(Supplier<T> body) {
    return submit(body, MAX_WAITING);
  }

  /**
   * Queues a task that a client has requested. It is refused at a shorter queue than the node's own
   * tasks, because clients can send any number of requests.
   */
  public <T> CompletableFuture<T> offer(Supplier<T> body) {
    return submit(body, MAX_OFFERED);
  }

  private <T> CompletableFuture<T> submit(Supplier<T> body, int mostWaiting) {
    Task<T> task = new Task<>(body, new CompletableFuture<>());
    monitor.lock();
    try {
      if (stopped) {
        task.refuse(stopping());
      } else if (tasks.size() >= mostWaiting) {
        task.refuse(new TimeoutException("Too many tasks wait for the node's disk"));
      } else {
        tasks.add(task);
        monitor.signal();
      }
    } finally {
      monitor.unlock();
    }
    return task.result();
  }

  /**
   * Runs a task after a pause. There is only one delayed task, so this replaces an earlier one that
   * has not begun.
   */
  public void later(long pauseNanos, Runnable body) {
    monitor.lock();
    try {
      delayed = Optional.of(body);
      delayedUntilNanos = world.clock().nanoTime() + pauseNanos;
      monitor.signal();
    } finally {
      monitor.unlock();
    }
  }

  private static KafkaStorageException stopping() {
    return new KafkaStorageException("The node is stopping");
  }

  public boolean isStopping() {
    return stopped;
  }

  /**
   * Throws if the worker is stopping. Long tasks call this between their steps.
   *
   * @throws KafkaStorageException if the worker is stopping
   */
  public void checkNotStopping() {
    if (stopped) {
      throw stopping();
    }
  }

  /**
   * Blocks the running task for the given time, or until the worker is stopped.
   *
   * @throws KafkaStorageException if the worker is stopping
   */
  public void pause(long nanos) {
    long endNanos = world.clock().nanoTime() + nanos;
    monitor.lock();
    try {
      while (!stopped && endNanos - world.clock().nanoTime() > 0) {
        monitor.awaitUntil(endNanos);
      }
    } finally {
      monitor.unlock();
    }
    checkNotStopping();
  }

  private void run() {
    for (Task<?> task = next(); task != null; task = next()) {
      task.run();
    }
  }

  private @Nullable Task<?> next() {
    monitor.lock();
    try {
      while (tasks.isEmpty() && !stopped) {
        if (delayed.isEmpty()) {
          monitor.await();
        } else if (delayedUntilNanos - world.clock().nanoTime() > 0) {
          monitor.awaitUntil(delayedUntilNanos);
        } else {
          return takeDelayed();
        }
      }
      return tasks.poll();
    } finally {
      monitor.unlock();
    }
  }

  private Task<?> takeDelayed() {
    Runnable body = delayed.orElseThrow();
    delayed = Optional.empty();
    return new Task<>(
        () -> {
          body.run();
          return true;
        },
        new CompletableFuture<>());
  }

  /** Fails the waiting tasks, waits for the running task to finish, and ends the thread. */
  public void stop() {
    List<Task<?>> refused;
    monitor.lock();
    try {
      stopped = true;
      refused = List.copyOf(tasks);
      tasks.clear();
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
    refused.forEach(task -> task.refuse(stopping()));
    thread.join();
  }
}
