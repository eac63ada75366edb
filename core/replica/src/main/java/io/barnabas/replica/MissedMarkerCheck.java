package io.barnabas.replica;

import io.barnabas.log.PartitionLog;
import io.barnabas.log.producer.ActiveProducer;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Notices that a follower may never get the marker of a transaction that is open in its log.
 * Compaction removes a marker {@code delete.retention.ms} after the transaction's records. It waits
 * for the assigned replicas ({@link CompactedEnds}), but older releases do not, and a replica may
 * have been unassigned for a while. Such a replica would take aborted records for committed ones,
 * or hold consumers up for ever. So it must copy the log anew. A truncation at the transaction's
 * start would not do: it would remove the markers of earlier transactions, too.
 *
 * <p>One fetcher uses it at a time. A change of the leader does not restart a long copy.
 */
public final class MissedMarkerCheck {
  private static final long NOT_BEGUN = Long.MAX_VALUE;

  /** The log's end when the follower was first seen to be behind. */
  private volatile long fromOffset = NOT_BEGUN;

  /** A copy begins again only once, or a slow one might never end. */
  private volatile boolean hasBegunAgain;

  private volatile long deleteRetentionMs;

  void takeDeleteRetention(long ms) {
    deleteRetentionMs = ms;
  }

  /**
   * Looks at a response before its batches are appended. Returns whether the log must be emptied.
   */
  public boolean mustBeginAgain(PartitionLog log, ByteBuffer batches, long highWatermark) {
    long end = log.view().logEndOffset();
    if (end >= highWatermark) {
      // Compaction stays below the high watermark. And an in-sync replica must keep its records.
      done();
      return false;
    }
    fromOffset = Math.min(fromOffset, end);
    if (hasBegunAgain) {
      return false;
    }
    Set<Long> ended = new HashSet<>();
    long next = end;
    for (RecordBatch batch : MemoryRecords.readableRecords(batches.duplicate()).batches()) {
      boolean isEmpty = Integer.valueOf(0).equals(batch.countOrNull());
      if (batch.baseOffset() > next || (batch.isControlBatch() && isEmpty)) {
        return !ended.containsAll(withOldTransactions(log));
      }
      if (batch.isControlBatch()) {
        ended.add(batch.producerId());
      }
      next = batch.nextOffset();
    }
    return false;
  }

  /** Notes that the log was emptied. If that has failed, the next response demands it again. */
  public void begunAgain() {
    hasBegunAgain = true;
  }

  /** Notes that the follower has all records up to the leader's high watermark. */
  public void done() {
    fromOffset = NOT_BEGUN;
    hasBegunAgain = false;
  }

  /**
   * The producers with an open transaction that may be older than its marker's retention. A log
   * does not know how long it was closed, so each one from before the catch-up counts.
   */
  private Set<Long> withOldTransactions(PartitionLog log) {
    Set<Long> producers = new HashSet<>();
    for (ActiveProducer each : log.producers()) {
      if (each.currentTxnStartOffset() >= 0 && each.currentTxnStartOffset() < fromOffset) {
        producers.add(each.producerId());
      }
    }
    log.idleTransactions(deleteRetentionMs).forEach(each -> producers.add(each.producerId()));
    return producers;
  }
}
