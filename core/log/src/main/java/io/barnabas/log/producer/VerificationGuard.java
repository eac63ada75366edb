package io.barnabas.log.producer;

/**
 * A log's state when a transactional batch came. The append of the batch brings the guard. A marker
 * or a new leader epoch since then voids the response of the log or of the transaction's
 * coordinator.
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
   * Whether the transaction's coordinator must confirm the partition before the append. It need not
   * if the transaction was open here.
   */
  public boolean needsCoordinator() {
    return !isOpen;
  }

  /** Whether this node has led the partition in one epoch since. */
  boolean isOfEpoch(ProducerStates now, int epoch) {
    return producers == now && leaderEpoch == epoch;
  }

  /** Whether a record was there already. */
  boolean isAfter(long offset) {
    return offset < endOffset;
  }

  /**
   * Whether the coordinator was asked about a producer in this epoch, and no marker can have ended
   * that transaction since. Where each transaction has an epoch of its own, the marker of the one
   * before may still come, and one that ends this transaction raises the producer's epoch.
   *
   * @param markerOffset of the producer's last marker, or -1
   */
  boolean covers(long producerId, short producerEpoch, long markerOffset) {
    return needsCoordinator()
        && start.producerId() == producerId
        && start.producerEpoch() == producerEpoch
        && (start.hasOwnEpoch() || markerOffset < endOffset);
  }
}
