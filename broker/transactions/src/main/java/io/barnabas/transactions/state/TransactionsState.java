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
 * All transactional ids of a partition. Immutable, and cheap to change.
 *
 * @param transactions by transactional id
 * @param endings of the transactions that are ending
 * @param held the commands that wait for the end of a transaction, by transactional id; not in the
 *     records
 */
public record TransactionsState(
    PMap<String, Transaction> transactions,
    PSet<PendingMarkers> endings,
    PMap<String, PVector<Held>> held) {
  static final TransactionsState EMPTY =
      new TransactionsState(HashTreePMap.empty(), HashTreePSet.empty(), HashTreePMap.empty());

  /**
   * A command that waits.
   *
   * @param waiter its number
   */
  record Held(TransactionCommand command, long waiter) {}

  public Optional<Transaction> find(String id) {
    return Optional.ofNullable(transactions.get(id));
  }

  private PSet<PendingMarkers> endingsWithout(String id) {
    return find(id).flatMap(Transaction::toEnd).map(endings::minus).orElse(endings);
  }

  TransactionsState with(Transaction transaction) {
    PSet<PendingMarkers> others = endingsWithout(transaction.id());
    return new TransactionsState(
        transactions.plus(transaction.id(), transaction),
        transaction.toEnd().map(others::plus).orElse(others),
        held);
  }

  TransactionsState without(String id) {
    return new TransactionsState(transactions.minus(id), endingsWithout(id), held);
  }

  /** The commands that wait for a transaction, the first one first. */
  List<Held> heldFor(String id) {
    return Objects.requireNonNullElse(held.get(id), TreePVector.empty());
  }

  TransactionsState holding(String id, Held command) {
    PVector<Held> waiting = Objects.requireNonNullElse(held.get(id), TreePVector.empty());
    return new TransactionsState(transactions, endings, held.plus(id, waiting.plus(command)));
  }

  TransactionsState holdingNothing(String id) {
    return new TransactionsState(transactions, endings, held.minus(id));
  }
}
