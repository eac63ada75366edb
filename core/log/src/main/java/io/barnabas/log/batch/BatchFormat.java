package io.barnabas.log.batch;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The field positions in the header of a record batch of format v2, with methods that read the
 * header in place.
 */
public final class BatchFormat {
  static final int LENGTH = 8;
  public static final int LEADER_EPOCH = 12;
  public static final int MAGIC = 16;
  public static final int CRC = 17;
  public static final int ATTRIBUTES = 21;
  static final int LAST_OFFSET_DELTA = 23;
  static final int BASE_TIMESTAMP = 27;
  public static final int MAX_TIMESTAMP = 35;
  public static final int PRODUCER_ID = 43;
  public static final int PRODUCER_EPOCH = 51;
  public static final int BASE_SEQUENCE = 53;
  static final int COUNT = 57;
  public static final int HEADER_BYTES = 61;

  /** The size of the base offset and length fields, which a batch's length field does not count. */
  static final int LOG_OVERHEAD = 12;

  static final int COMPRESSION_MASK = 0x07;
  public static final int LOG_APPEND_TIME = 0x08;
  public static final int TRANSACTIONAL = 0x10;
  public static final int CONTROL = 0x20;

  private BatchFormat() {}

  public static int size(ByteBuffer buffer, int at) {
    return buffer.getInt(at + LENGTH) + LOG_OVERHEAD;
  }

  public static long baseOffset(ByteBuffer buffer, int at) {
    return buffer.getLong(at);
  }

  public static long lastOffset(ByteBuffer buffer, int at) {
    return buffer.getLong(at) + buffer.getInt(at + LAST_OFFSET_DELTA);
  }

  public static int lastSequence(ByteBuffer buffer, int at) {
    int first = buffer.getInt(at + BASE_SEQUENCE);
    return first < 0
        ? -1
        : DefaultRecordBatch.incrementSequence(first, buffer.getInt(at + LAST_OFFSET_DELTA));
  }

  public static int attributes(ByteBuffer buffer, int at) {
    return buffer.getShort(at + ATTRIBUTES);
  }

  public static int computeChecksum(ByteBuffer buffer, int at) {
    CRC32C crc = new CRC32C();
    crc.update(buffer.slice(at + ATTRIBUTES, size(buffer, at) - ATTRIBUTES));
    return (int) crc.getValue();
  }

  /** Creates a batch without records that covers one offset. Such a batch fills a gap in a log. */
  public static ByteBuffer emptyBatch(long offset, int leaderEpoch, long timestampMs) {
    ByteBuffer batch = ByteBuffer.allocate(HEADER_BYTES);
    DefaultRecordBatch.writeEmptyHeader(
        batch,
        RecordBatch.MAGIC_VALUE_V2,
        RecordBatch.NO_PRODUCER_ID,
        RecordBatch.NO_PRODUCER_EPOCH,
        RecordBatch.NO_SEQUENCE,
        offset,
        offset,
        leaderEpoch,
        TimestampType.CREATE_TIME,
        timestampMs,
        false,
        false);
    return batch.flip();
  }

  /**
   * Returns whether a batch has neither records nor a producer, like the batches that {@link
   * #emptyBatch} creates to fill gaps.
   */
  public static boolean isPlaceholder(ByteBuffer buffer, int at) {
    return buffer.getInt(at + COUNT) == 0 && buffer.getLong(at + PRODUCER_ID) < 0;
  }

  public static boolean isChecksumValid(ByteBuffer buffer, int at) {
    return buffer.getInt(at + CRC) == computeChecksum(buffer, at);
  }
}
