package io.barnabas.log.inspect;

import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;

/**
 * The header of a record batch of format v2, as read from a segment file.
 *
 * @param position the batch's byte position in its file
 * @param sizeBytes the batch's size, including the header
 * @param crc the stored checksum, as an unsigned number
 * @param baseTimestampMs the first record's timestamp, or the {@link #deleteHorizonMs} if that is
 *     set
 * @param producerId the producer's ID, or -1 if there is none
 * @param baseSequence the first record's sequence number, or -1 if there is none
 * @param count the number of records that the header states
 */
public record BatchHeader(
    long position,
    int sizeBytes,
    long baseOffset,
    long lastOffset,
    int leaderEpoch,
    int magic,
    long crc,
    int attributes,
    long baseTimestampMs,
    long maxTimestampMs,
    long producerId,
    int producerEpoch,
    int baseSequence,
    int count)
    implements SegmentRegion {

  static final int BYTES = 61;

  /** The number of bytes at the beginning of a batch that its checksum does not cover. */
  static final int BEFORE_CHECKED = 21;

  private static final int BEFORE_COUNTED = 12;
  private static final int MAGIC = 2;
  private static final int COMPRESSION = 0x07;
  private static final int LOG_APPEND_TIME = 0x08;
  private static final int TRANSACTIONAL = 0x10;
  private static final int CONTROL = 0x20;
  private static final int HAS_DELETE_HORIZON = 0x40;

  /** Parses a batch header at the buffer's position, without validating it. */
  static BatchHeader read(ByteBuffer in, long position) {
    long baseOffset = in.getLong();
    int counted = in.getInt();
    int leaderEpoch = in.getInt();
    int magic = in.get();
    long crc = Integer.toUnsignedLong(in.getInt());
    int attributes = in.getShort();
    int lastOffsetDelta = in.getInt();
    return new BatchHeader(
        position,
        counted > Integer.MAX_VALUE - BEFORE_COUNTED ? -1 : counted + BEFORE_COUNTED,
        baseOffset,
        baseOffset + lastOffsetDelta,
        leaderEpoch,
        magic,
        crc,
        attributes,
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getShort(),
        in.getInt(),
        in.getInt());
  }

  /**
   * Returns whether this header is plausible for a segment with the given base offset and number of
   * remaining bytes.
   */
  boolean isPlausible(long segmentBase, long bytesLeft) {
    return magic == MAGIC
        && sizeBytes >= BYTES
        && sizeBytes <= bytesLeft
        && baseOffset >= segmentBase
        && lastOffset >= baseOffset
        && lastOffset - segmentBase <= Integer.MAX_VALUE
        && count >= 0
        && (attributes & COMPRESSION) < CompressionType.values().length;
  }

  /**
   * Returns the sequence number of the batch's last record, or -1 if the batch has no sequence
   * numbers.
   */
  public int lastSequence() {
    return baseSequence < 0
        ? -1
        : DefaultRecordBatch.incrementSequence(baseSequence, (int) (lastOffset - baseOffset));
  }

  public CompressionType compression() {
    return CompressionType.forId(attributes & COMPRESSION);
  }

  /** Returns whether the broker set the batch's timestamps, and not the producer. */
  public boolean isLogAppendTime() {
    return (attributes & LOG_APPEND_TIME) != 0;
  }

  public boolean isTransactional() {
    return (attributes & TRANSACTIONAL) != 0;
  }

  /**
   * Returns whether this is a control batch, which holds a transaction marker instead of a client's
   * records.
   */
  public boolean isControl() {
    return (attributes & CONTROL) != 0;
  }

  /**
   * Returns the time from which on compaction may remove the batch's tombstones or marker. Empty if
   * compaction has not set that time.
   */
  public OptionalLong deleteHorizonMs() {
    return (attributes & HAS_DELETE_HORIZON) == 0
        ? OptionalLong.empty()
        : OptionalLong.of(baseTimestampMs);
  }
}
