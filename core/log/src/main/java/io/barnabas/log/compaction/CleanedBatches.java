package io.barnabas.log.compaction;

import io.barnabas.log.producer.ProducerStates;
import io.barnabas.log.segment.Segment;
import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecords.RecordFilter.BatchRetention;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Filters a log's batches during compaction, in offset order, and drops their outdated records. The
 * retained records of one batch are in memory at once, so a batch with too many of them is kept
 * unchanged. Not thread-safe.
 */
final class CleanedBatches extends MemoryRecords.RecordFilter {
  /** The heap overhead of a record's object, apart from the record's bytes. */
  private static final int OBJECT_BYTES = 200;

  /** Signals that the retained records of a batch exceed the memory limit. */
  private static final class BatchTooLargeException extends RuntimeException {
    BatchTooLargeException() {
      super(null, null, false, false);
    }
  }

  /**
   * Decides when compaction may remove tombstones and transaction markers.
   *
   * @param compactedEndOfOtherReplicas the offset below which all other replicas are compacted
   * @param localCompactedEnd the offset below which earlier passes have compacted this log
   */
  record Expiry(
      long nowMs,
      long deleteRetentionMs,
      long compactedEndOfOtherReplicas,
      long localCompactedEnd) {
    boolean hasExpired(RecordBatch batch) {
      return batch.deleteHorizonMs().isPresent()
          && batch.deleteHorizonMs().getAsLong() <= nowMs
          && batch.lastOffset() < compactedEndOfOtherReplicas;
    }

    /**
     * Returns whether the tombstones in a batch may be removed. A tombstone is never removed in the
     * same pass as its key's older records, even if its delete horizon was copied from a leader,
     * because a new replica may be copying those records during the pass.
     */
    boolean haveTombstonesExpired(RecordBatch batch) {
      return hasExpired(batch) && batch.lastOffset() < localCompactedEnd;
    }
  }

  private final Expiry expiry;
  private final OffsetMap newest;
  private final CleanedTransactions transactions;
  private final long maxRetainedBytes;
  private final BufferSupplier buffers = BufferSupplier.create();
  private Map<Long, ProducerStates.Last> lastOfProducers = Map.of();
  private boolean keepsPlace;
  private long keptBytes;
  private boolean discardsRecords;
  private boolean wasMarkerOfNonEmptyTransaction;

  /**
   * Creates a filter that begins at the log's first segment.
   *
   * @param newest the offset of each key's newest record
   * @param maxRetainedBytes the memory limit for the retained records of one batch
   */
  CleanedBatches(
      OffsetMap newest, CleanedTransactions transactions, Expiry expiry, long maxRetainedBytes) {
    super(expiry.nowMs(), expiry.deleteRetentionMs());
    this.expiry = expiry;
    this.newest = newest;
    this.transactions = transactions;
    this.maxRetainedBytes = maxRetainedBytes;
  }

  /**
   * Prepares for the batches of the next segment.
   *
   * @param last the position of each producer's last batch, which is kept even if it has no records
   *     left
   */
  void beginSegment(Segment segment, Map<Long, ProducerStates.Last> last) {
    transactions.beginSegment(segment);
    lastOfProducers = last;
  }

  /**
   * Appends a batch to a buffer, without the records that compaction removes.
   *
   * @param keepPlace whether to keep an empty batch if all of its records are removed
   * @return the target buffer, or a larger copy of it
   */
  ByteBuffer filterBatch(ByteBuffer batch, boolean keepPlace, ByteBuffer target) {
    keepsPlace = keepPlace;
    keptBytes = 0;
    try {
      // The batch is not validated, because the topic's settings may have changed since it was
      // appended.
      return MemoryRecords.readableRecords(batch)
          .filterTo(this, target, buffers, Integer.MAX_VALUE)
          .outputBuffer();
    } catch (BatchTooLargeException e) {
      // The target buffer contains nothing of this batch yet.
      return appendUnchanged(batch, target);
    }
  }

  /**
   * Returns whether the last batch was the marker of a transaction that still had batches before
   * this pass. Exactly these markers keep their entries in the transaction index, which the old
   * segments need until they are replaced. Any other marker may be emptied, and its entry would
   * then hide the producer's later records. The delete horizon cannot distinguish the two kinds,
   * because a follower copies it from its leader.
   */
  boolean wasMarkerOfNonEmptyTransaction() {
    return wasMarkerOfNonEmptyTransaction;
  }

  private static ByteBuffer appendUnchanged(ByteBuffer batch, ByteBuffer target) {
    ByteBuffer room = target;
    if (room.remaining() < batch.remaining()) {
      room = ByteBuffer.allocate(target.position() + batch.remaining());
      room.put(target.flip());
    }
    return room.put(batch.duplicate());
  }

  @Override
  protected BatchRetentionResult checkBatchRetention(RecordBatch batch) {
    boolean control = batch.isControlBatch();
    boolean discardable =
        control ? transactions.endsEmptyTransaction(batch) : transactions.isAborted(batch);
    wasMarkerOfNonEmptyTransaction = control && !discardable;
    // A marker whose transaction has no records left stays until its delete horizon, for consumers
    // that have already read those records.
    discardsRecords = control ? discardable && expiry.hasExpired(batch) : discardable;
    BatchRetention retention = BatchRetention.DELETE_EMPTY;
    if (keepsPlace || isLastOfProducer(batch)) {
      retention = BatchRetention.RETAIN_EMPTY;
    } else if (discardsRecords) {
      retention = BatchRetention.DELETE;
    }
    return new BatchRetentionResult(retention, discardable && control);
  }

  private boolean isLastOfProducer(RecordBatch batch) {
    ProducerStates.Last last =
        batch.hasProducerId() ? lastOfProducers.get(batch.producerId()) : null;
    if (last == null) {
      return false;
    }
    return last.offset() >= 0
        ? batch.lastOffset() == last.offset()
        : batch.isControlBatch() && batch.producerEpoch() == last.epoch();
  }

  @Override
  protected boolean shouldRetainRecord(RecordBatch batch, Record record) {
    boolean stays = isRetained(batch, record);
    if (stays) {
      countRetainedBytes(record);
    }
    return stays;
  }

  private boolean isRetained(RecordBatch batch, Record record) {
    if (discardsRecords) {
      return false;
    }
    if (batch.isControlBatch() || record.offset() > newest.latestOffset()) {
      return true;
    }
    if (!record.hasKey()) {
      return false;
    }
    return record.offset() >= newest.get(record.key())
        && (record.hasValue() || !expiry.haveTombstonesExpired(batch));
  }

  private void countRetainedBytes(Record record) {
    keptBytes += record.sizeInBytes() + OBJECT_BYTES;
    if (keptBytes > maxRetainedBytes) {
      throw new BatchTooLargeException();
    }
  }
}
