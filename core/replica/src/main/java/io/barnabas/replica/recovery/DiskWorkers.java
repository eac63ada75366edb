package io.barnabas.replica.recovery;

import io.barnabas.log.LogDirectory;
import io.barnabas.replica.Worker;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Mutex;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.KafkaStorageException;

/**
 * One worker thread for each data directory, so that a hung disk delays only its own tasks. A
 * worker starts with its first task, because most nodes never repair a log. Thread-safe.
 */
final class DiskWorkers {
  private final World world;
  private final String threadName;
  private final Mutex lock = new Mutex();

  // The following fields are guarded by the lock.
  private final Map<LogDirectory, Worker> workers = new LinkedHashMap<>();
  private boolean isStopped;

  DiskWorkers(World world, String threadName) {
    this.world = world;
    this.threadName = threadName;
  }

  /**
   * Queues a task on the worker of a data directory. The future fails if the queue is full or the
   * node is stopping.
   */
  <T> CompletableFuture<T> submit(LogDirectory directory, Supplier<T> task) {
    return lock.locked(() ->
        isStopped
            ? CompletableFuture.<T>failedFuture(new KafkaStorageException("The node is stopping"))
            : workers.computeIfAbsent(directory, _ -> new Worker(world, threadName)).submit(task));
  }

  /** Refuses all waiting and future tasks, and waits for the running ones. */
  void stop() {
    lock.locked(
            () -> {
              isStopped = true;
              return List.copyOf(workers.values());
            })
        .forEach(Worker::stop);
  }
}
