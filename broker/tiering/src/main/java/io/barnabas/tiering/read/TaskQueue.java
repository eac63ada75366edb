package io.barnabas.tiering.read;

import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.heap.HeapShare;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/** Runs blocking tasks in order on a few platform threads, which end when idle. Thread-safe. */
final class TaskQueue {
  /** A steady reader asks for its next download sooner, and so saves the start of a thread. */
  private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final World world;
  private final String name;
  private final IntSupplier maxThreads;
  private final Monitor monitor;
  private final Deque<Runnable> waiting = new ArrayDeque<>();

  /** A waiting task takes about a kilobyte with all that it refers to. */
  private final long maxWaiting = HeapShare.REMOTE_READS.bytes() / 10 / 1_024;

  private int running;
  private int idle;

  TaskQueue(World world, String name, IntSupplier maxThreads) {
    this.world = world;
    this.name = name;
    this.maxThreads = maxThreads;
    monitor = world.threads().newMonitor();
  }

  /** Returns false if too many tasks wait. */
  boolean offer(Runnable task) {
    return monitor.locked(() -> {
      if (waiting.size() >= maxWaiting) {
        return false;
      }
      waiting.add(task);
      monitor.signal();
      if (waiting.size() > idle && running < maxThreads.getAsInt()) {
        running++;
        world.threads().startPlatform(name, this::work);
      }
      return true;
    });
  }

  private void work() {
    for (Optional<Runnable> task = next(); task.isPresent(); task = next()) {
      task.orElseThrow().run();
    }
  }

  private Optional<Runnable> next() {
    return monitor.locked(() -> {
      long deadlineNanos = world.clock().nanoTime() + IDLE_NANOS;
      idle++;
      while (waiting.isEmpty()
          && running <= maxThreads.getAsInt()
          && monitor.awaitUntil(deadlineNanos)) {}
      idle--;
      if (waiting.isEmpty()) {
        running--;
      }
      return Optional.ofNullable(waiting.poll());
    });
  }
}
