package io.barnabas.replica.manager;

import io.barnabas.replica.Worker;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Opens replicas, several at a time, because each waits for the disk repeatedly. Replicas that
 * clients have asked for come first. {@link #ask} is for any thread, the rest for the worker.
 */
final class ReplicaOpener {
  private static final int MAX_THREADS = 8;

  interface Opening {
    /**
     * Begins to open the replica. The future completes when it is served or offline; empty if it is
     * already.
     */
    Optional<CompletableFuture<Void>> begin();
  }

  private final World world;
  private final Worker worker;
  private final ReentrantLock lock = new ReentrantLock();

  // Under the lock.
  private final Map<TopicPartition, Opening> waiting = new LinkedHashMap<>();
  private final Deque<TopicPartition> asked = new ArrayDeque<>();

  ReplicaOpener(World world, Worker worker) {
    this.world = world;
    this.worker = worker;
  }

  /**
   * Called between the steps of the worker's long tasks.
   *
   * @throws org.apache.kafka.common.errors.KafkaStorageException if the worker must stop
   */
  void checkNotStopping() {
    worker.checkNotStopping();
  }

  /** Moves a waiting partition to the front, because a client has asked for it. */
  void ask(TopicPartition partition) {
    lock.lock();
    try {
      // Bounded, because clients may ask any number of times.
      if (waiting.containsKey(partition) && asked.size() < waiting.size()) {
        asked.add(partition);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Opens all of these replicas. Returns when each is served or offline.
   *
   * @throws org.apache.kafka.common.errors.KafkaStorageException if the worker must stop; replicas
   *     that were not begun stay closed
   */
  void run(Map<TopicPartition, Opening> wanted) {
    lock.lock();
    try {
      waiting.clear();
      waiting.putAll(wanted);
      asked.clear();
    } finally {
      lock.unlock();
    }
    Queue<CompletableFuture<Void>> served = new ConcurrentLinkedQueue<>();
    List<WorldThread> others = new ArrayList<>();
    for (int i = 1; i < Math.min(MAX_THREADS, wanted.size()); i++) {
      others.add(world.threads().startPlatform("barnabas-opening-" + i, () -> open(served)));
    }
    open(served);
    others.forEach(WorldThread::join);
    // Otherwise the next pass could open one of these replicas a second time.
    served.forEach(CompletableFuture::join);
    worker.checkNotStopping();
  }

  private void open(Queue<CompletableFuture<Void>> served) {
    Opening opening = next();
    while (opening != null && !worker.isStopping()) {
      opening.begin().ifPresent(served::add);
      opening = next();
    }
  }

  private @Nullable Opening next() {
    lock.lock();
    try {
      while (!asked.isEmpty()) {
        Opening wanted = waiting.remove(asked.remove());
        if (wanted != null) {
          return wanted;
        }
      }
      return waiting.isEmpty() ? null : waiting.remove(waiting.keySet().iterator().next());
    } finally {
      lock.unlock();
    }
  }
}
