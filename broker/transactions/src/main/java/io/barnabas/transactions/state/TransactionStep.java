package io.barnabas.transactions.state;

import io.barnabas.coordinator.CoordinatorDecision;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.Effect;
import io.barnabas.coordinator.Producer;
import io.barnabas.transactions.state.TransactionsState.Held;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Collects the state changes, records, responses and timers of one decision of the transaction
 * state machine. It is used by one thread, and finished with {@link #decision}.
 */
final class TransactionStep {
  private final long nowMs;
  private final List<CoordinatorRecord> records = new ArrayList<>();
  private final List<Effect<TransactionTimer>> effects = new ArrayList<>();
  private TransactionsState state;

  TransactionStep(TransactionsState state, long nowMs) {
    this.state = state;
    this.nowMs = nowMs;
  }

  long nowMs() {
    return nowMs;
  }

  TransactionsState state() {
    return state;
  }

  CoordinatorDecision<TransactionsState, TransactionTimer> decision() {
    return new CoordinatorDecision<>(records, state, effects);
  }

  /**
   * Updates a transaction in memory without writing a record, so the change is lost when the
   * coordinator changes.
   */
  void updateInMemory(Transaction transaction) {
    state = state.with(transaction);
  }

  /** Updates a transaction in the state and appends its record. */
  void store(Transaction transaction) {
    state = state.with(transaction);
    records.add(TransactionRecords.of(transaction));
  }

  /**
   * Appends a transaction's unchanged record, so that the response waits for replication and a
   * deposed coordinator cannot report success. That is needed where the epoch cannot distinguish a
   * retry from a request about a later transaction, which only the new coordinator has.
   */
  void rewriteToConfirmLeadership(Transaction unchanged) {
    records.add(TransactionRecords.of(unchanged));
  }

  /**
   * Appends an unchanged record so that an error response waits for replication. Otherwise a
   * deposed coordinator could refuse a healthy client whose epoch only the new coordinator has. An
   * older epoch needs no record, because every coordinator refuses it.
   */
  void confirmRefusal(String id, Producer refused) {
    Optional<Transaction> known = state.find(id);
    if (known.isEmpty()) {
      records.add(TransactionRecords.tombstone(id));
    } else if (known.get().currentProducer().id() != refused.id()
        || known.get().currentProducer().epoch() <= refused.epoch()) {
      rewriteToConfirmLeadership(known.get());
    }
  }

  /** Deletes a transactional ID from the state and appends its tombstone. */
  void delete(String id) {
    state = state.without(id);
    records.add(TransactionRecords.tombstone(id));
  }

  void hold(Held command) {
    state = state.withDeferredCommand(command.command().id(), command);
  }

  /**
   * Removes and returns the commands that were deferred until a transactional ID's markers are
   * written.
   */
  List<Held> removeDeferredCommands(String id) {
    List<Held> waiting = state.heldFor(id);
    if (!waiting.isEmpty()) {
      state = state.withoutDeferredCommands(id);
      cancelTimer(new TransactionTimer.Hold(id));
    }
    return waiting;
  }

  void respond(long waiter, Object response) {
    effects.add(new Effect.Response<>(waiter, response));
  }

  /** Starts a timer, or restarts it if it is already running. */
  void setTimer(TransactionTimer timer, long delayMs) {
    effects.add(new Effect.SetTimer<>(timer, delayMs));
  }

  /** Sets a timer, unless it runs. */
  void setTimerIfAbsent(TransactionTimer timer, long delayMs) {
    effects.add(new Effect.StartTimer<>(timer, delayMs));
  }

  void cancelTimer(TransactionTimer timer) {
    effects.add(new Effect.CancelTimer<>(timer));
  }
}
