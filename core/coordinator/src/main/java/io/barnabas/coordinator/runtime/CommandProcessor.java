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
 * Decides the commands of one partition and carries out the decisions. The records of several
 * decisions are appended as one batch, and the responses leave when it is replicated. If the batch
 * cannot be appended, none of its decisions counts. A defect in the decision of a command fails
 * only this command. For one thread, but for the methods that say otherwise.
 *
 * @param <T> names the timers
 */
final class CommandProcessor<S, C, T> {
  private static final Logger LOG = LoggerFactory.getLogger(CommandProcessor.class);

  /** The pause before a timer runs out again, if its decision could not be appended. */
  private static final long TIMER_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** The pause before a timer runs out again, if a defect prevented its decision. */
  private static final long DEFECT_RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The pause between two log lines about the same defect in commands. */
  private static final long DEFECT_LOG_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final int MAX_LOGGED_DEFECTS = 16;

  /** A command with its number, and the image that it is decided with. */
  private record Asked<C>(C command, Optional<String> user, long waiter, ClusterImage image) {}

  /**
   * The parts that a processor works with.
   *
   * @param tasks takes each replicated state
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

  /** The clients that have no response yet, by the numbers of their commands. */
  private final Map<Long, CompletableFuture<Object>> waiting = new HashMap<>();

  private final UnreplicatedStates<S> unreplicated;
  private long nextWaiter;

  /** The loaded state may be read when all below this offset is replicated. */
  private final long loadedEnd;

  private boolean ready;

  /** The offset after the last record of a decision. */
  private long decidedEnd;

  /** No record of the newest checkpoint is below this offset. */
  private long checkpointOffset;

  /** Since when the node stands aside. */
  private OptionalLong asideNanos = OptionalLong.empty();

  /** The state after all records that were appended. Written by the partition's thread. */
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

  /** The state that no other leader can take back. For any thread. */
  S replicated() {
    return unreplicated.replicated();
  }

  /** The state after all decisions. Another leader may take it back. For any thread. */
  S newest() {
    return state;
  }

  /** How long ago a running timer was last set. For any thread. */
  OptionalLong timerAgeMs(Object timer) {
    return timers.setNanos(timer).stream()
        .map(set -> TimeUnit.NANOSECONDS.toMillis(world.clock().nanoTime() - set))
        .findAny();
  }

  boolean isReady() {
    return ready;
  }

  /** The next time at which the processor has work without a command. */
  OptionalLong nextDeadlineNanos() {
    return LongStream.concat(
            timers.nextDeadlineNanos().stream(), unreplicated.nextDeadlineNanos().stream())
        .min();
  }

  /**
   * Sends the responses whose records are replicated now, and gives up those that waited too long.
   *
   * @param image the newest
   */
  void takeNoticeOfReplication(ClusterImage image) {
    long highWatermark = partition.highWatermark();
    if (!ready && highWatermark >= loadedEnd) {
      ready = true;
      Attempt first = new Attempt();
      first.add(machine.loaded(state, image, nowMs()));
      carryOut(first);
    }
    unreplicated.advance(highWatermark);
    unreplicated.giveUpLate(world.clock().nanoTime());
  }

  /**
   * The node stands aside: clients cannot reach the coordinator, so no timer goes on.
   *
   * @param reason for the clients that wait
   */
  void standAside(ApiException reason) {
    if (asideNanos.isEmpty()) {
      asideNanos = OptionalLong.of(world.clock().nanoTime());
      waiting.values().forEach(client -> client.completeExceptionally(reason));
    }
  }

  /** Whether {@link #goOn} is still to come. Nothing wakes the partition's thread for that. */
  boolean isAside() {
    return asideNanos.isPresent();
  }

  /** Goes on after the node has stood aside. */
  void goOn() {
    asideNanos.ifPresent(since -> timers.delay(world.clock().nanoTime() - since));
    asideNanos = OptionalLong.empty();
  }

  // --- deciding

  /** Decides the timers that had run out by a moment. */
  void expire(long byNanos) {
    for (Optional<T> next = timers.takeExpired(byNanos);
        next.isPresent();
        next = timers.takeExpired(byNanos)) {
      expire(next.get());
    }
  }

  private void expire(T timer) {
    Attempt attempt = new Attempt();
    try {
      attempt.add(machine.expired(state, timer, nowMs()));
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
    if (carryOut(attempt).isPresent()) {
      timers.set(timer, world.clock().nanoTime(), TIMER_RETRY_NANOS);
    }
  }

  /** Tells the state machine that topics were deleted. */
  void delete(Set<NamedTopic> topics) {
    Attempt attempt = new Attempt();
    try {
      attempt.add(machine.deleted(state, topics, nowMs()));
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      LOG.error("A defect: the deletion of {} is handled only at the next load", topics, e);
      return;
    }
    Optional<ApiException> _ = carryOut(attempt);
  }

  /**
   * Serves requests in order. Commands that follow each other are decided in batches.
   *
   * @param image the newest
   */
  void serve(List<QueuedRequest<C>> requests, ClusterImage image) {
    Attempt attempt = new Attempt();
    for (QueuedRequest<C> request : requests) {
      switch (request) {
        case QueuedRequest.Command<C>(C command, var user, CompletableFuture<Object> response) -> {
          Asked<C> asked = new Asked<>(command, user, nextWaiter++, image);
          waiting.put(asked.waiter(), response);
          attempt = decideAfter(attempt, asked);
        }
        case QueuedRequest.Marker<C>(TransactionEnd end, CompletableFuture<Object> response) -> {
          carryOutOrSplit(attempt);
          endTransaction(end, response);
          attempt = new Attempt();
        }
      }
    }
    carryOutOrSplit(attempt);
    options.memory().backlog().decided(requests);
  }

  /** Returns the attempt that has the command's decision: a new one if the last one was full. */
  private Attempt decideAfter(Attempt before, Asked<C> asked) {
    Attempt attempt = before;
    Optional<CoordinatorDecision<S, T>> decision = decide(asked, attempt);
    if (decision.isPresent() && !attempt.hasSpaceFor(decision.get())) {
      carryOutOrSplit(attempt);
      attempt = new Attempt();
      // The command is decided again, because the log may have refused the decisions before it.
      decision = decide(asked, attempt);
    }
    if (decision.isPresent()) {
      attempt.asked.add(asked);
      attempt.add(decision.get());
    }
    return attempt;
  }

  /** Empty after a defect, or if the heap has no space for the result. The client is told then. */
  private Optional<CoordinatorDecision<S, T>> decide(Asked<C> asked, Attempt after) {
    try {
      CoordinatorDecision<S, T> decision =
          machine.decide(after.state, asked.command(), asked.waiter(), asked.image(), nowMs());
      after.check(decision);
      HeapGrowth growth = machine.growth(asked.command(), after.state, decision.state());
      if (!options.memory().take(stateBytes, growth, asked.user())) {
        refuse(asked, new CoordinatorNotAvailableException("The coordinator's heap is full"));
        return Optional.empty();
      }
      return Optional.of(decision);
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      // A client may repeat the command without end.
      if (defects.isDue(asked.command().getClass() + ": " + e)) {
        LOG.error("A defect: {} could not be decided", asked.command().getClass(), e);
      }
      refuse(asked, new UnknownServerException("The command could not be decided", e));
      return Optional.empty();
    }
  }

  /** Decisions whose records are appended together, or not at all. All are in one transaction. */
  private final class Attempt {
    private final List<Asked<C>> asked = new ArrayList<>();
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

    /** Refuses a decision that responds to a client twice, before anything of it is appended. */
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

  // --- carrying out

  /**
   * Carries out the decisions on commands. If the log refuses their records, each command is
   * decided alone, so that only the command with the wrong records is refused.
   */
  private void carryOutOrSplit(Attempt attempt) {
    Optional<ApiException> refusal = carryOut(attempt);
    if (refusal.isEmpty()) {
      return;
    }
    if (attempt.asked.size() == 1 || isOfPartition(refusal.get())) {
      attempt.asked.forEach(asked -> refuse(asked, forClients(refusal.get())));
      return;
    }
    for (Asked<C> asked : attempt.asked) {
      Attempt alone = new Attempt();
      decide(asked, alone)
          .ifPresent(decision -> {
            alone.add(decision);
            carryOut(alone).ifPresent(reason -> refuse(asked, forClients(reason)));
          });
    }
  }

  /** Returns why nothing of it was appended, and so nothing was decided; empty if all was. */
  private Optional<ApiException> carryOut(Attempt attempt) {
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
    attempt.effects.forEach(effect -> carryOut(effect, responses));
    // A response without records of its own may rest on some that are not replicated.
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

  /** Writes a transaction's marker. The state changes as it would by replaying that. */
  private void endTransaction(TransactionEnd end, CompletableFuture<Object> client) {
    S ended;
    try {
      ended =
          machine.ended(state, new Producer(end.producerId(), end.producerEpoch()), end.commits());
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
      client.completeExceptionally(forClients(e));
    }
  }

  private void carryOut(Effect<T> effect, List<UnreplicatedStates.Response> responses) {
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

  private void refuse(Asked<C> asked, ApiException reason) {
    Optional.ofNullable(waiting.remove(asked.waiter()))
        .ifPresent(client -> client.completeExceptionally(reason));
  }

  /** Whether the refusal concerns the whole partition, and not these records. */
  @SuppressWarnings("ReferenceEquality") // Other reasons are passed on as they are.
  private static boolean isOfPartition(ApiException reason) {
    return forClients(reason) != reason;
  }

  /** Clients ask for a coordinator, and know nothing of its partition. */
  private static ApiException forClients(ApiException reason) {
    return switch (Errors.forException(reason)) {
      case NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, KAFKA_STORAGE_ERROR ->
          new NotCoordinatorException(reason.getMessage());
      case NOT_ENOUGH_REPLICAS -> new CoordinatorNotAvailableException(reason.getMessage());
      default -> reason;
    };
  }

  /** Tells all clients that wait that there will be no response from here. */
  void end(ApiException reason) {
    options.memory().remove(stateBytes);
    tasks.end();
    unreplicated.end(reason);
    waiting.values().forEach(client -> client.completeExceptionally(reason));
    waiting.clear();
  }

  private long nowMs() {
    return world.clock().wallTimeMillis();
  }
}
