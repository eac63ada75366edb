package io.barnabas.transactions.state;

import io.barnabas.coordinator.Producer;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.cluster.SkippedEpochsAndIds;
import io.barnabas.transactions.state.TransactionCommand.Initialise;
import io.barnabas.transactions.state.TransactionsState.Held;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * Assigns producer IDs and epochs for transactional IDs (InitProducerId).
 *
 * <p>A client that sends its current ID and epoch gets the next epoch. One that sends the previous
 * pair has missed a response, and gets the same result again. Anything older is fenced, without
 * affecting the open transaction.
 */
final class InitProducer {
  private final TransactionLimits limits;

  InitProducer(TransactionLimits limits) {
    this.limits = limits;
  }

  void initialise(TransactionStep step, Initialise asked, Held held, ClusterImage image) {
    Optional<Transaction> known = step.state().find(asked.id());
    if (asked.timeoutMs() <= 0 || asked.timeoutMs() > limits.maxTimeoutMs()) {
      refuse(step, held, Errors.INVALID_TRANSACTION_TIMEOUT);
    } else if (known.isEmpty()) {
      assignProducerIdAndEpoch(step, asked, held, Optional.empty());
    } else {
      initialise(step, asked, held, known.get(), image);
    }
  }

  private void initialise(
      TransactionStep step,
      Initialise asked,
      Held held,
      Transaction transaction,
      ClusterImage image) {
    Optional<Producer> has = asked.existingProducer();
    boolean repeats = has.isPresent() && has.equals(transaction.former());
    if (has.isPresent() && !repeats && !has.get().equals(transaction.currentProducer())) {
      step.confirmRefusal(asked.id(), has.get());
      refuse(step, held, Errors.PRODUCER_FENCED);
    } else if (transaction.status().isEnding()) {
      DeferredCommands.hold(step, transaction, held);
    } else if (transaction.status() == TransactionStatus.ONGOING) {
      EndTransaction.abort(step, transaction, has);
      initialise(step, asked, held, step.state().find(asked.id()).orElseThrow(), image);
    } else if (repeats && transaction.isUsable()) {
      step.respond(held.waiter(), ProducerResult.of(transaction.currentProducer()));
    } else if (has.isEmpty()
        && SkippedEpochsAndIds.isSkipped(transaction.currentProducer().id(), image)) {
      // A producer from another cluster may have this ID, or a live client may have a later epoch
      // of it, so a new ID is assigned.
      assignProducerIdAndEpoch(step, asked, held, Optional.empty());
    } else {
      assignProducerIdAndEpoch(step, asked, held, Optional.of(transaction));
    }
  }

  private static void assignProducerIdAndEpoch(
      TransactionStep step, Initialise asked, Held held, Optional<Transaction> known) {
    boolean needsId = known.map(Transaction::isEpochExhausted).orElse(true);
    if (needsId && asked.newProducerId().isEmpty()) {
      step.respond(held.waiter(), ProducerResult.NEEDS_PRODUCER_ID);
      return;
    }
    Producer producer =
        needsId
            ? new Producer(asked.newProducerId().getAsLong(), (short) 0)
            : next(known.orElseThrow().currentProducer());
    step.store(
        Transaction.initialised(
            asked.id(), producer, asked.existingProducer(), asked.timeoutMs(), step.nowMs()));
    step.respond(held.waiter(), ProducerResult.of(producer));
  }

  private static Producer next(Producer producer) {
    return new Producer(producer.id(), (short) (producer.epoch() + 1));
  }

  private static void refuse(TransactionStep step, Held held, Errors error) {
    step.respond(held.waiter(), ProducerResult.refusal(error));
  }
}
