package io.barnabas.replica;

import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LogSlice;
import java.util.Optional;

/**
 * The result of a read. Closing it releases the files.
 *
 * @param records whole batches, perhaps none
 * @param readableEnd the end of the range that the reader may read
 * @param divergingEpoch set, without records, if the reader must truncate its log: the end of the
 *     epoch of its last record in this log
 */
public record ReplicaRead(
    LogSlice records,
    long highWatermark,
    long lastStableOffset,
    long logStartOffset,
    long readableEnd,
    Optional<EpochEnd> divergingEpoch)
    implements AutoCloseable {
  /**
   * Whether the records have yet to arrive from tiered storage. The replica's listeners run then.
   */
  public boolean isPending() {
    return records == LogSlice.PENDING;
  }

  /** The same result without records. Closes this one. */
  ReplicaRead withoutRecords() {
    close();
    return with(LogSlice.EMPTY, divergingEpoch);
  }

  ReplicaRead with(LogSlice others, Optional<EpochEnd> diverging) {
    return new ReplicaRead(
        others, highWatermark, lastStableOffset, logStartOffset, readableEnd, diverging);
  }

  ReplicaRead withStart(long offset) {
    return new ReplicaRead(
        records, highWatermark, lastStableOffset, offset, readableEnd, divergingEpoch);
  }

  /** Whether a producer's batch was aborted. Only a read up to the last stable offset knows. */
  public boolean isAborted(long producerId, long offset) {
    return records.abortedTransactions().stream()
        .anyMatch(each ->
            each.producerId() == producerId
                && each.firstOffset() <= offset
                && offset <= each.lastOffset());
  }

  @Override
  public void close() {
    records.close();
  }
}
