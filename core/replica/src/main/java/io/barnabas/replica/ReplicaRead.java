package io.barnabas.replica;

import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LogSlice;
import java.util.Optional;

/**
 * The result of reading from a replica. The caller must close it to release the segment files.
 *
 * @param records whole batches, perhaps none
 * @param readableEnd the offset up to which the reader may read
 * @param divergingEpoch present if the reader must truncate its log, in which case there are no
 *     records; it has the offset at which the epoch of the reader's last record ends in this log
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
   * Whether the records are still being downloaded from tiered storage. The replica's listeners run
   * when they have arrived.
   */
  public boolean isPending() {
    return records == LogSlice.PENDING;
  }

  /** Closes this result, and returns one with the same offsets but without records. */
  ReplicaRead withoutRecords() {
    close();
    return withRecords(LogSlice.EMPTY, divergingEpoch);
  }

  ReplicaRead withRecords(LogSlice others, Optional<EpochEnd> diverging) {
    return new ReplicaRead(
        others, highWatermark, lastStableOffset, logStartOffset, readableEnd, diverging);
  }

  ReplicaRead withLogStartOffset(long offset) {
    return new ReplicaRead(
        records, highWatermark, lastStableOffset, offset, readableEnd, divergingEpoch);
  }

  /**
   * Whether a producer's batch at this offset belongs to an aborted transaction. Only a read up to
   * the last stable offset has that information.
   */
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
