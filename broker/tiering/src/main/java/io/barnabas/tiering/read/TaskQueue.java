package io.barnabas.tiering.read;

import io.barnabas.world.HeapShare;
import io.barnabas.world.Monitor;
import io.barnabas.world.Threads;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.IntSupplier;

/** Runs blocking tasks in order on a few platform threads, which end when idle. Thread-safe. */
final class TaskQueue {
  private final Threads threads;
  private final String name;
  private final IntSupplier maxThreads;
  private final Monitor monitor;
  private final Deque<Runnable> waiting = new ArrayDeque<>();

  /** A waiting task takes about a kilobyte with all that it refers to. */
  private final long maxWaiting = HeapShare.TIERING.bytes() / 20 / 1_024;

  private int running;

  TaskQueue(Threads threads, String name, IntSupplier maxThreads) {
    this.threads = threads;
    this.name = name;
    this.maxThreads = maxThreads;
    monitor = threads.newMonitor();
  }

  /** Returns false if too many tasks wait. */
  boolean offer(Runnable task) {
    return monitor.locked(
        () -> {
          if (waiting.size() >= maxWaiting) {
            return false;
          }
          waiting.add(task);
          if (running < maxThreads.getAsInt()) {
            running++;
            threads.startPlatform(name, this::work);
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
    return monitor.locked(
        () -> {
          if (waiting.isEmpty()) {
            running--;
          }
          return Optional.ofNullable(waiting.poll());
        });
  }
}
