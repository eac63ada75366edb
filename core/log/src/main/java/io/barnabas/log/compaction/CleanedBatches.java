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
 * Removes the outdated records from the batches of a log, which come in order. The records that
 * stay of one batch are in memory at once; a batch with too many of them stays as it is. For one
 * thread.
 */
final class CleanedBatches extends MemoryRecords.RecordFilter {
  /** The memory of a record's object beside its bytes. */
  private static final int OBJECT_BYTES = 200;

  /** The records that stay of a batch exceed the memory for them. */
  private static final class TooMuchException extends RuntimeException {
    TooMuchException() {
      super(null, null, false, false);
    }
  }

  /**
   * When tombstones and markers go.
   *
   * @param byOthers the offset below which all other replicas are compacted
   * @param here the offset below which earlier passes have compacted this log
   */
  record Expiry(long nowMs, long deleteRetentionMs, long byOthers, long here) {
    boolean isReached(RecordBatch batch) {
      return batch.deleteHorizonMs().isPresent()
          && batch.deleteHorizonMs().getAsLong() <= nowMs
          && batch.lastOffset() < byOthers;
    }

    /**
     * A tombstone does not go in the same pass as its key's records, even with a horizon that was
     * copied from a leader. A new replica may be copying these records during the pass.
     */
    boolean isReachedByTombstone(RecordBatch batch) {
      return isReached(batch) && batch.lastOffset() < here;
    }
  }

  private final Expiry expiry;
  private final OffsetMap newest;
  private final CleanedTransactions transactions;
  private final long mostBytes;
  private final BufferSupplier buffers = BufferSupplier.create();
  private Map<Long, ProducerStates.Last> lastOfProducers = Map.of();
  private boolean keepsPlace;
  private long keptBytes;
  private boolean discardsRecords;
  private boolean endedBatches;

  /**
   * Begins at the log's start.
   *
   * @param newest the offset of each key's newest record
   * @param mostBytes the most memory for the records of one batch
   */
  CleanedBatches(
      OffsetMap newest, CleanedTransactions transactions, Expiry expiry, long mostBytes) {
    super(expiry.nowMs(), expiry.deleteRetentionMs());
    this.expiry = expiry;
    this.newest = newest;
    this.transactions = transactions;
    this.mostBytes = mostBytes;
  }

  /**
   * Begins a segment.
   *
   * @param last the end of each producer's records. Its last batch stays, even without records
   */
  void begin(Segment segment, Map<Long, ProducerStates.Last> last) {
    transactions.begin(segment);
    lastOfProducers = last;
  }

  /**
   * Appends the rest of a batch to a buffer.
   *
   * @param keepPlace whether an empty batch stays if all records go
   * @return the buffer, or a larger copy of it
   */
  ByteBuffer clean(ByteBuffer batch, boolean keepPlace, ByteBuffer target) {
    keepsPlace = keepPlace;
    keptBytes = 0;
    try {
      // Without validation: the topic's settings may have changed since the batch was appended.
      return MemoryRecords.readableRecords(batch)
          .filterTo(this, target, buffers, Integer.MAX_VALUE)
          .outputBuffer();
    } catch (TooMuchException e) {
      // The target has nothing of this batch yet.
      return copied(batch, target);
    }
  }

  /**
   * Whether the last batch was the marker of a transaction that had batches before this pass.
   * Exactly these markers keep their entries in the transaction index. The old files need such an
   * entry until they are replaced. Any other marker may be emptied, and its entry would then hide
   * the producer's later records. The delete horizon does not tell the two kinds apart, because a
   * follower copies it from its leader.
   */
  boolean endedBatches() {
    return endedBatches;
  }

  private static ByteBuffer copied(ByteBuffer batch, ByteBuffer target) {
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
    boolean discardable = control ? transactions.endsNothing(batch) : transactions.isAborted(batch);
    endedBatches = control && !discardable;
    // A marker without records stays for a while, for consumers that have read its records.
    discardsRecords = control ? discardable && expiry.isReached(batch) : discardable;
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
    boolean stays = stays(batch, record);
    if (stays) {
      hold(record);
    }
    return stays;
  }

  private boolean stays(RecordBatch batch, Record record) {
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
        && (record.hasValue() || !expiry.isReachedByTombstone(batch));
  }

  private void hold(Record record) {
    keptBytes += record.sizeInBytes() + OBJECT_BYTES;
    if (keptBytes > mostBytes) {
      throw new TooMuchException();
    }
  }
}
