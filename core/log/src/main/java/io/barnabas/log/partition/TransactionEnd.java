package io.barnabas.log.partition;

import io.barnabas.log.producer.VerificationGuard;
import java.util.Optional;

/**
 * The end of a transaction, as its coordinator has decided.
 *
 * @param producerEpoch of the marker: from transaction.version 2 on one more than its records have
 * @param coordinatorEpoch in which the coordinator decided
 * @param commits whether the transaction is committed, not aborted
 * @param transactionVersion Kafka's transaction.version by which it was written
 * @param guard if the transaction must have been silent since
 */
public record TransactionEnd(
    long producerId,
    short producerEpoch,
    int coordinatorEpoch,
    boolean commits,
    int transactionVersion,
    Optional<VerificationGuard> guard) {
  /** An end without a condition on the producer's activity. */
  public TransactionEnd(
      long producerId,
      short producerEpoch,
      int coordinatorEpoch,
      boolean commits,
      int transactionVersion) {
    this(
        producerId, producerEpoch, coordinatorEpoch, commits, transactionVersion, Optional.empty());
  }
}
