package io.barnabas.transactions.state;

import io.barnabas.coordinator.CoordinatorDecision;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.HeapGrowth;
import io.barnabas.coordinator.NamedTopic;
import io.barnabas.coordinator.Producer;
import io.barnabas.coordinator.StateMachine;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.transactions.state.TransactionsState.Held;
import io.barnabas.world.heap.HeapShare;
import java.util.Optional;
import java.util.Set;

/**
 * The state machine for the transactional IDs in one partition of {@code __transaction_state}. It
 * is stateless itself.
 */
public final class TransactionMachine
    implements StateMachine<TransactionsState, TransactionCommand, TransactionTimer> {
  /**
   * The most transactional IDs that are expired in one batch, few enough for a topic with a low
   * batch size limit.
   */
  private static final int MAX_EXPIRED = 200;

  /**
   * The estimated heap use of a transactional ID's state, map entries and timer, excluding its name
   * and partitions.
   */
  private static final int ID_BYTES = 500;

  private final TransactionLimits limits;
  private final InitProducer producers;

  public TransactionMachine(TransactionLimits limits) {
    this.limits = limits;
    producers = new InitProducer(limits);
  }

  @Override
  public TransactionsState initial() {
    return TransactionsState.EMPTY;
  }

  @Override
  public TransactionsState replay(TransactionsState state, CoordinatorRecord record) {
    Optional<String> id = TransactionRecords.id(record.key());
    if (id.isEmpty()) {
      return state;
    }
    return record.value().isEmpty()
        ? state.without(id.get())
        : TransactionRecords.decode(id.get(), record.value().get()).map(state::with).orElse(state);
  }

  /**
   * Replays a transactional record like any other, because {@code __transaction_state} takes no
   * part in transactions.
   */
  @Override
  public TransactionsState replay(
      TransactionsState state, CoordinatorRecord record, Producer producer) {
    return replay(state, record);
  }

  @Override
  public TransactionsState onTransactionEnded(
      TransactionsState state, Producer producer, boolean commits) {
    return state;
  }

  /**
   * Starts the timeouts of ongoing transactions and the expiry timer after a load. Ending
   * transactions need no timer, because the marker tasks resume them.
   */
  @Override
  public CoordinatorDecision<TransactionsState, TransactionTimer> onLoaded(
      TransactionsState state, ClusterImage image, long nowMs) {
    TransactionStep step = new TransactionStep(state, nowMs);
    for (Transaction transaction : state.transactions().values()) {
      if (transaction.status() == TransactionStatus.ONGOING) {
        long leftMs = transaction.startedMs() + transaction.timeoutMs() - nowMs;
        step.setTimer(
            new TransactionTimer.Timeout(transaction.id()),
            Math.clamp(leftMs, 0, transaction.timeoutMs()));
      }
    }
    step.setTimer(new TransactionTimer.Expiry(), limits.expiryIntervalMs());
    return step.decision();
  }

  /** Ignores deleted topics. The marker task skips their partitions when a transaction ends. */
  @Override
  public CoordinatorDecision<TransactionsState, TransactionTimer> onTopicsDeleted(
      TransactionsState state, Set<NamedTopic> topics, long nowMs) {
    return CoordinatorDecision.nothing(state);
  }

  @Override
  public CoordinatorDecision<TransactionsState, TransactionTimer> decide(
      TransactionsState state,
      TransactionCommand command,
      long waiter,
      ClusterImage image,
      long nowMs) {
    TransactionStep step = new TransactionStep(state, nowMs);
    decide(step, new Held(command, waiter), image);
    return step.decision();
  }

  private void decide(TransactionStep step, Held asked, ClusterImage image) {
    switch (asked.command()) {
      case TransactionCommand.Initialise initialise ->
          producers.initialise(step, initialise, asked, image);
      case TransactionCommand.Add add -> AddPartitions.add(step, add, asked);
      case TransactionCommand.End end -> EndTransaction.end(step, end, asked);
      case TransactionCommand.MarkersWritten marked -> {
        boolean isOver = EndTransaction.recordWrittenMarkers(step, marked);
        step.respond(asked.waiter(), marked.ending());
        if (isOver) {
          step.removeDeferredCommands(marked.id()).forEach(held -> decide(step, held, image));
        }
      }
    }
  }

  @Override
  public CoordinatorDecision<TransactionsState, TransactionTimer> onTimerExpired(
      TransactionsState state, TransactionTimer timer, long nowMs) {
    TransactionStep step = new TransactionStep(state, nowMs);
    switch (timer) {
      case TransactionTimer.Timeout(String id) -> EndTransaction.abortTimedOut(step, id);
      case TransactionTimer.Hold(String id) -> DeferredCommands.refuseAll(step, id);
      case TransactionTimer.Expiry _ -> expire(step);
    }
    return step.decision();
  }

  /**
   * Deletes the transactional IDs that have been unused for transactional.id.expiration.ms, and
   * schedules the next check.
   */
  private void expire(TransactionStep step) {
    int expired = 0;
    for (Transaction transaction : step.state().transactions().values()) {
      if (transaction.status().isOver()
          && step.nowMs() - transaction.changedMs() >= limits.idExpirationMs()) {
        if (expired == MAX_EXPIRED) {
          step.setTimer(new TransactionTimer.Expiry(), 0);
          return;
        }
        expired++;
        step.delete(transaction.id());
      }
    }
    step.setTimer(new TransactionTimer.Expiry(), limits.expiryIntervalMs());
  }

  @Override
  public long bytes(TransactionsState state) {
    return state.transactions().values().stream().mapToLong(TransactionMachine::bytesOf).sum();
  }

  @Override
  public long bytesOf(TransactionsState state, String name) {
    return state.find(name).map(TransactionMachine::bytesOf).orElse(0L);
  }

  /**
   * Returns by how much a command has grown the state's heap use, so that it can be refused at the
   * limit. Ending a transaction never counts, so it is never refused.
   */
  @Override
  public HeapGrowth growth(
      TransactionCommand command, TransactionsState before, TransactionsState after) {
    if (command instanceof TransactionCommand.End
        || command instanceof TransactionCommand.MarkersWritten) {
      return HeapGrowth.NONE;
    }
    Optional<Long> old = before.find(command.id()).map(TransactionMachine::bytesOf);
    return after
        .find(command.id())
        .map(now -> HeapGrowth.of(now.id(), bytesOf(now) - old.orElse(0L), old.isEmpty()))
        .orElse(HeapGrowth.NONE);
  }

  /**
   * Estimates the heap bytes of a transactional ID's state. The ID counts twice, because an open
   * transaction's timer has its own copy.
   */
  private static long bytesOf(Transaction transaction) {
    return ID_BYTES + 2 * HeapShare.bytesOf(transaction.id()) + transaction.partitions().bytes();
  }
}
