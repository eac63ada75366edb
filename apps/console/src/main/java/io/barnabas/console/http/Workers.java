package io.barnabas.console.http;

import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Runs one kind of slow request, a few at a time, each on a platform thread of its own. A virtual
 * thread that computes would keep one of the few system threads that serve Kafka's clients. All
 * workers and their queues together must stay well below the number of connections. Thread-safe.
 */
public final class Workers {
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final World world;
  private final String name;
  private final int maxRunning;
  private final int maxWaiting;
  private final Monitor monitor;
  private int running;
  private int waiting;

  @FunctionalInterface
  public interface Task {
    void run() throws IOException;
  }

  public Workers(World world, String name, int maxRunning, int maxWaiting) {
    this.world = world;
    this.name = name;
    this.maxRunning = maxRunning;
    this.maxWaiting = maxWaiting;
    monitor = world.threads().newMonitor();
  }

  /**
   * Runs a request's task, and waits for its end. Passes on what the task throws.
   *
   * @return false if the task has not run, because too many others do
   */
  public boolean run(Reply reply, Task task) throws IOException {
    try {
      if (!enter(reply)) {
        return false;
      }
      try {
        runOnPlatformThread(task);
        return true;
      } finally {
        monitor.update(() -> running--);
      }
    } finally {
      reply.slot().setAtWork(false);
    }
  }

  private boolean enter(Reply reply) {
    long deadlineNanos = world.clock().nanoTime() + WAIT_NANOS;
    monitor.lock();
    try {
      if (running >= maxRunning && waiting >= maxWaiting) {
        return false;
      }
      reply.slot().setAtWork(true);
      waiting++;
      boolean hasTime = true;
      while (running >= maxRunning && hasTime) {
        hasTime = monitor.awaitUntil(deadlineNanos);
      }
      waiting--;
      boolean isFree = running < maxRunning;
      running += isFree ? 1 : 0;
      return isFree;
    } finally {
      monitor.unlock();
    }
  }

  private void runOnPlatformThread(Task task) throws IOException {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Runnable body =
        () -> {
          try {
            task.run();
            done.complete(null);
          } catch (IOException | RuntimeException | LinkageError | StackOverflowError e) {
            done.completeExceptionally(e);
          }
        };
    world.threads().startPlatform(name, body).join();
    done.completeExceptionally(new IllegalStateException(name + " has ended with an error"));
    try {
      done.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException broken) {
        throw broken;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
