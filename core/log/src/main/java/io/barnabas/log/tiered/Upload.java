package io.barnabas.log.tiered;

import io.barnabas.log.producer.ProducerStates;
import io.barnabas.log.segment.LogSlice;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The next batches for tiered storage: stable, verified, and all of one closed segment. Keeps their
 * file open until it is closed.
 *
 * @param baseOffset the first offset that it covers. The first batch begins above it after a gap,
 *     and below it if the log starts inside that batch
 * @param endOffset behind the last batch
 * @param lastEpoch the leader epoch in the last batch; -1 if it has none
 * @param batches at least one, with all aborted transactions that overlap them
 * @param producers the producer snapshot at the end offset
 */
public record Upload(
    long baseOffset, long endOffset, int lastEpoch, LogSlice batches, ByteBuffer producers)
    implements AutoCloseable {
  @Override
  public void close() {
    batches.close();
  }

  /** The first offsets of the transactions that are open in such producers; empty if corrupt. */
  public static Optional<SequencedMap<Long, Long>> openTransactionsOf(ByteBuffer producers) {
    return ProducerStates.openTransactionsOf(producers);
  }
}
