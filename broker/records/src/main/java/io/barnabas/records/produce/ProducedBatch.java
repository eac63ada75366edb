package io.barnabas.records.produce;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.UnsupportedCompressionTypeException;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.jspecify.annotations.Nullable;

/**
 * Checks a partition's records against the rules of the Produce API. The log checks its own rules.
 * Reads the bytes in place.
 */
final class ProducedBatch {
  private static final int ATTRIBUTES_OFFSET = 21;
  private static final int PRODUCER_ID_OFFSET = 43;
  private static final int PRODUCER_EPOCH_OFFSET = 51;
  private static final int BASE_SEQUENCE_OFFSET = 53;
  private static final int COMPRESSION_MASK = 0x07;
  private static final int TRANSACTIONAL = 0x10;
  private static final int SMALLEST_BYTES = 14;

  private ProducedBatch() {}

  /**
   * Returns a partition's records, checking that they are not null.
   *
   * @throws InvalidRecordException if they are null
   */
  static BaseRecords requireRecords(@Nullable BaseRecords records) {
    if (records == null) {
      throw new InvalidRecordException("There are no records for the partition");
    }
    return records;
  }

  /**
   * Checks that there is exactly one batch, of version 2, and nothing this broker does not serve.
   *
   * @throws org.apache.kafka.common.errors.ApiException with the code that Kafka returns
   */
  static void check(ByteBuffer batches, short version, int firstWithZstd) {
    int at = batches.position();
    long left = batches.remaining();
    long size = left < Records.LOG_OVERHEAD ? 0 : sizeAt(batches, at);
    if (size == 0 || left < Records.HEADER_SIZE_UP_TO_MAGIC || size > left) {
      throw new InvalidRecordException(
          "A produce request of version %s must have one whole record batch per partition"
              .formatted(version));
    }
    if (batches.get(at + Records.MAGIC_OFFSET) != 2) {
      throw new InvalidRecordException(
          "A produce request of version %s may hold only record batches of version 2"
              .formatted(version));
    }
    if (size < left) {
      throw new InvalidRecordException(
          "A produce request of version %s may hold only one record batch per partition"
              .formatted(version));
    }
    if (left < ATTRIBUTES_OFFSET + Short.BYTES) {
      throw new CorruptRecordException("The record batch is shorter than its header");
    }
    int attributes = batches.getShort(at + ATTRIBUTES_OFFSET);
    if (version < firstWithZstd && (attributes & COMPRESSION_MASK) == CompressionType.ZSTD.id) {
      throw new UnsupportedCompressionTypeException(
          "A produce request of version %s may not use zstd".formatted(version));
    }
  }

  /** Whether a partition's records are in a transaction; false if their header is incomplete. */
  static boolean isTransactional(@Nullable BaseRecords records) {
    if (!(records instanceof MemoryRecords some)) {
      return false;
    }
    ByteBuffer batches = some.buffer();
    return hasHeader(batches)
        && (batches.getShort(batches.position() + ATTRIBUTES_OFFSET) & TRANSACTIONAL) != 0;
  }

  /**
   * Returns the buffer of a partition's batch if its header is complete and has a producer ID, and
   * otherwise empty.
   */
  static Optional<ByteBuffer> headerOfProducer(@Nullable BaseRecords records) {
    if (!(records instanceof MemoryRecords some)) {
      return Optional.empty();
    }
    ByteBuffer batch = some.buffer();
    return hasHeader(batch) && producerId(batch) >= 0 ? Optional.of(batch) : Optional.empty();
  }

  private static boolean hasHeader(ByteBuffer batches) {
    return batches.remaining() >= DefaultRecordBatch.RECORD_BATCH_OVERHEAD
        && batches.get(batches.position() + Records.MAGIC_OFFSET) == 2;
  }

  static long producerId(ByteBuffer header) {
    return header.getLong(header.position() + PRODUCER_ID_OFFSET);
  }

  static short producerEpoch(ByteBuffer header) {
    return header.getShort(header.position() + PRODUCER_EPOCH_OFFSET);
  }

  static int firstSequence(ByteBuffer header) {
    return header.getInt(header.position() + BASE_SEQUENCE_OFFSET);
  }

  private static long sizeAt(ByteBuffer batches, int at) {
    int length = batches.getInt(at + Records.SIZE_OFFSET);
    if (length < SMALLEST_BYTES) {
      throw new CorruptRecordException(
          "A record batch of %s bytes is shorter than any can be".formatted(length));
    }
    return (long) Records.LOG_OVERHEAD + length;
  }
}
