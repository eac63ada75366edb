package io.barnabas.log.producer;

import io.barnabas.log.batch.BatchFormat;
import java.nio.ByteBuffer;

/**
 * Identifies a batch with which a producer may begin its transaction in a partition.
 *
 * @param sequence the sequence number of the batch's first record, or 0 if it has none
 * @param hasOwnEpoch whether each transaction of the producer has its own epoch, as with {@code
 *     transaction.version} 2
 */
public record TransactionStart(
    long producerId, short producerEpoch, int sequence, boolean hasOwnEpoch) {
  /**
   * Reads the producer ID, epoch and first sequence number from the first batch in a buffer, whose
   * header must be complete.
   */
  public static TransactionStart of(ByteBuffer batches, boolean hasOwnEpoch) {
    int at = batches.position();
    return new TransactionStart(
        batches.getLong(at + BatchFormat.PRODUCER_ID),
        batches.getShort(at + BatchFormat.PRODUCER_EPOCH),
        Math.max(0, batches.getInt(at + BatchFormat.BASE_SEQUENCE)),
        hasOwnEpoch);
  }
}
