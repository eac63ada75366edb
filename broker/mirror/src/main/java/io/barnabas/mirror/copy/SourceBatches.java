package io.barnabas.mirror.copy;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.batch.LegacyBatches;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/** Takes the batches that a log can append from the records of a response. */
final class SourceBatches {
  /**
   * The maximum size of old-format batches converted from one response. The next fetch gets the
   * remaining batches again.
   */
  private static final int MAX_CONVERTED_BYTES = 1 << 20;

  private SourceBatches() {}

  /**
   * The whole batches of format v2 at the beginning, without a copy; or else the whole batches of
   * older formats there, converted. A broker may cut the last batch of a response off.
   *
   * @throws KafkaException if the bytes are no batches
   */
  static MemoryRecords appendableBatches(MemoryRecords fetched) {
    int bytes = 0;
    for (RecordBatch batch : fetched.batches()) {
      if (batch.magic() < RecordBatch.MAGIC_VALUE_V2) {
        return bytes == 0 ? converted(fetched) : fetched.slice(0, bytes);
      }
      if (batch.sizeInBytes() < BatchFormat.HEADER_BYTES
          || batch.baseOffset() < 0
          || batch.nextOffset() <= batch.baseOffset()) {
        throw new InvalidRecordException("A batch has an impossible size or offset");
      }
      bytes += batch.sizeInBytes();
    }
    return fetched.slice(0, bytes);
  }

  /** Whether compaction has removed any record from this offset to the end of the batches. */
  static boolean lackRecords(MemoryRecords batches, long fromOffset) {
    long next = fromOffset;
    for (RecordBatch batch : batches.batches()) {
      next += batch.countOrNull();
      if (next < batch.nextOffset()) {
        return true;
      }
    }
    return false;
  }

  private static MemoryRecords converted(MemoryRecords fetched) {
    ByteBufferOutputStream out =
        new ByteBufferOutputStream(Math.min(fetched.sizeInBytes(), MAX_CONVERTED_BYTES));
    for (RecordBatch batch : fetched.batches()) {
      if (batch.magic() >= RecordBatch.MAGIC_VALUE_V2 || out.position() >= MAX_CONVERTED_BYTES) {
        break;
      }
      out.write(LegacyBatches.convert(batch));
    }
    return appendableBatches(MemoryRecords.readableRecords(out.buffer().flip()));
  }
}
