package io.barnabas.log.producer;

import io.barnabas.log.batch.BatchFormat;
import java.nio.ByteBuffer;

/**
 * A batch with which a producer may begin its transaction in a partition.
 *
 * @param sequence of its first record; 0 for batches without sequences
 * @param hasOwnEpoch whether each transaction of the producer has an epoch of its own
 *     (transaction.version 2)
 */
public record TransactionStart(
    long producerId, short producerEpoch, int sequence, boolean hasOwnEpoch) {
  /** Of the first batch in a buffer, whose header must be whole. */
  public static TransactionStart of(ByteBuffer batches, boolean hasOwnEpoch) {
    int at = batches.position();
    return new TransactionStart(
        batches.getLong(at + BatchFormat.PRODUCER_ID),
        batches.getShort(at + BatchFormat.PRODUCER_EPOCH),
        Math.max(0, batches.getInt(at + BatchFormat.BASE_SEQUENCE)),
        hasOwnEpoch);
  }
}
