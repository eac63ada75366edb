package io.barnabas.replica;

import io.barnabas.log.PartitionLog;
import io.barnabas.log.producer.ActiveProducer;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Detects that a follower may never receive the marker of a transaction that is open in its log.
 * Compaction removes a marker {@code delete.retention.ms} after the transaction's records. It waits
 * for the assigned replicas ({@link CompactedEnds}), but older releases do not, and a replica may
 * have been unassigned for a while.
 *
 * <p>Such a follower would treat aborted records as committed, or block read_committed consumers
 * forever, so it must fetch the whole log again. Truncating at the transaction's first offset would
 * not be enough, because that also removes the markers of earlier transactions.
 *
 * <p>One fetcher thread uses this at a time. The state outlasts a change of the leader, so that a
 * long copy is not restarted.
 */
public final class MissedMarkerCheck {
  private static final long NOT_BEGUN = Long.MAX_VALUE;

  /**
   * The follower's log end offset when it was first found to be behind the leader's high watermark,
   * or {@code NOT_BEGUN} while it is caught up.
   */
  private volatile long catchUpStartOffset = NOT_BEGUN;

  /**
   * Whether the log was already emptied during this catch-up. That happens only once, because a
   * slow copy might otherwise never finish.
   */
  private volatile boolean wasLogEmptied;

  private volatile long deleteRetentionMs;

  void setDeleteRetentionMs(long ms) {
    deleteRetentionMs = ms;
  }

  /**
   * Checks a fetch response before its batches are appended. Returns true if the leader may have
   * compacted away the marker of a transaction that is open here, so that the log must be emptied
   * and fetched again.
   */
  public boolean mustFetchLogAgain(PartitionLog log, ByteBuffer batches, long highWatermark) {
    long end = log.view().logEndOffset();
    if (end >= highWatermark) {
      // The leader compacts only below its high watermark, and an in-sync replica must keep its
      // records.
      recordCaughtUp();
      return false;
    }
    catchUpStartOffset = Math.min(catchUpStartOffset, end);
    if (wasLogEmptied) {
      return false;
    }
    Set<Long> ended = new HashSet<>();
    long next = end;
    for (RecordBatch batch : MemoryRecords.readableRecords(batches.duplicate()).batches()) {
      boolean isEmpty = Integer.valueOf(0).equals(batch.countOrNull());
      if (batch.baseOffset() > next || (batch.isControlBatch() && isEmpty)) {
        return !ended.containsAll(producersWithOldTransactions(log));
      }
      if (batch.isControlBatch()) {
        ended.add(batch.producerId());
      }
      next = batch.nextOffset();
    }
    return false;
  }

  /**
   * Records that the log was emptied, so that this is not demanded again during the same catch-up.
   * If the truncation has failed, the caller omits this call, and the next response demands it
   * again.
   */
  public void recordLogEmptied() {
    wasLogEmptied = true;
  }

  /** Resets the check, because the follower has all records up to the leader's high watermark. */
  public void recordCaughtUp() {
    catchUpStartOffset = NOT_BEGUN;
    wasLogEmptied = false;
  }

  /**
   * Returns the IDs of the producers whose open transaction may be old enough for the leader to
   * have removed its marker. A log does not know how long it was closed, so every transaction from
   * before the catch-up counts.
   */
  private Set<Long> producersWithOldTransactions(PartitionLog log) {
    Set<Long> producers = new HashSet<>();
    for (ActiveProducer each : log.producers()) {
      if (each.currentTxnStartOffset() >= 0 && each.currentTxnStartOffset() < catchUpStartOffset) {
        producers.add(each.producerId());
      }
    }
    log.idleTransactions(deleteRetentionMs).forEach(each -> producers.add(each.producerId()));
    return producers;
  }
}
