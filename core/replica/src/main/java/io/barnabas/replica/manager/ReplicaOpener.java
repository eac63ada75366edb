package io.barnabas.replica.manager;

import io.barnabas.replica.Worker;
import io.barnabas.world.Clock;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.BoundedExecutor;
import io.barnabas.world.concurrent.BoundedExecutor.Limits;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Opens the replicas of one data directory on several threads, because opening a log waits for the
 * disk repeatedly. Replicas that clients have requested are opened first. Any thread may call
 * {@link #prioritize}; the other methods are for the directory's worker.
 */
final class ReplicaOpener {
  private static final int MAX_THREADS = 8;
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

  interface Opening {
    /**
     * Opens the replica's log. The future completes when the replica is served or offline, and the
     * result is empty if that is so already.
     */
    Optional<CompletableFuture<Void>> begin();
  }

  private final BoundedExecutor helpers;
  private final Worker worker;
  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();

  // The two queues are guarded by the lock.
  private final Map<TopicPartition, Opening> waiting = new LinkedHashMap<>();
  private final Deque<TopicPartition> prioritized = new ArrayDeque<>();

  ReplicaOpener(World world, Worker worker) {
    Limits limits = Limits.ofThreads(() -> MAX_THREADS - 1);
    helpers = new BoundedExecutor(world, i -> "barnabas-opening-" + (i + 1), limits);
    this.worker = worker;
    clock = world.clock();
  }

  /**
   * Throws if the directory's worker is stopping. Long passes call this between their steps.
   *
   * @throws org.apache.kafka.common.errors.KafkaStorageException if the worker is stopping
   */
  void checkNotStopping() {
    worker.checkNotStopping();
  }

  /**
   * Moves a partition to the front of those that wait to be opened, because a client has requested
   * it.
   */
  void prioritize(TopicPartition partition) {
    lock.lock();
    try {
      // The queue is bounded, because clients can send any number of requests.
      if (waiting.containsKey(partition) && prioritized.size() < waiting.size()) {
        prioritized.add(partition);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Opens all of the given replicas, and returns when each is served or offline.
   *
   * @param progress is told every few seconds how many replicas still wait to be opened
   * @throws org.apache.kafka.common.errors.KafkaStorageException if the worker is stopping, in
   *     which case the remaining replicas stay closed
   */
  void openAll(Map<TopicPartition, Opening> wanted, IntConsumer progress) {
    lock.lock();
    try {
      waiting.clear();
      waiting.putAll(wanted);
      prioritized.clear();
    } finally {
      lock.unlock();
    }
    Queue<CompletableFuture<Void>> served = new ConcurrentLinkedQueue<>();
    for (int i = 1; i < Math.min(MAX_THREADS, wanted.size()); i++) {
      helpers.execute(() -> open(served, _ -> {}));
    }
    open(served, progress);
    helpers.joinThreads();
    // Without this wait, the next pass could open one of these replicas a second time.
    served.forEach(CompletableFuture::join);
    worker.checkNotStopping();
  }

  private void open(Queue<CompletableFuture<Void>> served, IntConsumer progress) {
    long reportedNanos = clock.nanoTime();
    Opening opening = next();
    while (opening != null && !worker.isStopping()) {
      opening.begin().ifPresent(served::add);
      opening = next();
      if (opening != null && clock.nanoTime() - reportedNanos >= PROGRESS_NANOS) {
        reportedNanos = clock.nanoTime();
        progress.accept(waitingCount());
      }
    }
  }

  private int waitingCount() {
    lock.lock();
    try {
      return waiting.size();
    } finally {
      lock.unlock();
    }
  }

  private @Nullable Opening next() {
    lock.lock();
    try {
      while (!prioritized.isEmpty()) {
        Opening wanted = waiting.remove(prioritized.remove());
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
