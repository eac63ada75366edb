package io.barnabas.coordinator.runtime;

import io.barnabas.coordinator.CoordinatorDecision;
import io.barnabas.coordinator.CoordinatorDeclarations;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.Effect;
import io.barnabas.coordinator.HeapGrowth;
import io.barnabas.coordinator.NamedTopic;
import io.barnabas.coordinator.OpenTransaction;
import io.barnabas.coordinator.Producer;
import io.barnabas.coordinator.StateMachine;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.world.RareLog;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Defects;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides the commands of one coordinator partition and executes the decisions. The records of
 * several decisions are appended as one batch, and the responses are sent when it is replicated. If
 * the batch cannot be appended, none of its decisions takes effect. A bug in deciding a command
 * fails only that command. Only the partition's thread may call the methods, unless they say
 * otherwise.
 *
 * @param <T> the type that identifies timers
 */
final class CommandProcessor<S, C, T> {
  private static final Logger LOG = LoggerFactory.getLogger(CommandProcessor.class);

  /** The delay before a timer fires again if the records of its decision could not be appended. */
  private static final long TIMER_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** The delay before a timer fires again if its decision threw an unexpected exception. */
  private static final long DEFECT_RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The minimum interval between two log lines about the same unexpected exception in commands. */
  private static final long DEFECT_LOG_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final int MAX_LOGGED_DEFECTS = 16;

  /**
   * A command to decide, with its user, the number that identifies it, and the metadata image to
   * decide it with.
   */
  private record PendingCommand<C>(
      C command, Optional<String> user, long waiter, ClusterImage image) {}

  /**
   * The collaborators and settings of a command processor.
   *
   * @param tasks is given each replicated state, and runs the tasks that the state requires
   */
  record Parts<S, C, T>(
      World world,
      StateMachine<S, C, T> machine,
      TaskRunner<S, C, ?> tasks,
      CoordinatorOptions options) {}

  private final World world;
  private final StateMachine<S, C, T> machine;
  private final TaskRunner<S, C, ?> tasks;
  private final CoordinatorOptions options;
  private final PartitionWriter partition;
  private final Timers<T> timers = new Timers<>();
  private final RareLog defects;
  private final CountedState stateBytes;

  /** The response futures of the commands that have no response yet, by the commands' numbers. */
  private final Map<Long, CompletableFuture<Object>> waiting = new HashMap<>();

  private final UnreplicatedStates<S> unreplicated;
  private long nextWaiter;

  /**
   * The log end offset when the state was loaded. The state may be served only once the high
   * watermark has reached this offset.
   */
  private final long loadedEnd;

  private boolean ready;

  /** The offset after the last record that a decision has appended. */
  private long decidedEnd;

  /**
   * The offset at which the newest checkpoint begins. The records below it are deleted when that
   * checkpoint is complete.
   */
  private long checkpointOffset;

  /**
   * When this node suspended its leadership of the partition, for example for a hung disk; empty
   * while it is not suspended.
   */
  private OptionalLong suspendedSinceNanos = OptionalLong.empty();

  /**
   * The state after all appended records, whether replicated or not. Only the partition's thread
   * writes this field.
   */
  private volatile S state;

  CommandProcessor(Parts<S, C, T> parts, PartitionWriter partition, LoadedState<S> loaded) {
    world = parts.world();
    machine = parts.machine();
    tasks = parts.tasks();
    options = parts.options();
    this.partition = partition;
    defects = new RareLog(world.clock(), DEFECT_LOG_NANOS, MAX_LOGGED_DEFECTS);
    loadedEnd = loaded.endOffset();
    decidedEnd = loadedEnd;
    state = loaded.state();
    unreplicated = new UnreplicatedStates<>(state, tasks::accept);
    stateBytes = new CountedState(() -> machine.bytes(state), name -> machine.bytesOf(state, name));
    options.memory().add(stateBytes);
  }

  /**
   * Returns the newest state whose records are replicated, so that a leader change cannot undo it.
   * Any thread may call this.
   */
  S replicatedState() {
    return unreplicated.replicated();
  }

  /**
   * Returns the state after all decisions, including unreplicated ones that a leader change may
   * undo. Any thread may call this.
   */
  S newestState() {
    return state;
  }

  /**
   * Returns how long ago a timer was last set, or empty if it is not running. Any thread may call
   * this.
   */
  OptionalLong timerAgeMs(Object timer) {
    return timers.setNanos(timer).stream()
        .map(set -> TimeUnit.NANOSECONDS.toMillis(world.clock().nanoTime() - set))
        .findAny();
  }

  boolean isReady() {
    return ready;
  }

  /**
   * Returns the earliest time at which a timer expires or a response times out; empty if there is
   * neither.
   */
  OptionalLong nextDeadlineNanos() {
    return LongStream.concat(
            timers.nextDeadlineNanos().stream(), unreplicated.nextDeadlineNanos().stream())
        .min();
  }

  /**
   * Sends the responses whose records are now replicated, and fails those that have waited too
   * long. The first time that the loaded records are all replicated, it also makes the processor
   * ready.
   *
   * @param image the newest metadata image
   */
  void completeReplicatedResponses(ClusterImage image) {
    long highWatermark = partition.highWatermark();
    if (!ready && highWatermark >= loadedEnd) {
      ready = true;
      Batch first = new Batch();
      first.add(machine.onLoaded(state, image, nowMs()));
      execute(first);
    }
    unreplicated.advance(highWatermark);
    unreplicated.failOverdueResponses(world.clock().nanoTime());
  }

  /**
   * Suspends the processor because this node has suspended its leadership. Waiting clients are
   * failed, and timers are paused, because clients cannot reach the coordinator.
   *
   * @param reason the error for the waiting clients
   */
  void suspend(ApiException reason) {
    if (suspendedSinceNanos.isEmpty()) {
      suspendedSinceNanos = OptionalLong.of(world.clock().nanoTime());
      waiting.values().forEach(client -> client.completeExceptionally(reason));
    }
  }

  /**
   * Returns whether the processor is suspended. Nothing wakes the partition's thread when the
   * leadership resumes, so that thread must poll.
   */
  boolean isSuspended() {
    return suspendedSinceNanos.isPresent();
  }

  /**
   * Resumes a suspended processor, and postpones all timers by the length of the suspension. Does
   * nothing if it is not suspended.
   */
  void resume() {
    suspendedSinceNanos.ifPresent(since -> timers.postponeAll(world.clock().nanoTime() - since));
    suspendedSinceNanos = OptionalLong.empty();
  }

  // --- deciding

  /** Decides and executes all timers that had expired by the given time. */
  void fireExpiredTimers(long byNanos) {
    for (Optional<T> next = timers.takeExpired(byNanos);
        next.isPresent();
        next = timers.takeExpired(byNanos)) {
      fireExpiredTimers(next.get());
    }
  }

  private void fireExpiredTimers(T timer) {
    Batch attempt = new Batch();
    try {
      attempt.add(machine.onTimerExpired(state, timer, nowMs()));
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      LOG.error(
          "A defect: the timer {} could not be decided. It fires again in {} s",
          timer,
          TimeUnit.NANOSECONDS.toSeconds(DEFECT_RETRY_NANOS),
          e);
      world.tasks().of(CoordinatorDeclarations.COORDINATOR_TIMERS).failed(e.toString());
      timers.set(timer, world.clock().nanoTime(), DEFECT_RETRY_NANOS);
      return;
    }
    if (execute(attempt).isPresent()) {
      timers.set(timer, world.clock().nanoTime(), TIMER_RETRY_NANOS);
    }
  }

  /** Tells the state machine that topics were deleted. */
  void handleDeletedTopics(Set<NamedTopic> topics) {
    Batch attempt = new Batch();
    try {
      attempt.add(machine.onTopicsDeleted(state, topics, nowMs()));
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      LOG.error("A defect: the deletion of {} is handled only at the next load", topics, e);
      return;
    }
    Optional<ApiException> _ = execute(attempt);
  }

  /**
   * Decides and executes requests in order. Consecutive commands are appended together in batches.
   *
   * @param image the newest metadata image
   */
  void serve(List<QueuedRequest<C>> requests, ClusterImage image) {
    Batch attempt = new Batch();
    for (QueuedRequest<C> request : requests) {
      switch (request) {
        case QueuedRequest.Command<C>(C command, var user, CompletableFuture<Object> response) -> {
          PendingCommand<C> asked = new PendingCommand<>(command, user, nextWaiter++, image);
          waiting.put(asked.waiter(), response);
          attempt = decideIntoBatch(attempt, asked);
        }
        case QueuedRequest.Marker<C>(TransactionEnd end, CompletableFuture<Object> response) -> {
          executeOrRetrySingly(attempt);
          endTransaction(end, response);
          attempt = new Batch();
        }
      }
    }
    executeOrRetrySingly(attempt);
    options.memory().backlog().releaseDecided(requests);
  }

  /**
   * Decides a command and adds the decision to a batch. Returns that batch: the given one, or a new
   * one if the given one was full and has been appended.
   */
  private Batch decideIntoBatch(Batch before, PendingCommand<C> asked) {
    Batch attempt = before;
    Optional<CoordinatorDecision<S, T>> decision = decide(asked, attempt);
    if (decision.isPresent() && !attempt.hasSpaceFor(decision.get())) {
      executeOrRetrySingly(attempt);
      attempt = new Batch();
      // The command is decided again, because the log may have refused the decisions before it.
      decision = decide(asked, attempt);
    }
    if (decision.isPresent()) {
      attempt.asked.add(asked);
      attempt.add(decision.get());
    }
    return attempt;
  }

  /**
   * Decides a command on the state that the batch leads to. If the decision throws, or its result
   * does not fit on the heap, fails the client's request and returns empty.
   */
  private Optional<CoordinatorDecision<S, T>> decide(PendingCommand<C> asked, Batch after) {
    try {
      CoordinatorDecision<S, T> decision =
          machine.decide(after.state, asked.command(), asked.waiter(), asked.image(), nowMs());
      after.check(decision);
      HeapGrowth growth = machine.growth(asked.command(), after.state, decision.state());
      if (!options.memory().tryGrow(stateBytes, growth, asked.user())) {
        refuse(asked, new CoordinatorNotAvailableException("The coordinator's heap is full"));
        return Optional.empty();
      }
      return Optional.of(decision);
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      // The log is rate-limited, because a client may repeat the command endlessly.
      if (defects.isDue(asked.command().getClass() + ": " + e)) {
        LOG.error("A defect: {} could not be decided", asked.command().getClass(), e);
      }
      refuse(asked, new UnknownServerException("The command could not be decided", e));
      return Optional.empty();
    }
  }

  /**
   * A batch of decisions whose records are appended atomically. All its records belong to the same
   * transaction, or to none.
   */
  private final class Batch {
    private final List<PendingCommand<C>> asked = new ArrayList<>();
    private final List<CoordinatorRecord> records = new ArrayList<>();
    private final List<Effect<T>> effects = new ArrayList<>();
    private final Set<Long> responded = new HashSet<>();
    private Optional<OpenTransaction> transaction = Optional.empty();
    private S state = CommandProcessor.this.state;
    private long bytes;

    boolean hasSpaceFor(CoordinatorDecision<S, T> decision) {
      boolean fits =
          decision.records().isEmpty()
              || records.isEmpty()
              || decision.transaction().equals(transaction);
      return asked.isEmpty() || (fits && bytes + bytes(decision) <= options.maxBatchBytes());
    }

    private long bytes(CoordinatorDecision<S, T> decision) {
      return decision.records().stream().mapToLong(CoordinatorRecord::maxBytes).sum();
    }

    /**
     * Returns the numbers of the commands that a decision responds to. Throws if one of them would
     * get a second response, before anything of the decision is appended.
     */
    Set<Long> check(CoordinatorDecision<S, T> decision) {
      Set<Long> responses = new HashSet<>();
      for (Effect<T> effect : decision.effects()) {
        if (effect instanceof Effect.Response<T>(long waiter, Object response)
            && (!waiting.containsKey(waiter)
                || responded.contains(waiter)
                || !responses.add(waiter))) {
          throw new IllegalStateException("two responses to one command: " + response);
        }
      }
      return responses;
    }

    void add(CoordinatorDecision<S, T> decision) {
      responded.addAll(check(decision));
      records.addAll(decision.records());
      transaction = decision.records().isEmpty() ? transaction : decision.transaction();
      effects.addAll(decision.effects());
      state = decision.state();
      bytes += bytes(decision);
    }
  }

  // --- executing decisions

  /**
   * Appends and executes a batch of decisions. If the log refuses its records, each command is
   * decided again alone, so that only the command with the offending records fails.
   */
  private void executeOrRetrySingly(Batch attempt) {
    Optional<ApiException> refusal = execute(attempt);
    if (refusal.isEmpty()) {
      return;
    }
    if (attempt.asked.size() == 1 || isPartitionLevelError(refusal.get())) {
      attempt.asked.forEach(asked -> refuse(asked, toCoordinatorError(refusal.get())));
      return;
    }
    for (PendingCommand<C> asked : attempt.asked) {
      Batch alone = new Batch();
      decide(asked, alone)
          .ifPresent(decision -> {
            alone.add(decision);
            execute(alone).ifPresent(reason -> refuse(asked, toCoordinatorError(reason)));
          });
    }
  }

  /**
   * Appends a batch's records, adopts its state and performs its effects. Returns empty on success,
   * or the log's refusal, in which case no decision of the batch has taken effect.
   */
  private Optional<ApiException> execute(Batch attempt) {
    OptionalLong end = OptionalLong.empty();
    if (!attempt.records.isEmpty()) {
      try {
        end = OptionalLong.of(partition.append(attempt.records, attempt.transaction, nowMs()));
      } catch (ApiException e) {
        return Optional.of(e);
      }
    }
    state = attempt.state;
    List<UnreplicatedStates.Response> responses = new ArrayList<>();
    attempt.effects.forEach(effect -> execute(effect, responses));
    // Even a response without records of its own must wait, because it may depend on unreplicated
    // records.
    unreplicated.add(end, state, responses, responseDeadline());
    for (Effect<T> effect : attempt.effects) {
      if (effect instanceof Effect.Log<T> log) {
        unreplicated.whenReplicated(
            () -> LoggerFactory.getLogger(log.source()).atInfo().log(log.line()));
      } else if (effect instanceof Effect.EndCheckpoint<T>) {
        long firstNeeded = checkpointOffset;
        unreplicated.whenReplicated(() -> partition.deleteBefore(firstNeeded));
      }
    }
    decidedEnd = end.orElse(decidedEnd);
    return Optional.empty();
  }

  private long responseDeadline() {
    return world.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(options.appendTimeoutMs());
  }

  /**
   * Appends a transaction's marker, and changes the state as replaying the marker would. The client
   * gets its response once the marker is replicated.
   */
  private void endTransaction(TransactionEnd end, CompletableFuture<Object> client) {
    S ended;
    try {
      ended =
          machine.onTransactionEnded(
              state, new Producer(end.producerId(), end.producerEpoch()), end.commits());
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      LOG.error("A defect: the marker of {} was not written", end, e);
      client.completeExceptionally(
          new UnknownServerException("The end of the transaction could not be decided", e));
      return;
    }
    try {
      long offset = partition.endTransaction(end);
      state = ended;
      List<UnreplicatedStates.Response> responses = new ArrayList<>();
      responses.add(new UnreplicatedStates.Response(client, end));
      unreplicated.add(OptionalLong.of(offset), ended, responses, responseDeadline());
    } catch (ApiException e) {
      client.completeExceptionally(toCoordinatorError(e));
    }
  }

  private void execute(Effect<T> effect, List<UnreplicatedStates.Response> responses) {
    switch (effect) {
      case Effect.Response<T>(long waiter, Object response) ->
          Optional.ofNullable(waiting.remove(waiter))
              .ifPresent(
                  client -> responses.add(new UnreplicatedStates.Response(client, response)));
      case Effect.SetTimer<T> set -> setTimer(set.timer(), set.delayMs());
      case Effect.StartTimer<T> start -> {
        if (!timers.isSet(start.timer())) {
          setTimer(start.timer(), start.delayMs());
        }
      }
      case Effect.CancelTimer<T> cancel -> timers.cancel(cancel.timer());
      case Effect.BeginCheckpoint<T> _ -> checkpointOffset = decidedEnd;
      case Effect.Log<T> _, Effect.EndCheckpoint<T> _ -> {}
    }
  }

  private void setTimer(T timer, long delayMs) {
    timers.set(timer, world.clock().nanoTime(), TimeUnit.MILLISECONDS.toNanos(delayMs));
  }

  private void refuse(PendingCommand<C> asked, ApiException reason) {
    Optional.ofNullable(waiting.remove(asked.waiter()))
        .ifPresent(client -> client.completeExceptionally(reason));
  }

  /**
   * Returns whether the log refused an append because of the partition's state, such as a lost
   * leadership, and not because of the particular records.
   */
  @SuppressWarnings(
      "ReferenceEquality") // The translation returns the same object for all other errors.
  private static boolean isPartitionLevelError(ApiException reason) {
    return toCoordinatorError(reason) != reason;
  }

  /**
   * Translates a partition's error, such as NOT_LEADER_OR_FOLLOWER, to the coordinator error that
   * clients expect. Other errors are returned unchanged.
   */
  private static ApiException toCoordinatorError(ApiException reason) {
    return switch (Errors.forException(reason)) {
      case NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, KAFKA_STORAGE_ERROR ->
          new NotCoordinatorException(reason.getMessage());
      case NOT_ENOUGH_REPLICAS -> new CoordinatorNotAvailableException(reason.getMessage());
      default -> reason;
    };
  }

  /**
   * Shuts the processor down: stops its tasks, releases its heap, and fails all waiting clients
   * with the given error.
   */
  void shutDown(ApiException reason) {
    options.memory().remove(stateBytes);
    tasks.stop();
    unreplicated.failAll(reason);
    waiting.values().forEach(client -> client.completeExceptionally(reason));
    waiting.clear();
  }

  private long nowMs() {
    return world.clock().wallTimeMillis();
  }
}
