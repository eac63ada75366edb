package io.barnabas.log.partition;

import io.barnabas.log.producer.VerificationGuard;
import java.util.Optional;

/**
 * A transaction coordinator's decision to commit or abort, from which a log writes the transaction
 * marker.
 *
 * @param producerEpoch the marker's producer epoch. From {@code transaction.version} 2 on, it is
 *     one higher than that of the records
 * @param coordinatorEpoch the epoch in which the coordinator decided
 * @param commits true for a commit, and false for an abort
 * @param transactionVersion Kafka's {@code transaction.version} under which the transaction was
 *     written
 * @param guard if present, the marker is written only if the transaction has been idle since this
 *     guard was created
 */
public record TransactionEnd(
    long producerId,
    short producerEpoch,
    int coordinatorEpoch,
    boolean commits,
    int transactionVersion,
    Optional<VerificationGuard> guard) {
  /** Creates a decision whose marker is written regardless of the producer's recent activity. */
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
