package io.barnabas.transactions.state;

import io.barnabas.coordinator.Producer;
import io.barnabas.transactions.state.TransactionCommand.End;
import io.barnabas.transactions.state.TransactionCommand.MarkersWritten;
import io.barnabas.transactions.state.TransactionsState.Held;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits and aborts transactions in the coordinator's state machine.
 *
 * <p>A client of {@code transaction.version} 2 gets its next epoch with the response, so the epoch
 * distinguishes a retried request from one for the next transaction. Such a client may also abort
 * without having begun a transaction. Older clients keep their epoch, so a retry is recognized only
 * by matching the last transaction's result.
 */
final class EndTransaction {
  private static final Logger LOG = LoggerFactory.getLogger(EndTransaction.class);

  private EndTransaction() {}

  static void end(TransactionStep step, End asked, Held held) {
    Optional<Transaction> known = step.state().find(asked.id());
    boolean hasOwnEpoch = asked.version() >= Transaction.WITH_OWN_EPOCH;
    boolean repeats =
        hasOwnEpoch
            && known.flatMap(Transaction::former).filter(asked.producer()::equals).isPresent();
    Errors wrong = repeats ? Errors.NONE : AddPartitions.check(known, asked.producer());
    if (wrong != Errors.NONE) {
      refuse(step, asked, held, wrong);
      return;
    }
    Transaction transaction = known.orElseThrow();
    if (transaction.status().isEnding()) {
      DeferredCommands.hold(step, transaction, held);
    } else if (repeats) {
      handleEndWithPreviousEpoch(step, asked, held, transaction);
    } else if (transaction.status() == TransactionStatus.ONGOING
        || (hasOwnEpoch && !asked.commits())) {
      end(step, asked, held, transaction);
    } else if (!hasOwnEpoch && hasCompletedAs(transaction, asked.commits())) {
      step.rewriteToConfirmLeadership(transaction);
      step.respond(held.waiter(), ProducerResult.of(transaction.currentProducer()));
    } else {
      refuse(step, asked, held, Errors.INVALID_TXN_STATE);
    }
  }

  private static void end(TransactionStep step, End asked, Held held, Transaction transaction) {
    boolean hasOwnEpoch = asked.version() >= Transaction.WITH_OWN_EPOCH;
    boolean needsId = hasOwnEpoch && transaction.isEpochExhausted();
    if (needsId && asked.newProducerId().isEmpty()) {
      step.respond(held.waiter(), ProducerResult.NEEDS_PRODUCER_ID);
      return;
    }
    long nextId = needsId ? asked.newProducerId().getAsLong() : Transaction.NO_ID;
    Transaction ended =
        hasOwnEpoch
            ? transaction.endingWithNextEpoch(
                asked.commits(), Optional.of(asked.producer()), nextId, step.nowMs())
            : transaction.ending(asked.commits(), step.nowMs());
    store(step, ended);
    step.respond(held.waiter(), ProducerResult.of(ended.currentProducer()));
  }

  /**
   * Handles an EndTxn request with the producer's previous epoch, which is either a retry or
   * arrives after the coordinator has aborted the transaction for its timeout.
   */
  private static void handleEndWithPreviousEpoch(
      TransactionStep step, End asked, Held held, Transaction transaction) {
    if (transaction.status() == TransactionStatus.EMPTY
        || (asked.commits() && transaction.status() == TransactionStatus.COMPLETE_ABORT)) {
      // The commit came after a timeout abort. PRODUCER_FENCED is the only error from which Kafka
      // Streams recovers.
      refuse(step, asked, held, Errors.PRODUCER_FENCED);
    } else if (!hasCompletedAs(transaction, asked.commits())) {
      refuse(step, asked, held, Errors.INVALID_TXN_STATE);
    } else if (transaction.isUsable()) {
      step.respond(held.waiter(), ProducerResult.of(transaction.currentProducer()));
    } else if (asked.newProducerId().isEmpty()) {
      step.respond(held.waiter(), ProducerResult.NEEDS_PRODUCER_ID);
    } else {
      Transaction renewed =
          transaction.withProducerId(asked.newProducerId().getAsLong(), step.nowMs());
      step.store(renewed);
      step.respond(held.waiter(), ProducerResult.of(renewed.currentProducer()));
    }
  }

  private static boolean hasCompletedAs(Transaction transaction, boolean commits) {
    return transaction.status()
        == (commits ? TransactionStatus.COMPLETE_COMMIT : TransactionStatus.COMPLETE_ABORT);
  }

  private static void refuse(TransactionStep step, End asked, Held held, Errors error) {
    step.confirmRefusal(asked.id(), asked.producer());
    step.respond(held.waiter(), ProducerResult.refusal(error));
  }

  private static void store(TransactionStep step, Transaction ended) {
    step.cancelTimer(new TransactionTimer.Timeout(ended.id()));
    step.store(ended);
  }

  /**
   * Aborts an open transaction on the coordinator's initiative, and raises the producer epoch.
   *
   * @param mayGoOn the producer ID and epoch that may still obtain the next epoch; all others are
   *     fenced
   */
  static void abort(TransactionStep step, Transaction transaction, Optional<Producer> mayGoOn) {
    store(step, transaction.endingWithNextEpoch(false, mayGoOn, Transaction.NO_ID, step.nowMs()));
  }

  /** Aborts a transaction that was open for too long. */
  static void abortTimedOut(TransactionStep step, String id) {
    step.state()
        .find(id)
        .filter(transaction -> transaction.status() == TransactionStatus.ONGOING)
        .ifPresent(transaction -> {
          LOG.info(
              "The transaction of {} is aborted: it was open for {} ms",
              id,
              transaction.timeoutMs());
          abort(step, transaction, Optional.of(transaction.producer()));
        });
  }

  /**
   * Records that some partitions of an ending transaction have their markers, and completes the
   * transaction if all have.
   *
   * @return whether the transaction is now complete
   */
  static boolean recordWrittenMarkers(TransactionStep step, MarkersWritten marked) {
    PendingMarkers ending = marked.ending();
    if (!step.state().endings().contains(ending)) {
      return false;
    }
    Transaction transaction = step.state().find(ending.id()).orElseThrow();
    TransactionPartitions left = ending.partitions().minus(marked.done());
    if (left.isEmpty()) {
      step.store(transaction.complete(step.nowMs()));
    } else {
      step.updateInMemory(transaction.withUnmarkedPartitions(left));
    }
    return left.isEmpty();
  }
}
