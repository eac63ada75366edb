package io.barnabas.transactions.state;

import io.barnabas.coordinator.Producer;
import io.barnabas.metadata.cluster.SkippedEpochsAndIds;
import io.barnabas.transactions.state.TransactionCommand.Add;
import io.barnabas.transactions.state.TransactionsState.Held;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** Adds partitions to transactions, and begins one with the first of them. */
final class AddPartitions {
  private AddPartitions() {}

  static void add(TransactionStep step, Add asked, Held held) {
    Optional<Transaction> known = step.state().find(asked.id());
    Errors wrong = check(known, asked.producer());
    if (wrong != Errors.NONE) {
      step.confirmRefusal(asked.id(), asked.producer());
      step.respond(held.waiter(), PartitionsResult.refusal(wrong));
      return;
    }
    Transaction transaction = known.orElseThrow();
    boolean isOpen = transaction.status() == TransactionStatus.ONGOING;
    if (transaction.status().isEnding() && !asked.onlyVerifies()) {
      DeferredCommands.hold(step, transaction, held);
    } else if (transaction.status().isEnding()) {
      step.respond(held.waiter(), PartitionsResult.refusal(Errors.CONCURRENT_TRANSACTIONS));
    } else if (asked.onlyVerifies()) {
      // If no transaction is open, the partitions of the previous one do not count as added.
      TransactionPartitions missing =
          isOpen ? asked.partitions().minus(transaction.partitions()) : asked.partitions();
      // Only clients that keep their epoch across transactions are verified. A newer coordinator
      // may know a later transaction, so a record confirms this node's leadership.
      step.rewriteToConfirmLeadership(transaction);
      step.respond(held.waiter(), new PartitionsResult(Errors.NONE, missing));
    } else {
      TransactionPartitions all = transaction.partitions().plus(asked.partitions().list());
      if (!isOpen || !all.equals(transaction.partitions())) {
        step.store(transaction.open(all, asked.version(), step.nowMs()));
      } else if (asked.isOfClient()) {
        // Only clients that keep their epoch across transactions add partitions themselves, so a
        // record confirms this node's leadership.
        step.rewriteToConfirmLeadership(transaction);
      }
      if (!isOpen) {
        step.setTimer(new TransactionTimer.Timeout(asked.id()), transaction.timeoutMs());
      }
      step.respond(held.waiter(), PartitionsResult.ALL);
    }
  }

  /** Checks a producer that wants to use a transactional id. Returns the error, or NONE. */
  static Errors check(Optional<Transaction> known, Producer producer) {
    if (known.isEmpty() || producer.id() < 0) {
      return Errors.INVALID_PRODUCER_ID_MAPPING;
    }
    long currentId = known.get().currentProducer().id();
    if (currentId != producer.id()) {
      // After the producer ID counter has jumped, a new producer gets a new ID instead of the next
      // epoch, so the old ID counts as fenced.
      return SkippedEpochsAndIds.hasJumpedBetween(producer.id(), currentId)
          ? Errors.PRODUCER_FENCED
          : Errors.INVALID_PRODUCER_ID_MAPPING;
    }
    return known.get().currentProducer().equals(producer) && known.get().isUsable()
        ? Errors.NONE
        : Errors.PRODUCER_FENCED;
  }
}
