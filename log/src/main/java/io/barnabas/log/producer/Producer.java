package io.barnabas.log.producer;

import java.util.ArrayDeque;
import java.util.Deque;

/** A log's state for one producer. Under the log's lock. */
final class Producer {
  /** How many of its last batches are remembered. */
  static final int KEPT_BATCHES = 5;

  short epoch = -1;
  final Deque<ProducerStates.Written> batches = new ArrayDeque<>(KEPT_BATCHES);
  long lastTimestamp = -1;

  /** By this node's clock, because records can have old timestamps. */
  long lastSeenMs;

  int coordinatorEpoch = -1;

  /** The first offset of its open transaction, or -1. */
  long transactionStart = -1;

  /** The offset of its last marker since the log was opened. */
  long markerOffset = -1;

  int lastSequence() {
    return batches.isEmpty() ? -1 : batches.getLast().lastSequence();
  }

  long lastOffset() {
    return batches.isEmpty() ? -1 : batches.getLast().lastOffset();
  }

  /** Whether a transaction of this epoch is open. */
  boolean isInTransaction(short ofEpoch) {
    return transactionStart >= 0 && epoch == ofEpoch;
  }

  /** Its open transaction, seen at the moment of the guard. */
  SilentTransaction silent(VerificationGuard guard) {
    return new SilentTransaction(
        guard.start.producerId(), epoch, Math.max(0, coordinatorEpoch), transactionStart, guard);
  }
}
