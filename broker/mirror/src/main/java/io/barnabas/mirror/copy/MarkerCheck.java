package io.barnabas.mirror.copy;

import io.barnabas.log.PartitionLog;
import io.barnabas.log.producer.ActiveProducer;
import io.barnabas.world.Clock;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Detects that the source may have removed the marker of a transaction that is open in the local
 * copy. The copy would mistake the producer's next marker for it, and perhaps expose aborted
 * records.
 *
 * <p>Compaction keeps a marker for {@code delete.retention.ms} after its transaction's last batch
 * is gone. So a gap hides no marker if the source had one of those batches within that time. Where
 * that is not known, the transaction's first batch is fetched again. Used by one thread at a time.
 */
final class MarkerCheck {
  private final Clock clock;
  private final PartitionLog log;

  /**
   * The log end offset when this leader took over. It does not know when the batches below it were
   * fetched.
   */
  private final long inheritedEnd;

  /**
   * The open transactions that begin at or below this offset have just been confirmed to exist at
   * the source; -1 if none.
   */
  private long foundUpTo = -1;

  MarkerCheck(Clock clock, PartitionLog log) {
    this.clock = clock;
    this.log = log;
    inheritedEnd = log.view().logEndOffset();
  }

  /**
   * Returns the first offset of an open transaction whose marker may be missing from the fetched
   * batches. The source must confirm that it still has that offset before the batches are appended.
   * Returns empty if there is none.
   */
  OptionalLong transactionToVerify(MemoryRecords fetched, long deleteRetentionMs) {
    long next = log.view().logEndOffset();
    Set<Long> continued = new HashSet<>();
    for (RecordBatch batch : fetched.batches()) {
      if (batch.baseOffset() > next
          || (batch.isControlBatch() && Integer.valueOf(0).equals(batch.countOrNull()))) {
        return firstOffsetOfOldTransaction(continued, deleteRetentionMs);
      }
      if (batch.isTransactional()) {
        continued.add(batch.producerId());
      }
      next = batch.nextOffset();
    }
    return OptionalLong.empty();
  }

  private OptionalLong firstOffsetOfOldTransaction(Set<Long> continued, long deleteRetentionMs) {
    Set<Long> idle = new HashSet<>();
    log.idleTransactions(deleteRetentionMs).forEach(each -> idle.add(each.producerId()));
    long oldMs = clock.wallTimeMillis() - deleteRetentionMs;
    return log.producers().stream()
        .filter(each ->
            each.currentTxnStartOffset() > foundUpTo && !continued.contains(each.producerId()))
        .filter(each ->
            idle.contains(each.producerId())
                || (each.currentTxnStartOffset() < inheritedEnd && each.lastTimestampMs() < oldMs))
        .mapToLong(ActiveProducer::currentTxnStartOffset)
        .min();
  }

  void markVerifiedUpTo(long firstOffset) {
    foundUpTo = firstOffset;
  }

  void clearVerified() {
    foundUpTo = -1;
  }
}
