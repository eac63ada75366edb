package io.barnabas.queues.deadletter;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.replica.ReadLimit;
import io.barnabas.replica.ReplicaRead;
import java.nio.ByteBuffer;

/** The state of a record's transaction when its dead letter is written. */
enum SourceTransaction {
  NONE,
  COMMITTED,
  ABORTED,
  /** The record is above the last stable offset, so its transaction may still be open. */
  UNKNOWN;

  /**
   * Returns the transaction state of a batch, from the aborted transactions of the read that
   * returned it. It is unknown unless that read stopped at the last stable offset.
   */
  static SourceTransaction of(ByteBuffer batch, ReplicaRead read, ReadLimit upTo) {
    if ((BatchFormat.attributes(batch, 0) & BatchFormat.TRANSACTIONAL) == 0) {
      return NONE;
    }
    if (upTo != ReadLimit.LAST_STABLE_OFFSET) {
      return UNKNOWN;
    }
    long producerId = batch.getLong(BatchFormat.PRODUCER_ID);
    return read.isAborted(producerId, BatchFormat.baseOffset(batch, 0)) ? ABORTED : COMMITTED;
  }
}
