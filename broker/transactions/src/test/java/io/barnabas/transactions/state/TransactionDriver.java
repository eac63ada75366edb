package io.barnabas.transactions.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.CoordinatorDecision;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.Effect;
import io.barnabas.coordinator.Producer;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.cluster.SkippedEpochsAndIds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Runs the state machine by hand: with a clock that goes only when it is told to, timers, responses
 * and the records that were written. Every command must get exactly one response.
 */
final class TransactionDriver {
  static final TransactionLimits LIMITS = new TransactionLimits(900_000, 1_000_000, 100_000);
  static final String ID = "t";
  static final int TIMEOUT_MS = 60_000;

  private final TransactionMachine machine = new TransactionMachine(LIMITS);
  private final Map<TransactionTimer, Long> timers = new LinkedHashMap<>();
  private final List<CoordinatorRecord> log = new ArrayList<>();
  private final Map<Long, Object> responses = new HashMap<>();
  private final Set<Long> pending = new HashSet<>();
  private TransactionsState state = machine.initial();
  private ClusterImage image = ClusterImage.empty("c");
  private long nowMs = 1_000_000;
  private long nextWaiter;
  private long nextProducerId = 100;

  TransactionDriver() {
    take(machine.onLoaded(state, image, nowMs));
  }

  static TransactionPartitions partitions(int... numbers) {
    List<TopicPartition> partitions = new ArrayList<>();
    for (int number : numbers) {
      partitions.add(new TopicPartition("a", number));
    }
    return TransactionPartitions.of(partitions);
  }

  static Producer producer(long id, int epoch) {
    return new Producer(id, (short) epoch);
  }

  TransactionsState state() {
    return state;
  }

  Transaction transaction() {
    return state.find(ID).orElseThrow();
  }

  TransactionStatus status() {
    return transaction().status();
  }

  long nowMs() {
    return nowMs;
  }

  /** Writes a record, as if much had happened before. */
  void store(Transaction transaction) {
    CoordinatorRecord record = TransactionRecords.of(transaction);
    log.add(record);
    state = machine.replay(state, record);
  }

  /** Begins to ask, and returns the number by which the response is found. */
  long begin(TransactionCommand command) {
    long waiter = nextWaiter++;
    pending.add(waiter);
    take(machine.decide(state, command, waiter, image, nowMs));
    return waiter;
  }

  /** The response, if there is one yet. */
  <A> Optional<A> response(long waiter, Class<A> type) {
    return Optional.ofNullable(responses.get(waiter)).map(type::cast);
  }

  private <A> A ask(TransactionCommand command, Class<A> type) {
    return response(begin(command), type).orElseThrow(() -> new AssertionError("no response"));
  }

  /** Makes the producer ids jump, as the restart of a standalone node does. */
  void skipProducerIds() {
    image = image.apply(List.of(SkippedEpochsAndIds.skipProducerIdsRecord(nextProducerId, nowMs)));
    nextProducerId = image.nextProducerId();
  }

  OptionalLong newProducerId() {
    return OptionalLong.of(nextProducerId++);
  }

  /** Brings a producer id if one is needed, as the handlers do. */
  ProducerResult initialise(Optional<Producer> has) {
    ProducerResult first = ask(initialise(has, OptionalLong.empty()), ProducerResult.class);
    return first.needsProducerId()
        ? ask(initialise(has, newProducerId()), ProducerResult.class)
        : first;
  }

  static TransactionCommand initialise(Optional<Producer> has, OptionalLong newId) {
    return new TransactionCommand.Initialise(ID, TIMEOUT_MS, has, newId);
  }

  static TransactionCommand add(Producer producer, int version, int... numbers) {
    return new TransactionCommand.Add(
        ID, producer, partitions(numbers), false, true, (short) version);
  }

  Errors open(Producer producer, int version, int... numbers) {
    return ask(add(producer, version, numbers), PartitionsResult.class).error();
  }

  PartitionsResult verify(Producer producer, int... numbers) {
    return ask(
        new TransactionCommand.Add(ID, producer, partitions(numbers), true, false, (short) 0),
        PartitionsResult.class);
  }

  static TransactionCommand end(
      Producer producer, boolean commits, int version, OptionalLong newId) {
    return new TransactionCommand.End(ID, producer, commits, (short) version, newId);
  }

  /** Brings a producer id if one is needed, as the handlers do. */
  ProducerResult end(Producer producer, boolean commits, int version) {
    ProducerResult first =
        ask(end(producer, commits, version, OptionalLong.empty()), ProducerResult.class);
    return first.needsProducerId()
        ? ask(end(producer, commits, version, newProducerId()), ProducerResult.class)
        : first;
  }

  /** The only transaction that ends now. */
  PendingMarkers ending() {
    assertThat(state.endings()).hasSize(1);
    return state.endings().iterator().next();
  }

  /** Says that the ending transaction has all its markers, and returns what they were. */
  PendingMarkers mark() {
    PendingMarkers ending = ending();
    mark(ending, ending.partitions());
    return ending;
  }

  void mark(PendingMarkers ending, TransactionPartitions done) {
    assertThat(ask(new TransactionCommand.MarkersWritten(ending, done), PendingMarkers.class))
        .isEqualTo(ending);
  }

  private void take(CoordinatorDecision<TransactionsState, TransactionTimer> decision) {
    log.addAll(decision.records());
    state = decision.state();
    for (Effect<TransactionTimer> effect : decision.effects()) {
      switch (effect) {
        case Effect.Response<TransactionTimer>(long waiter, Object response) -> {
          assertThat(pending.remove(waiter)).as("one response: " + response).isTrue();
          responses.put(waiter, response);
        }
        case Effect.SetTimer<TransactionTimer>(TransactionTimer key, long delayMs) ->
            timers.put(key, nowMs + delayMs);
        case Effect.StartTimer<TransactionTimer>(TransactionTimer key, long delayMs) ->
            timers.putIfAbsent(key, nowMs + delayMs);
        case Effect.BeginCheckpoint<TransactionTimer> _, Effect.EndCheckpoint<TransactionTimer> _ ->
            throw new AssertionError("The topic is compacted");
        case Effect.CancelTimer<TransactionTimer>(TransactionTimer key) -> timers.remove(key);
        case Effect.Log<TransactionTimer> _ -> {}
      }
    }
  }

  /** Lets time pass, and timers run out in their order. */
  void advance(long millis) {
    long end = nowMs + millis;
    while (true) {
      Optional<Map.Entry<TransactionTimer, Long>> next =
          timers.entrySet().stream().min(Map.Entry.comparingByValue());
      if (next.isEmpty() || next.get().getValue() > end) {
        nowMs = end;
        return;
      }
      nowMs = Math.max(nowMs, next.get().getValue());
      TransactionTimer key = next.get().getKey();
      timers.remove(key);
      take(machine.onTimerExpired(state, key, nowMs));
    }
  }

  /** Another node goes on from the records. The commands that waited get no response. */
  void failOver() {
    TransactionsState replayed = machine.initial();
    for (CoordinatorRecord record : log) {
      replayed = machine.replay(replayed, record);
    }
    pending.clear();
    timers.clear();
    state = replayed;
    take(machine.onLoaded(state, image, nowMs));
  }
}
