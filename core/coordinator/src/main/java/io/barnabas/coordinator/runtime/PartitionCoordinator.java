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
 * The state machine of one partition, as long as this node leads it in one epoch. Commands wait in
 * a bounded queue. One thread decides them, without a lock. It loads its state again if the log was
 * opened anew, or after a defect. Thread-safe.
 */
final class PartitionCoordinator<S, C> {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionCoordinator.class);

  /** The pause before the next look whether the replica knows of its leadership. */
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** The pause after a disk that could not be read. */
  private static final long FAILED_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The pause before the next look whether the node still stands aside. */
  private static final long ASIDE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The pause after the first defect in a state that was served. */
  private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The pause after a defect that recurs. A partition that is served for as long is sound. */
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The pause between two log lines about the same failure. */
  private static final long LOG_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(10);

  private static final int MAX_LOGGED = 16;

  private final World world;
  private final CoordinatorLogic<S, C> logic;
  private final CoordinatorOptions options;
  private final TopicPartition partition;
  private final Place place;
  private final Monitor monitor;

  // Under the monitor.
  private final Queue<QueuedRequest<C>> queue = new ArrayDeque<>();

  /** True from the beginning, so that the thread takes a first look at the loaded state. */
  private boolean woken = true;

  private boolean ended;

  /** The newest image in which this node leads in this epoch. */
  private ClusterImage image;

  /** Topics that were deleted since {@link #image} was taken first. */
  private Set<NamedTopic> deleted = new HashSet<>();

  /** Whether the deciding thread has taken an image, and so must hear of later deletions. */
  private boolean looks;

  /**
   * The state that readers may use.
   *
   * @param replica whether this node leads, as far as it knows
   * @param sinceNanos the beginning, by the clock of {@code nanoTime}
   */
  private record Serving<S, C>(
      Replica replica, CommandProcessor<S, C, ?> processor, long sinceNanos) {}

  /** Whether a defect keeps the records from being loaded. */
  private volatile boolean broken;

  private final RareLog failures;

  /** The pause before the load after the next defect. */
  private volatile long backoffNanos = MIN_PAUSE_NANOS;

  /** Null until all is loaded, and again from the end on. */
  private volatile @Nullable Serving<S, C> serving;

  /**
   * The partition and its replica.
   *
   * @param replica as it is open now
   * @param leaderEpoch in which this node leads the partition
   */
  record Place(TopicPartition partition, Supplier<Optional<Replica>> replica, int leaderEpoch) {}

  /** The requests and deleted topics of one turn, and the newest image. */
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

  /** Takes a newer image, in which this node still leads in this epoch. Waits for nothing. */
  void accept(ClusterImage newer, Set<NamedTopic> deletedSince) {
    monitor.lock();
    try {
      image = newer;
      if (looks && deleted.addAll(deletedSince)) {
        woken = true;
        monitor.signal();
      }
    } finally {
      monitor.unlock();
    }
  }

  // --- loading

  /** Loads the partition on one of these threads, and serves it from then on. */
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
      // This node no longer leads, or its disk has failed: the next image says so. Or the log is
      // being opened anew, or no file can be opened.
      if (e instanceof KafkaStorageException) {
        loads().failed(partition.toString(), String.valueOf(e.getMessage()));
      }
      if (failures.isDue(e.toString())) {
        LOG.info("{} cannot be loaded for now: {}", partition, e.getMessage());
      }
      world.clock().schedule(RETRY_NANOS, () -> start(threads));
    } catch (IOException e) {
      // A disk may respond the next time. A corrupt log gets another leader, or is mended here.
      loads().failed(partition.toString(), String.valueOf(e.getMessage()));
      if (failures.isDue(e.toString())) {
        LOG.error("{} cannot be loaded. The node keeps trying", partition, e);
      }
      world.clock().schedule(FAILED_NANOS, () -> start(threads));
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      notLoaded(threads, e);
    }
  }

  /** Costs this partition alone. Another node would fail at the same record. */
  private void notLoaded(LoadThreads threads, Throwable defect) {
    broken = true;
    loads().failed(partition.toString(), defect.toString());
    if (failures.isDue(defect.toString())) {
      LOG.error(
          "A defect: {} cannot be loaded. The node tries again every {} s",
          partition,
          TimeUnit.NANOSECONDS.toSeconds(MAX_PAUSE_NANOS),
          defect);
    }
    world.clock().schedule(MAX_PAUSE_NANOS, () -> start(threads));
  }

  private TaskStatus loads() {
    return world.tasks().of(CoordinatorDeclarations.COORDINATOR_LOADS);
  }

  /** A newer epoch counts, too: the next image reports it. */
  private boolean isLed(Replica replica) {
    return replica.isLeader() && replica.leaderEpoch() >= leaderEpoch();
  }

  private void load(LoadThreads threads, Replica replica) throws IOException {
    long began = world.clock().nanoTime();
    LoadedState<S> loaded =
        LoadedState.load(logic.machine(), replica, leaderEpoch(), options.loadBufferBytes());
    long nanos = world.clock().nanoTime() - began;
    world.counters().durations("coordinator-load", partition.topic()).add(nanos);
    // Most partitions are empty, and there are many.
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
      end();
    } else {
      unload();
    }
    processor.end(notCoordinator());
    if (!isOver) {
      defect.ifPresentOrElse(thrown -> afterDefect(threads, thrown, served), () -> start(threads));
    }
  }

  /** The records were good if the state was served: loaded again, it is served again. */
  private void afterDefect(LoadThreads threads, Throwable defect, @Nullable Serving<S, C> served) {
    if (served == null) {
      notLoaded(threads, defect);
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

  /** Takes a turn. Returns false once this has ended, or its log was opened anew. */
  private boolean runOnce(Replica replica, CommandProcessor<S, C, ?> processor) {
    boolean wasAside = processor.isAside() || !replica.isLeader();
    Work<C> work =
        take(
            wasAside
                ? OptionalLong.of(world.clock().nanoTime() + ASIDE_NANOS)
                : processor.nextDeadlineNanos());
    try {
      return carryOut(work, replica, processor);
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      fail(work.requests(), this::loading);
      throw e;
    }
  }

  private boolean carryOut(Work<C> work, Replica replica, CommandProcessor<S, C, ?> processor) {
    List<QueuedRequest<C>> taken = work.requests();
    long takenNanos = world.clock().nanoTime();
    if (isEnded()) {
      fail(taken, this::notCoordinator);
      return false;
    }
    if (isOpenedAnew(replica)) {
      fail(taken, this::loading);
      return false;
    }
    // A processor that is not ready compares its state with the image once it is ready.
    if (processor.isReady() && !work.deleted().isEmpty()) {
      processor.delete(work.deleted());
    }
    processor.takeNoticeOfReplication(work.image());
    if (!replica.isLeader()) {
      // Another node may lead already: clients have to look for it.
      fail(taken, this::notCoordinator);
      processor.standAside(notCoordinator());
    } else if (processor.isReady()) {
      if (serving == null) {
        serving = new Serving<>(replica, processor, takenNanos);
        broken = false;
        loads().succeeded(partition.toString());
      }
      processor.goOn();
      processor.serve(taken, work.image());
      // Later timers wait for the next turn: commands that came before them may be in the queue.
      processor.expire(takenNanos);
    } else {
      fail(taken, this::loading);
    }
    return true;
  }

  /** Whether the log was closed and opened again. It may have other records then. */
  private boolean isOpenedAnew(Replica replica) {
    return !replica.isLeader() && place.replica().get().filter(now -> now != replica).isPresent();
  }

  /** Waits until there is something to do. */
  private Work<C> take(OptionalLong deadlineNanos) {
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
      looks = true;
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

  /** Whether this node no longer leads the partition, or stands aside. */
  private boolean isAside() {
    Serving<S, C> served = serving;
    return served != null && !served.replica().isLeader();
  }

  /** Wakes the deciding thread. Does not wait for it, because it may be waiting for a disk. */
  private void wake() {
    List<QueuedRequest<C>> refused = List.of();
    monitor.lock();
    try {
      woken = true;
      if (isAside()) {
        refused = new ArrayList<>(queue);
        queue.clear();
      }
      monitor.signal();
    } finally {
      monitor.unlock();
    }
    fail(refused, this::notCoordinator);
  }

  /** Has a command decided; the response fails with an {@link ApiException} if it cannot be. */
  CompletableFuture<Object> submit(C asked, Optional<String> user) {
    return submit(
        response -> new QueuedRequest.Command<>(asked, user, response), options.maxQueued());
  }

  /** Writes the marker that ends a transaction here. Fails as {@link #submit}. */
  CompletableFuture<Object> endTransaction(TransactionEnd end) {
    return submit(response -> new QueuedRequest.Marker<>(end, response), options.maxQueued());
  }

  /** Has the outcome of a task decided. The number of tasks bounds how many wait. */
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
      if (ended || broken || isAside()) {
        refusal = Optional.of(notCoordinator());
      } else if (serving == null) {
        refusal = Optional.of(loading());
      } else if (queue.size() >= maxQueued) {
        // Kafka says the same when a command waits for too long.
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
   * Looks at the state that is replicated.
   *
   * @throws ApiException if this node does not coordinate it, or not yet
   */
  <R> R read(Function<S, R> reader) {
    return reader.apply(served().processor().replicated());
  }

  /**
   * Looks at the replicated state for a response about all partitions, which must not lack one.
   *
   * @return empty if this node coordinates the partition no more: its new leader serves it
   * @throws ApiException as {@link Coordinator#readAll}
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
   * Looks at the state that was decided last, which may be taken back.
   *
   * @throws ApiException as {@link #read}
   */
  <R> R readNewest(Function<S, R> reader) {
    return reader.apply(served().processor().newest());
  }

  int number() {
    return partition.partition();
  }

  /** The replicated state; empty while it is not served. */
  Optional<S> loadedState() {
    return Optional.ofNullable(serving).map(served -> served.processor().replicated());
  }

  OptionalLong timerAgeMs(Object timer) {
    return served().processor().timerAgeMs(timer);
  }

  private Serving<S, C> served() {
    Serving<S, C> served = serving;
    if (isEnded() || broken) {
      throw notCoordinator();
    }
    if (served == null) {
      throw loading();
    }
    if (!served.replica().isLeader()) {
      throw notCoordinator();
    }
    return served;
  }

  private boolean isEnded() {
    return monitor.locked(() -> ended);
  }

  /** Serves nothing until it is loaded again. Requests that wait fail. */
  private void unload() {
    List<QueuedRequest<C>> left;
    monitor.lock();
    try {
      left = new ArrayList<>(queue);
      queue.clear();
      deleted = new HashSet<>();
      looks = false;
      serving = null;
      woken = true;
    } finally {
      monitor.unlock();
    }
    fail(left, this::loading);
  }

  /** Serves no more. Requests that wait fail. */
  void end() {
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

  private CoordinatorLoadInProgressException loading() {
    return new CoordinatorLoadInProgressException(partition + " is not ready yet");
  }
}
