package io.barnabas.log.batch;

import io.barnabas.log.settings.LogDeclarations;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Converts batches of Kafka's old formats v0 and v1. Each becomes one batch of format v2 with the
 * same offsets, timestamps and codec, so the result does not depend on where a fetch begins or
 * ends.
 */
public final class LegacyBatches {
  /** The maximum heap overhead of one decompressed record's objects, apart from its bytes. */
  private static final int RECORD_BYTES = 200;

  private LegacyBatches() {}

  /**
   * Converts a batch of format v0 or v1 to format v2.
   *
   * @throws InvalidRecordException if the batch is corrupt, or too large after decompression
   */
  public static ByteBuffer convert(RecordBatch batch) {
    try {
      batch.ensureValid();
      if (batch.isCompressed()) {
        checkUnpackedSize(batch);
      }
      return rebuildAsV2(batch);
    } catch (IOException | RuntimeException | LinkageError e) {
      throw new InvalidRecordException(
          "The batch of format v%s at offset %s cannot be converted: %s"
              .formatted(batch.magic(), batch.lastOffset(), e),
          e);
    }
  }

  /**
   * Checks that a compressed batch's records fit into the heap. Kafka's iterator holds all records
   * of a batch at once, and trusts the sizes that they declare.
   */
  private static void checkUnpackedSize(RecordBatch batch) throws IOException {
    ByteBuffer packed = ((Record) batch).value();
    long heapBytes = Decompression.largestBlockBytes(batch.compressionType(), packed);
    checkFitsHeap(heapBytes);
    try (InputStream in =
        Compression.of(batch.compressionType())
            .build()
            .wrapForInput(packed, batch.magic(), BufferSupplier.NO_CACHING)) {
      ByteBuffer head = ByteBuffer.allocate(Records.LOG_OVERHEAD);
      while (in.readNBytes(head.array(), 0, head.capacity()) == head.capacity()) {
        long sizeBytes = Integer.toUnsignedLong(head.getInt(Records.SIZE_OFFSET));
        heapBytes += sizeBytes + RECORD_BYTES;
        checkFitsHeap(heapBytes);
        in.skipNBytes(sizeBytes);
      }
    }
  }

  private static void checkFitsHeap(long bytes) throws IOException {
    if (bytes > LogDeclarations.MIRRORED_BATCH.bytes()) {
      throw new IOException("its records need a larger heap");
    }
  }

  private static ByteBuffer rebuildAsV2(RecordBatch batch) throws IOException {
    checkFitsHeap(batch.sizeInBytes());
    List<Record> records = Utils.toList(batch.iterator());
    boolean isAppendTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
    try (MemoryRecordsBuilder builder =
        MemoryRecords.builder(
            ByteBuffer.allocate(BatchFormat.HEADER_BYTES + batch.sizeInBytes()),
            RecordBatch.MAGIC_VALUE_V2,
            Compression.of(batch.compressionType()).build(),
            isAppendTime ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
            records.getFirst().offset(),
            batch.maxTimestamp(),
            RecordBatch.NO_PARTITION_LEADER_EPOCH)) {
      records.forEach(builder::append);
      return builder.build().buffer();
    }
  }
}
