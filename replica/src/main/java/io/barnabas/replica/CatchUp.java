package io.barnabas.replica;

import io.barnabas.log.PartitionLog;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Notices that a follower may never get the marker of a transaction that is open in its log.
 * Compaction removes a marker {@code delete.retention.ms} after the transaction's records, and does
 * not wait for replicas that are away. Such a replica would take aborted records for committed
 * ones, or hold consumers up for ever. So it must copy the log anew. A cut at the transaction's
 * start would not do: it would remove the markers of earlier transactions, too.
 *
 * <p>For one fetcher at a time. It outlasts changes of the leader, so that these do not make a long
 * copy begin again.
 */
final class CatchUp {
  /** After a longer pause between two answers, the follower counts as having been away. */
  private static final long AWAY_NANOS = TimeUnit.MINUTES.toNanos(10);

  private static final long NOT_BEGUN = Long.MAX_VALUE;

  /** The follower has fetched all from this offset on in one go. */
  private volatile long fromOffset = NOT_BEGUN;

  private volatile long answeredNanos;

  /**
   * Takes note of an answer before its batches are appended.
   *
   * @return whether they were compacted while a transaction from before the catch-up was open here
   */
  boolean mayLackMarker(PartitionLog log, ByteBuffer batches, long highWatermark, long nowNanos) {
    long end = log.view().logEndOffset();
    if (end >= highWatermark) {
      // Compaction stays below the high watermark. And a replica in sync must keep its records.
      done();
      return false;
    }
    long from = nowNanos - answeredNanos > AWAY_NANOS ? end : Math.min(fromOffset, end);
    fromOffset = from;
    answeredNanos = nowNanos;
    return isCompacted(batches, end)
        && log.producers().stream()
            .anyMatch(
                each -> each.currentTxnStartOffset() >= 0 && each.currentTxnStartOffset() < from);
  }

  /** Notes that the follower has all records up to the leader's high watermark. */
  void done() {
    fromOffset = NOT_BEGUN;
  }

  /** Whether a batch is missing, or a marker has lost its outcome. */
  private static boolean isCompacted(ByteBuffer batches, long endOffset) {
    long next = endOffset;
    for (RecordBatch batch : MemoryRecords.readableRecords(batches.duplicate()).batches()) {
      boolean isEmpty = Integer.valueOf(0).equals(batch.countOrNull());
      if (batch.baseOffset() > next || (batch.isControlBatch() && isEmpty)) {
        return true;
      }
      next = batch.nextOffset();
    }
    return false;
  }
}
