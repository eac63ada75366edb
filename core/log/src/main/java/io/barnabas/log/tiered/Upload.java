package io.barnabas.log.tiered;

import io.barnabas.log.producer.ProducerStates;
import io.barnabas.log.segment.LogSlice;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The next batches to copy to tiered storage, which are stable, verified, and from one rolled
 * segment. It keeps their file open until it is closed.
 *
 * @param baseOffset the first offset that the upload covers. The first batch begins above it after
 *     a gap, and below it if the log starts inside that batch
 * @param endOffset the offset after the last batch
 * @param lastEpoch the leader epoch of the last batch, or -1 if it has none
 * @param batches at least one batch, with all aborted transactions that overlap the batches
 * @param producers the producer snapshot at the end offset
 */
public record Upload(
    long baseOffset, long endOffset, int lastEpoch, LogSlice batches, ByteBuffer producers)
    implements AutoCloseable {
  @Override
  public void close() {
    batches.close();
  }

  /**
   * Returns the first offsets of the open transactions in a producer snapshot, by producer ID.
   * Empty if the snapshot is corrupt.
   */
  public static Optional<SequencedMap<Long, Long>> openTransactionsOf(ByteBuffer producers) {
    return ProducerStates.openTransactionsOf(producers);
  }
}
