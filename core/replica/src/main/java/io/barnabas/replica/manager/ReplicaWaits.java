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
 * Lets requests wait for metadata or for a replica to be opened, on behalf of all {@link
 * ReplicaLookup}s. A wait that has timed out is not repeated immediately, because it also delays
 * the client's other partitions. Thread-safe.
 */
final class ReplicaWaits {
  /** The longest time that one request waits in all, for metadata and for replicas to be opened. */
  static final long REQUEST_NANOS = TimeUnit.SECONDS.toNanos(2);

  /**
   * The longest time that a request waits for newer metadata. A working quorum needs only one round
   * trip.
   */
  private static final long METADATA_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** How long requests skip the wait for newer metadata after the quorum has failed to respond. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * How long requests for a partition are refused immediately after the partition was found not to
   * exist.
   */
  private static final long UNKNOWN_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The limit for remembered unknown partitions, which is needed because a client can invent any
   * number of names.
   */
  private static final int MAX_UNKNOWN = 1_000;

  /**
   * The limit for concurrent read barriers on behalf of clients. The quorum accepts a limited
   * number of requests at once, and its other users are more important.
   */
  private static final int MAX_BARRIERS = 32;

  private final Clock clock;
  private final Monitor monitor;
  private final AtomicInteger waiting = new AtomicInteger();

  /**
   * The replicas that are still being opened after a request has timed out waiting for them.
   * Further requests do not wait for them.
   */
  private final Set<TopicIdPartition> slow = ConcurrentHashMap.newKeySet();

  /**
   * The time at which each partition was found not to exist. The key is a hash, because names can
   * be long.
   */
  private final Map<Integer, Long> unknownAtNanos = new ConcurrentHashMap<>();

  private volatile Supplier<CompletableFuture<Void>> readBarrier =
      () -> CompletableFuture.completedFuture(null);

  /**
   * The number of requests that are waiting for newer metadata. Those beyond the limit share the
   * newest read barrier.
   */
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

  boolean wasRecentlyUnknown(int partitionHash) {
    Long atNanos = unknownAtNanos.get(partitionHash);
    return atNanos != null && clock.nanoTime() - atNanos < UNKNOWN_NANOS;
  }

  void rememberUnknown(int partitionHash) {
    if (unknownAtNanos.size() >= MAX_UNKNOWN) {
      unknownAtNanos.clear();
    }
    unknownAtNanos.put(partitionHash, clock.nanoTime());
  }

  /**
   * Waits until this node has all metadata that was committed before this call, and that another
   * node may thus have given to a client.
   */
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
   * Waits until a replica has been opened or the deadline has passed.
   *
   * @param isOpening tests whether it is still being opened, and is called again after each {@link
   *     #wake}
   */
  void awaitOpening(TopicIdPartition id, Predicate<TopicIdPartition> isOpening, long untilNanos) {
    if (!slow.contains(id) && !await(() -> !isOpening.test(id), untilNanos)) {
      slow.add(id);
    }
  }

  /**
   * Wakes the requests that wait for a replica that has just been opened, and forgets that it was
   * slow to open.
   */
  void onOpened(TopicIdPartition id) {
    slow.remove(id);
    wake();
  }

  /**
   * Forgets the slow replicas that are no longer being opened to lead on this node, and wakes the
   * waiting requests.
   */
  void forgetSlowUnlessOpening(Predicate<TopicIdPartition> isOpening) {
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

  /** Wakes all waiting requests, so that they check their conditions again. */
  void wake() {
    if (waiting.get() > 0) {
      monitor.runLocked(monitor::signalAll);
    }
  }
}
