package io.barnabas.log.producer;

/**
 * Captures a log's state when a transactional batch arrives, and is passed to that batch's append.
 * A transaction marker or a new leader epoch in between invalidates the verification by the log or
 * by the transaction coordinator.
 */
public final class VerificationGuard {
  final TransactionStart start;
  private final ProducerStates producers;
  private final int leaderEpoch;
  private final long endOffset;
  private final boolean isOpen;

  VerificationGuard(
      TransactionStart start,
      ProducerStates producers,
      int leaderEpoch,
      long endOffset,
      boolean isOpen) {
    this.start = start;
    this.producers = producers;
    this.leaderEpoch = leaderEpoch;
    this.endOffset = endOffset;
    this.isOpen = isOpen;
  }

  /**
   * Returns whether the transaction coordinator must confirm the partition before the append. That
   * is unnecessary if the transaction was already open in this log.
   */
  public boolean needsCoordinator() {
    return !isOpen;
  }

  /**
   * Returns whether the guard was created for this open log in this leader epoch, so that the
   * leadership has not changed since.
   */
  boolean isFromSameLeadership(ProducerStates now, int epoch) {
    return producers == now && leaderEpoch == epoch;
  }

  /** Returns whether the guard was created after the record at this offset was appended. */
  boolean wasCreatedAfter(long offset) {
    return offset < endOffset;
  }

  /**
   * Returns whether the coordinator's confirmation applies to this producer and epoch, and no
   * marker can have ended the transaction since. If each transaction has its own epoch, the
   * previous transaction's marker may still arrive, and a marker that ends this transaction raises
   * the producer's epoch.
   *
   * @param markerOffset the offset of the producer's last marker, or -1
   */
  boolean confirmsTransaction(long producerId, short producerEpoch, long markerOffset) {
    return needsCoordinator()
        && start.producerId() == producerId
        && start.producerEpoch() == producerEpoch
        && (start.hasOwnEpoch() || markerOffset < endOffset);
  }
}
