package io.barnabas.schemas.topic;

import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.concurrent.Mutex;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Runs tasks in their order on a few platform threads, which exist only while there is work. A
 * virtual thread that computes would hold up Kafka's clients. Late tasks must fail at once.
 * Thread-safe.
 */
public final class Lane {
  private final World world;
  private final String name;
  private final int maxThreads;
  private final Mutex lock = new Mutex();

  // Under the lock.
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private int threads;

  public Lane(World world, String name, int maxThreads) {
    this.world = world;
    this.name = name;
    this.maxThreads = maxThreads;
  }

  <T> CompletableFuture<T> submit(Supplier<T> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    lock.runLocked(() -> {
      if (threads < maxThreads) {
        WorldThread _ = world.threads().startPlatform(name, this::work);
        threads++;
      }
      tasks.add(() -> complete(result, task));
    });
    return result;
  }

  /** Waits for a task, and passes on what it throws. */
  public <T> T call(Supplier<T> task) {
    try {
      return submit(task).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private static <T> void complete(CompletableFuture<T> result, Supplier<T> task) {
    try {
      result.complete(task.get());
    } catch (RuntimeException | LinkageError | StackOverflowError e) {
      result.completeExceptionally(e);
    }
  }

  private void work() {
    for (Optional<Runnable> task = next(); task.isPresent(); task = next()) {
      task.get().run();
    }
  }

  /** Empty if the calling thread must end. */
  private Optional<Runnable> next() {
    return lock.locked(() -> {
      if (tasks.isEmpty()) {
        threads--;
      }
      return Optional.ofNullable(tasks.poll());
    });
  }
}
