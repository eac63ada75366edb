package io.barnabas.transactions.state;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/**
 * The state of all transactional IDs in one partition of {@code __transaction_state}. Immutable,
 * with cheap updates.
 *
 * @param transactions the transactions by transactional ID
 * @param endings the markers that remain to be written for ending transactions
 * @param held the commands deferred until a transaction's markers are written, by transactional ID;
 *     kept only in memory
 */
public record TransactionsState(
    PMap<String, Transaction> transactions,
    PSet<PendingMarkers> endings,
    PMap<String, PVector<Held>> held) {
  static final TransactionsState EMPTY =
      new TransactionsState(HashTreePMap.empty(), HashTreePSet.empty(), HashTreePMap.empty());

  /**
   * A command whose response is pending, such as one deferred until a transaction's markers are
   * written.
   *
   * @param waiter the number that identifies the request to respond to
   */
  record Held(TransactionCommand command, long waiter) {}

  public Optional<Transaction> find(String id) {
    return Optional.ofNullable(transactions.get(id));
  }

  private PSet<PendingMarkers> endingsWithout(String id) {
    return find(id).flatMap(Transaction::pendingMarkers).map(endings::minus).orElse(endings);
  }

  TransactionsState with(Transaction transaction) {
    PSet<PendingMarkers> others = endingsWithout(transaction.id());
    return new TransactionsState(
        transactions.plus(transaction.id(), transaction),
        transaction.pendingMarkers().map(others::plus).orElse(others),
        held);
  }

  TransactionsState without(String id) {
    return new TransactionsState(transactions.minus(id), endingsWithout(id), held);
  }

  /** Returns the commands deferred for a transactional ID, oldest first. */
  List<Held> heldFor(String id) {
    return Objects.requireNonNullElse(held.get(id), TreePVector.empty());
  }

  TransactionsState withDeferredCommand(String id, Held command) {
    PVector<Held> waiting = Objects.requireNonNullElse(held.get(id), TreePVector.empty());
    return new TransactionsState(transactions, endings, held.plus(id, waiting.plus(command)));
  }

  TransactionsState withoutDeferredCommands(String id) {
    return new TransactionsState(transactions, endings, held.minus(id));
  }
}
