package io.barnabas.clusters.simulation.invariants;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * A batch in a segment file, as Kafka's own classes read it.
 *
 * @param bytes the whole batch
 * @param marker empty unless the batch ends a transaction
 */
record StoredBatch(
    long baseOffset,
    long lastOffset,
    RecordBatch header,
    ByteBuffer bytes,
    Optional<EndTransactionMarker> marker) {

  static StoredBatch of(ByteBuffer bytes) {
    RecordBatch batch = MemoryRecords.readableRecords(bytes.duplicate()).firstBatch();
    Optional<EndTransactionMarker> marker =
        batch.isControlBatch() && batch.countOrNull() > 0
            ? Optional.of(EndTransactionMarker.deserialize(batch.iterator().next()))
            : Optional.empty();
    return new StoredBatch(batch.baseOffset(), batch.lastOffset(), batch, bytes, marker);
  }

  boolean isEmpty() {
    return header.countOrNull() == 0;
  }

  /** Whether it has a record at each of its offsets, so that compaction has removed none. */
  boolean isComplete() {
    return header.countOrNull() == lastOffset - baseOffset + 1;
  }

  /** Whether both stem from one append. Compaction may have removed records from either. */
  boolean isCopyOf(StoredBatch other) {
    return baseOffset == other.baseOffset
        && lastOffset == other.lastOffset
        && header.partitionLeaderEpoch() == other.header.partitionLeaderEpoch()
        && header.producerId() == other.header.producerId()
        && header.baseSequence() == other.header.baseSequence()
        && (header.checksum() == other.header.checksum() || isRewritten() || other.isRewritten());
  }

  private boolean isRewritten() {
    return !isComplete() || header.deleteHorizonMs().isPresent();
  }

  @Override
  public String toString() {
    return "offsets %s to %s of leader epoch %s"
        .formatted(baseOffset, lastOffset, header.partitionLeaderEpoch());
  }
}
