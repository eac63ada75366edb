package io.barnabas.log.recovery;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A classification of the bytes after a segment's last valid batch, ordered from the most harmless
 * to the most serious.
 */
public enum UnreadableBytes {
  /**
   * There are no bytes, only zeros, or the beginning of a batch. Only an interrupted write leaves
   * that.
   */
  TORN,

  /** The bytes match no other pattern. Either a power failure or corruption can leave them. */
  UNKNOWN,

  /** The bytes are a batch that was written to its end, but does not match its checksum. */
  CHANGED_BATCH,

  /** The bytes include a batch that matches its checksum. */
  VALID_BATCHES,

  /** The bytes begin with records in the formats v0 or v1, which only Kafka reads. */
  OLD_FORMAT;

  private static final int CHUNK_BYTES = 64 << 10;

  /**
   * A batch that ends with this many zeros may be incompletely written, because a page that has not
   * reached the disk reads as zeros. Few real batches end that way.
   */
  private static final int END_BYTES = 8;

  /**
   * Classifies the bytes of a segment from a position to its end.
   *
   * @param endOffset the offset after the last valid batch
   */
  public static UnreadableBytes classify(Segment segment, int position, long endOffset)
      throws IOException {
    if (areZeros(segment, position, segment.size())) {
      return TORN;
    }
    if (OldFormat.isAt(segment.file, position)) {
      return OLD_FORMAT;
    }
    BatchCursor batch = segment.cursor(position, segment.size());
    boolean isWhole = batch.advance();
    if ((isWhole && batch.isChecksumValid())
        || ValidBatchSearch.findAfter(SegmentBytes.of(segment), position, endOffset + 1)
            .isPresent()) {
      return VALID_BATCHES;
    }
    if (isWhole) {
      int end = position + batch.size();
      return areZeros(segment, end - END_BYTES, end) ? UNKNOWN : CHANGED_BATCH;
    }
    return isPartialBatch(segment, position) ? TORN : UNKNOWN;
  }

  private static boolean isPartialBatch(Segment segment, int position) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(BatchFormat.HEADER_BYTES);
    segment.file.read(header, position);
    return header.hasRemaining()
        || (header.get(BatchFormat.MAGIC) == 2
            && BatchFormat.size(header, 0) > segment.size() - position);
  }

  private static boolean areZeros(Segment segment, int from, int to) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(Math.min(CHUNK_BYTES, to - from));
    for (long at = from; at < to; at += CHUNK_BYTES) {
      segment.file.read(chunk.clear().limit((int) Math.min(CHUNK_BYTES, to - at)), at);
      for (chunk.flip(); chunk.hasRemaining(); ) {
        if (chunk.get() != 0) {
          return false;
        }
      }
    }
    return true;
  }

  public UnreadableBytes worseOf(UnreadableBytes other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
