package io.barnabas.transactions.state;

import io.barnabas.coordinator.CoordinatorDecision;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.Effect;
import io.barnabas.coordinator.Producer;
import io.barnabas.transactions.state.TransactionsState.Held;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A decision while it is being made. For one thread; ends with {@link #decision}. */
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

  /** Keeps a change that need not outlast the leadership. */
  void keep(Transaction transaction) {
    state = state.with(transaction);
  }

  /** Keeps a change for good. */
  void store(Transaction transaction) {
    state = state.with(transaction);
    records.add(TransactionRecords.of(transaction));
  }

  /**
   * Writes a state again, so that the response waits until the replicas have it. A deposed
   * coordinator that is cut off then reports no success. That is needed where the epoch does not
   * tell a repeated request from one about a later transaction, which only the successor knows.
   */
  void confirm(Transaction unchanged) {
    records.add(TransactionRecords.of(unchanged));
  }

  /**
   * Has a refusal wait for the replicas, like {@link #confirm}. The successor of a deposed
   * coordinator may know the client's epoch or transaction, and the refusal would stop a healthy
   * client. An older epoch needs no wait: every successor refuses it too.
   */
  void confirmRefusal(String id, Producer refused) {
    Optional<Transaction> known = state.find(id);
    if (known.isEmpty()) {
      records.add(TransactionRecords.gone(id));
    } else if (known.get().current().id() != refused.id()
        || known.get().current().epoch() <= refused.epoch()) {
      confirm(known.get());
    }
  }

  /** Forgets a transactional id for good. */
  void forget(String id) {
    state = state.without(id);
    records.add(TransactionRecords.gone(id));
  }

  void hold(Held command) {
    state = state.holding(command.command().id(), command);
  }

  /** Takes out the commands that wait for a transaction. */
  List<Held> release(String id) {
    List<Held> waiting = state.heldFor(id);
    if (!waiting.isEmpty()) {
      state = state.holdingNothing(id);
      cancel(new TransactionTimer.Hold(id));
    }
    return waiting;
  }

  void respond(long waiter, Object response) {
    effects.add(new Effect.Response<>(waiter, response));
  }

  /** Sets a timer, in place of the same one. */
  void timer(TransactionTimer timer, long delayMs) {
    effects.add(new Effect.SetTimer<>(timer, delayMs));
  }

  /** Sets a timer, unless it runs. */
  void timerIfNone(TransactionTimer timer, long delayMs) {
    effects.add(new Effect.StartTimer<>(timer, delayMs));
  }

  void cancel(TransactionTimer timer) {
    effects.add(new Effect.CancelTimer<>(timer));
  }
}
