package io.barnabas.log.recovery;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;

/** What the bytes behind the last good batch of a segment look like, the most harmless first. */
public enum UnreadableBytes {
  /** Nothing, zeros, or the beginning of a batch: only an interrupted write leaves that. */
  TORN,

  /** Anything else. A power loss can leave it, and so can corruption. */
  UNKNOWN,

  /** A batch of its full length, written to its end, that does not match its checksum. */
  CHANGED_BATCH,

  /** Among them is a batch that matches its checksum. */
  VALID_BATCHES,

  /** They begin with records in the format v0 or v1, which only Kafka reads. */
  OLD_FORMAT;

  private static final int CHUNK_BYTES = 64 << 10;

  /** A page that has not reached the disk reads as zeros. Few batches end with so many. */
  private static final int END_BYTES = 8;

  /**
   * Reads a segment from a position to its end.
   *
   * @param endOffset behind the last good batch
   */
  public static UnreadableBytes of(Segment segment, int position, long endOffset)
      throws IOException {
    if (areZeros(segment, position, segment.size())) {
      return TORN;
    }
    if (OldFormat.isAt(segment.file, position)) {
      return OLD_FORMAT;
    }
    BatchCursor batch = segment.cursor(position, segment.size());
    boolean isWhole = batch.advance();
    if ((isWhole && batch.crcHolds())
        || ValidBatchSearch.behind(SegmentBytes.of(segment), position, endOffset + 1).isPresent()) {
      return VALID_BATCHES;
    }
    if (isWhole) {
      int end = position + batch.size();
      return areZeros(segment, end - END_BYTES, end) ? UNKNOWN : CHANGED_BATCH;
    }
    return isBeginning(segment, position) ? TORN : UNKNOWN;
  }

  private static boolean isBeginning(Segment segment, int position) throws IOException {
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

  public UnreadableBytes orWorse(UnreadableBytes other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
