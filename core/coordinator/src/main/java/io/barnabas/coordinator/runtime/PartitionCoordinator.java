package io.barnabas.coordinator.runtime;

import io.barnabas.coordinator.CoordinatorDeclarations;
import io.barnabas.coordinator.NamedTopic;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.Replica;
import io.barnabas.world.Monitor;
import io.barnabas.world.RareLog;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Defects;
import io.barnabas.world.tasks.TaskStatus;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs the state machine of one partition for as long as this node leads it in one leader epoch.
 * Commands wait in a bounded queue, and one thread decides them without a lock. The state is
 * reloaded if the log is reopened, or after a bug. Thread-safe.
 */
final class PartitionCoordinator<S, C> {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionCoordinator.class);

  /**
   * The delay before a load is retried if the replica has not become the leader yet, or has refused
   * the read.
   */
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** The delay before a load is retried after an I/O error. */
  private static final long FAILED_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The interval at which the partition's thread checks whether this node's suspended leadership
   * has resumed.
   */
  private static final long SUSPENDED_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * The delay before the state is reloaded after the first unexpected exception while it was
   * served.
   */
  private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The longest delay before a reload after repeated unexpected exceptions. The back-off is reset
   * once the partition has been served for this long.
   */
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The minimum interval between two log lines about the same failure. */
  private static final long LOG_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(10);

  private static final int MAX_LOGGED = 16;

  private final World world;
  private final CoordinatorLogic<S, C> logic;
  private final CoordinatorOptions options;
  private final TopicPartition partition;
  private final Place place;
  private final Monitor monitor;

  // The monitor guards the following fields.
  private final Queue<QueuedRequest<C>> queue = new ArrayDeque<>();

  /**
   * Whether the partition's thread must run a turn even without requests. Initially true, so that
   * it checks the loaded state at once.
   */
  private boolean woken = true;

  private boolean ended;

  /** The newest metadata image in which this node leads the partition in this epoch. */
  private ClusterImage image;

  /** The topics that were deleted since the partition's thread last collected its work. */
  private Set<NamedTopic> deleted = new HashSet<>();

  /**
   * Whether the partition's thread has collected a metadata image since the state was loaded. From
   * then on it must be notified of deleted topics.
   */
  private boolean tracksDeletions;

  /**
   * The loaded partition as readers use it.
   *
   * @param replica the local replica, which tells whether this node still leads
   * @param sinceNanos when serving began, by the clock of {@code nanoTime}
   */
  private record Serving<S, C>(
      Replica replica, CommandProcessor<S, C, ?> processor, long sinceNanos) {}

  /**
   * Whether the last attempt to load the partition's records failed with an unexpected exception.
   */
  private volatile boolean broken;

  private final RareLog failures;

  /** The delay before the reload that follows the next unexpected exception. */
  private volatile long backoffNanos = MIN_PAUSE_NANOS;

  /**
   * The partition as it is served; null until it is loaded and ready, during a reload, and after
   * the coordinator has stopped.
   */
  private volatile @Nullable Serving<S, C> serving;

  /**
   * The partition that is coordinated, with its local replica.
   *
   * @param replica supplies the replica that is currently open, if any
   * @param leaderEpoch the epoch in which this node leads the partition
   */
  record Place(TopicPartition partition, Supplier<Optional<Replica>> replica, int leaderEpoch) {}

  /**
   * The input for one turn of the partition's thread: the queued requests, the deleted topics, and
   * the newest metadata image.
   */
  private record Work<C>(
      List<QueuedRequest<C>> requests, Set<NamedTopic> deleted, ClusterImage image) {}

  PartitionCoordinator(
      World world,
      CoordinatorLogic<S, C> logic,
      CoordinatorOptions options,
      Place place,
      ClusterImage image) {
    this.world = world;
    this.logic = logic;
    this.options = options;
    this.place = place;
    partition = place.partition();
    this.image = image;
    failures = new RareLog(world.clock(), LOG_PAUSE_NANOS, MAX_LOGGED);
    monitor = world.threads().newMonitor();
  }

  int leaderEpoch() {
    return place.leaderEpoch();
  }

  /**
   * Passes a newer metadata image, in which this node still leads in this epoch, and the topics
   * deleted since the previous image. Never blocks.
   */
  void accept(ClusterImage newer, Set<NamedTopic> deletedSince) {
    monitor.lock();
    try {
      image = newer;
      if (tracksDeletions && deleted.addAll(deletedSince)) {
        woken = true;
        monitor.signal();
      }
    } finally {
      monitor.unlock();
    }
  }

  // --- loading

  /**
   * Schedules the loading of the partition on one of the load threads. The partition is served once
   * it is loaded.
   */
  void start(LoadThreads threads) {
    threads.submit(() -> load(threads));
  }

  private void load(LoadThreads threads) {
    Optional<Replica> replica = place.replica().get().filter(this::isLed);
    if (isEnded()) {
      return;
    }
    if (replica.isEmpty()) {
      world.clock().schedule(RETRY_NANOS, () -> start(threads));
      return;
    }
    try {
      load(threads, replica.get());
    } catch (ApiException e) {
      // Either this node no longer leads or its disk has failed, which the next image will show; or
      // the log is being reopened, or no file can be opened for now.
      if (e instanceof KafkaStorageException) {
        loadTaskStatus().failed(partition.toString(), String.valueOf(e.getMessage()));
      }
      if (failures.isDue(e.toString())) {
        LOG.info("{} cannot be loaded for now: {}", partition, e.getMessage());
      }
      world.clock().schedule(RETRY_NANOS, () -> start(threads));
    } catch (IOException e) {
      // The read may succeed next time. If the log is corrupt, another replica becomes the leader
      // or this one is repaired.
      loadTaskStatus().failed(partition.toString(), String.valueOf(e.getMessage()));
      if (failures.isDue(e.toString())) {
        LOG.error("{} cannot be loaded. The node keeps trying", partition, e);
      }
      world.clock().schedule(FAILED_NANOS, () -> start(threads));
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      markBrokenAndRetryLoad(threads, e);
    }
  }

  /**
   * Marks the partition as broken after an unexpected exception in its load, and schedules a retry.
   * Only this partition is affected; a failover would not help, because another node would fail at
   * the same record.
   */
  private void markBrokenAndRetryLoad(LoadThreads threads, Throwable defect) {
    broken = true;
    loadTaskStatus().failed(partition.toString(), defect.toString());
    if (failures.isDue(defect.toString())) {
      LOG.error(
          "A defect: {} cannot be loaded. The node tries again every {} s",
          partition,
          TimeUnit.NANOSECONDS.toSeconds(MAX_PAUSE_NANOS),
          defect);
    }
    world.clock().schedule(MAX_PAUSE_NANOS, () -> start(threads));
  }

  private TaskStatus loadTaskStatus() {
    return world.tasks().of(CoordinatorDeclarations.COORDINATOR_LOADS);
  }

  /**
   * Returns whether the replica leads in this coordinator's epoch or a newer one. A newer epoch is
   * accepted, because the next image will report it.
   */
  private boolean isLed(Replica replica) {
    return replica.isLeader() && replica.leaderEpoch() >= leaderEpoch();
  }

  private void load(LoadThreads threads, Replica replica) throws IOException {
    long began = world.clock().nanoTime();
    LoadedState<S> loaded =
        LoadedState.load(logic.machine(), replica, leaderEpoch(), options.loadBufferBytes());
    long nanos = world.clock().nanoTime() - began;
    world.counters().durations("coordinator-load", partition.topic()).add(nanos);
    // Empty partitions are logged only at DEBUG, because there are many.
    LOG.atLevel(loaded.records() > 0 ? Level.INFO : Level.DEBUG)
        .log(
            "{} is loaded in epoch {}: {} records in {} ms",
            partition,
            leaderEpoch(),
            loaded.records(),
            TimeUnit.NANOSECONDS.toMillis(nanos));
    TaskRunner<S, C, ?> tasks =
        new TaskRunner<>(world, logic.tasks(), leaderEpoch(), this::submitOutcome);
    CommandProcessor<S, C, ?> processor =
        new CommandProcessor<>(
            new CommandProcessor.Parts<>(world, logic.machine(), tasks, options),
            new PartitionWriter(replica, leaderEpoch()),
            loaded);
    world
        .threads()
        .startVirtual("coordinator-" + partition, () -> run(threads, replica, processor));
  }

  // --- serving

  private void run(LoadThreads threads, Replica replica, CommandProcessor<S, C, ?> processor) {
    var registration = replica.onHighWatermark(this::wake);
    Optional<Throwable> defect = Optional.empty();
    try {
      boolean goesOn = true;
      while (goesOn) {
        goesOn = runOnce(replica, processor);
      }
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      defect = Optional.of(e);
    }
    registration.cancel();
    boolean isOver = isEnded();
    Serving<S, C> served = serving;
    if (isOver) {
      stop();
    } else {
      unload();
    }
    processor.shutDown(notCoordinator());
    if (!isOver) {
      defect.ifPresentOrElse(
          thrown -> scheduleReloadAfterBug(threads, thrown, served), () -> start(threads));
    }
  }

  /**
   * Schedules a reload after an unexpected exception on the partition's thread. If the state was
   * being served, its records are sound, so the reload comes after a short, growing back-off.
   * Otherwise the load counts as failed.
   */
  private void scheduleReloadAfterBug(
      LoadThreads threads, Throwable defect, @Nullable Serving<S, C> served) {
    if (served == null) {
      markBrokenAndRetryLoad(threads, defect);
      return;
    }
    world
        .tasks()
        .of(CoordinatorDeclarations.COORDINATOR_TIMERS)
        .failed(partition.toString(), defect.toString());
    boolean wasSound = world.clock().nanoTime() - served.sinceNanos() >= MAX_PAUSE_NANOS;
    long pauseNanos = wasSound ? MIN_PAUSE_NANOS : backoffNanos;
    backoffNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
    if (failures.isDue(defect.toString())) {
      LOG.error("A defect: the node loads {} again, with growing pauses", partition, defect);
    }
    world.clock().schedule(pauseNanos, () -> start(threads));
  }

  /**
   * Waits for work and processes it. Returns false if this coordinator has stopped, or the log was
   * reopened and must be reloaded.
   */
  private boolean runOnce(Replica replica, CommandProcessor<S, C, ?> processor) {
    boolean wasSuspended = processor.isSuspended() || !replica.isLeader();
    Work<C> work =
        awaitWork(
            wasSuspended
                ? OptionalLong.of(world.clock().nanoTime() + SUSPENDED_POLL_NANOS)
                : processor.nextDeadlineNanos());
    try {
      return processWork(work, replica, processor);
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      fail(work.requests(), this::loadInProgressError);
      throw e;
    }
  }

  private boolean processWork(Work<C> work, Replica replica, CommandProcessor<S, C, ?> processor) {
    List<QueuedRequest<C>> taken = work.requests();
    long takenNanos = world.clock().nanoTime();
    if (isEnded()) {
      fail(taken, this::notCoordinator);
      return false;
    }
    if (isLogReopened(replica)) {
      fail(taken, this::loadInProgressError);
      return false;
    }
    // A processor that is not ready compares its state with the image once it is ready.
    if (processor.isReady() && !work.deleted().isEmpty()) {
      processor.handleDeletedTopics(work.deleted());
    }
    processor.completeReplicatedResponses(work.image());
    if (!replica.isLeader()) {
      // Another node may lead already, so clients must find the coordinator again.
      fail(taken, this::notCoordinator);
      processor.suspend(notCoordinator());
    } else if (processor.isReady()) {
      if (serving == null) {
        serving = new Serving<>(replica, processor, takenNanos);
        broken = false;
        loadTaskStatus().succeeded(partition.toString());
      }
      processor.resume();
      processor.serve(taken, work.image());
      // Later timers wait for the next turn: commands that came before them may be in the queue.
      processor.fireExpiredTimers(takenNanos);
    } else {
      fail(taken, this::loadInProgressError);
    }
    return true;
  }

  /**
   * Returns whether the log was closed and opened again as another replica object. It may then have
   * different records.
   */
  private boolean isLogReopened(Replica replica) {
    return !replica.isLeader() && place.replica().get().filter(now -> now != replica).isPresent();
  }

  /**
   * Blocks until there are requests, the thread is woken, the deadline passes or the coordinator
   * stops. Then removes and returns all pending work.
   */
  private Work<C> awaitWork(OptionalLong deadlineNanos) {
    monitor.lock();
    try {
      while (!ended && !woken && queue.isEmpty() && !isPast(deadlineNanos)) {
        if (deadlineNanos.isPresent()) {
          monitor.awaitUntil(deadlineNanos.getAsLong());
        } else {
          monitor.await();
        }
      }
      woken = false;
      tracksDeletions = true;
      Work<C> work = new Work<>(new ArrayList<>(queue), deleted, image);
      queue.clear();
      deleted = new HashSet<>();
      return work;
    } finally {
      monitor.unlock();
    }
  }

  private boolean isPast(OptionalLong deadlineNanos) {
    return deadlineNanos.isPresent() && world.clock().nanoTime() >= deadlineNanos.getAsLong();
  }

  /**
   * Returns whether the partition is loaded, but this node has lost or suspended its leadership.
   */
  private boolean isLeadershipSuspendedOrLost() {
    Serving<S, C> served = serving;
    return served != null && !served.replica().isLeader();
  }

  /**
   * Wakes the partition's thread. If the leadership is lost or suspended, this method fails the
   * queued requests itself, because that thread may be blocked on a disk.
   */
  private void wake() {
    List<QueuedRequest<C>> refused = List.of();
    monitor.lock();
    try {
      woken = true;
      if (isLeadershipSuspendedOrLost()) {
        refused = new ArrayList<>(queue);
        queue.clear();
      }
      monitor.signal();
    } finally {
      monitor.unlock();
    }
    fail(refused, this::notCoordinator);
  }

  /**
   * Queues a command to be decided. The returned future fails with an {@link ApiException} if the
   * command cannot be decided.
   */
  CompletableFuture<Object> submit(C asked, Optional<String> user) {
    return submit(
        response -> new QueuedRequest.Command<>(asked, user, response), options.maxQueued());
  }

  /**
   * Queues the writing of a marker that commits or aborts a transaction in this partition. The
   * returned future fails with an {@link ApiException} if the marker cannot be written.
   */
  CompletableFuture<Object> endTransaction(TransactionEnd end) {
    return submit(response -> new QueuedRequest.Marker<>(end, response), options.maxQueued());
  }

  /**
   * Queues the command that carries a remote task's outcome. The queue's limit does not apply,
   * because the number of running tasks already bounds these commands.
   */
  private CompletableFuture<Object> submitOutcome(C outcome) {
    return submit(
        response -> new QueuedRequest.Command<>(outcome, Optional.empty(), response),
        Integer.MAX_VALUE);
  }

  private CompletableFuture<Object> submit(
      Function<CompletableFuture<Object>, QueuedRequest<C>> request, int maxQueued) {
    CompletableFuture<Object> response = new CompletableFuture<>();
    Optional<ApiException> refusal = Optional.empty();
    monitor.lock();
    try {
      if (ended || broken || isLeadershipSuspendedOrLost()) {
        refusal = Optional.of(notCoordinator());
      } else if (serving == null) {
        refusal = Optional.of(loadInProgressError());
      } else if (queue.size() >= maxQueued) {
        // Kafka returns the same error when a command waits too long.
        refusal = Optional.of(new CoordinatorNotAvailableException(partition + " is overloaded"));
      } else {
        queue.add(request.apply(response));
        monitor.signal();
      }
    } finally {
      monitor.unlock();
    }
    refusal.ifPresent(response::completeExceptionally);
    return response;
  }

  /**
   * Applies a function to the replicated state, and returns the result.
   *
   * @throws ApiException if this node does not coordinate the partition, or has not loaded it yet
   */
  <R> R read(Function<S, R> reader) {
    return reader.apply(requireServing().processor().replicatedState());
  }

  /**
   * Applies a function to the replicated state, for a response about all partitions that must not
   * silently omit one.
   *
   * @return empty if this node has stopped coordinating the partition, so that its new leader
   *     reports it
   * @throws ApiException if the partition is loading, broken or suspended
   */
  <R> Optional<R> readUnlessEnded(Function<S, R> reader) {
    try {
      return Optional.of(read(reader));
    } catch (NotCoordinatorException e) {
      if (isEnded()) {
        return Optional.empty();
      }
      throw broken
          ? new UnknownServerException("A defect: " + partition + " cannot be loaded", e)
          : new CoordinatorNotAvailableException("This node has suspended its leadership", e);
    }
  }

  /**
   * Applies a function to the newest state, which includes unreplicated decisions that a leader
   * change may undo.
   *
   * @throws ApiException if this node does not coordinate the partition, or has not loaded it yet
   */
  <R> R readNewest(Function<S, R> reader) {
    return reader.apply(requireServing().processor().newestState());
  }

  int number() {
    return partition.partition();
  }

  /** Returns the replicated state, or empty while the partition is not served. */
  Optional<S> loadedState() {
    return Optional.ofNullable(serving).map(served -> served.processor().replicatedState());
  }

  OptionalLong timerAgeMs(Object timer) {
    return requireServing().processor().timerAgeMs(timer);
  }

  private Serving<S, C> requireServing() {
    Serving<S, C> served = serving;
    if (isEnded() || broken) {
      throw notCoordinator();
    }
    if (served == null) {
      throw loadInProgressError();
    }
    if (!served.replica().isLeader()) {
      throw notCoordinator();
    }
    return served;
  }

  private boolean isEnded() {
    return monitor.locked(() -> ended);
  }

  /**
   * Stops serving the partition until it is loaded again, and fails the queued requests with
   * COORDINATOR_LOAD_IN_PROGRESS.
   */
  private void unload() {
    List<QueuedRequest<C>> left;
    monitor.lock();
    try {
      left = new ArrayList<>(queue);
      queue.clear();
      deleted = new HashSet<>();
      tracksDeletions = false;
      serving = null;
      woken = true;
    } finally {
      monitor.unlock();
    }
    fail(left, this::loadInProgressError);
  }

  /**
   * Stops serving the partition permanently, and fails the queued requests with NOT_COORDINATOR.
   */
  void stop() {
    List<QueuedRequest<C>> left;
    monitor.lock();
    try {
      ended = true;
      left = new ArrayList<>(queue);
      queue.clear();
      serving = null;
      monitor.signal();
    } finally {
      monitor.unlock();
    }
    fail(left, this::notCoordinator);
  }

  private void fail(List<QueuedRequest<C>> requests, Supplier<ApiException> reason) {
    requests.forEach(request -> request.response().completeExceptionally(reason.get()));
  }

  private NotCoordinatorException notCoordinator() {
    return new NotCoordinatorException("This node does not coordinate " + partition);
  }

  private CoordinatorLoadInProgressException loadInProgressError() {
    return new CoordinatorLoadInProgressException(partition + " is not ready yet");
  }
}
