package io.barnabas.replica.manager;

import io.barnabas.world.Clock;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;

/**
 * The waits of all {@link ReplicaLookup}s. A wait in vain is not repeated at once, because it also
 * delays the client's other partitions. Thread-safe.
 */
final class ReplicaWaits {
  /** The limit for all waits of one request. */
  static final long REQUEST_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** A working quorum needs one round trip. */
  private static final long METADATA_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** How long requests do not ask a quorum that has failed to respond. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** How long requests for a partition that the cluster lacked are refused without asking. */
  private static final long UNKNOWN_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A client can invent any number of partitions. */
  private static final int MAX_UNKNOWN = 1_000;

  /** The quorum takes only so many requests at once, and its other users need them more. */
  private static final int MAX_BARRIERS = 32;

  private final Clock clock;
  private final Monitor monitor;
  private final AtomicInteger waiting = new AtomicInteger();

  /** Replicas that took too long for a request, and are still being opened. */
  private final Set<TopicIdPartition> slow = ConcurrentHashMap.newKeySet();

  /** When partitions were found unknown. A name may be long, so a hash stands for it. */
  private final Map<Integer, Long> unknownAtNanos = new ConcurrentHashMap<>();

  private volatile Supplier<CompletableFuture<Void>> readBarrier =
      () -> CompletableFuture.completedFuture(null);

  /** The requests that wait for metadata. Those beyond the limit share the newest barrier. */
  private final AtomicInteger catchingUp = new AtomicInteger();

  private volatile CompletableFuture<Void> newestBarrier = CompletableFuture.completedFuture(null);
  private volatile long pausedUntilNanos;

  ReplicaWaits(World world) {
    clock = world.clock();
    monitor = world.threads().newMonitor();
    pausedUntilNanos = clock.nanoTime();
  }

  long nanoTime() {
    return clock.nanoTime();
  }

  void useReadBarrier(Supplier<CompletableFuture<Void>> barrier) {
    readBarrier = barrier;
  }

  boolean wasUnknownLately(int partitionHash) {
    Long atNanos = unknownAtNanos.get(partitionHash);
    return atNanos != null && clock.nanoTime() - atNanos < UNKNOWN_NANOS;
  }

  void noteUnknown(int partitionHash) {
    if (unknownAtNanos.size() >= MAX_UNKNOWN) {
      unknownAtNanos.clear();
    }
    unknownAtNanos.put(partitionHash, clock.nanoTime());
  }

  /** Waits until this node has all metadata that another node may have told a client. */
  void awaitMetadata(long deadlineNanos) {
    long nowNanos = clock.nanoTime();
    if (nowNanos - pausedUntilNanos < 0) {
      return;
    }
    boolean ownLimit = deadlineNanos - nowNanos >= METADATA_NANOS;
    boolean mayAsk = catchingUp.incrementAndGet() <= MAX_BARRIERS;
    try {
      CompletableFuture<Void> caughtUp = mayAsk ? newBarrier() : newestBarrier;
      if (!await(caughtUp::isDone, ownLimit ? nowNanos + METADATA_NANOS : deadlineNanos)
          && ownLimit) {
        pausedUntilNanos = clock.nanoTime() + PAUSE_NANOS;
      }
    } finally {
      catchingUp.decrementAndGet();
    }
  }

  private CompletableFuture<Void> newBarrier() {
    CompletableFuture<Void> barrier = readBarrier.get();
    CompletableFuture<Void> _ = barrier.whenComplete((_, _) -> wake());
    newestBarrier = barrier;
    return barrier;
  }

  /**
   * Waits while a replica is being opened.
   *
   * @param isOpening is asked again after each {@link #wake}
   */
  void awaitOpening(TopicIdPartition id, Predicate<TopicIdPartition> isOpening, long untilNanos) {
    if (!slow.contains(id) && !await(() -> !isOpening.test(id), untilNanos)) {
      slow.add(id);
    }
  }

  /** Lets requests wait for a replica again, when it is opened the next time. */
  void opened(TopicIdPartition id) {
    slow.remove(id);
    wake();
  }

  /** Forgets the replicas that a new image no longer has this node open and lead. */
  void retain(Predicate<TopicIdPartition> isOpening) {
    slow.removeIf(isOpening.negate());
    wake();
  }

  private boolean await(BooleanSupplier isOver, long deadlineNanos) {
    waiting.incrementAndGet();
    monitor.lock();
    try {
      while (!isOver.getAsBoolean()) {
        if (!monitor.awaitUntil(deadlineNanos)) {
          return isOver.getAsBoolean();
        }
      }
      return true;
    } finally {
      monitor.unlock();
      waiting.decrementAndGet();
    }
  }

  /** Makes the waiting requests look at their replicas again. */
  void wake() {
    if (waiting.get() > 0) {
      monitor.runLocked(monitor::signalAll);
    }
  }
}
