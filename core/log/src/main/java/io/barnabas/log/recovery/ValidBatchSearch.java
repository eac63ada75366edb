package io.barnabas.log.recovery;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.batch.BatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalInt;

/** Searches unreadable bytes for batches that match their checksums. */
final class ValidBatchSearch {
  private static final int CHUNK_BYTES = 256 * 1024;

  /**
   * The search stops after it has checksummed this many bytes without a match. A record's value can
   * look like any number of large batches.
   */
  private static final long MAX_CHECKED_BYTES = 256L << 20;

  private final SegmentBytes segment;
  private final long leastOffset;
  private long checkedBytes;

  private ValidBatchSearch(SegmentBytes segment, long leastOffset) {
    this.leastOffset = leastOffset;
    this.segment = segment;
  }

  /**
   * Returns the position of the first valid batch after a bad batch, or empty if there is none. A
   * batch to which the bad batch's length leads is accepted with any offsets. A batch elsewhere
   * could be inside a record's value, so its offsets are checked.
   *
   * @param leastOffset the lowest base offset that a batch found elsewhere may have
   */
  static OptionalInt findAfter(SegmentBytes segment, int bad, long leastOffset) throws IOException {
    ValidBatchSearch search = new ValidBatchSearch(segment, leastOffset);
    BatchCursor batch = segment.cursor(bad);
    return batch.advance() && search.isValid(bad + batch.size())
        ? OptionalInt.of(bad + batch.size())
        : search.find(bad + 1);
  }

  private OptionalInt find(int from) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(Math.clamp(segment.size() - from, 0, CHUNK_BYTES));
    int start = from;
    while (segment.size() - start >= BatchFormat.HEADER_BYTES) {
      chunk.clear().limit(Math.min(CHUNK_BYTES, segment.size() - start));
      segment.file().read(chunk, start);
      chunk.flip();
      int places = chunk.limit() - BatchFormat.HEADER_BYTES + 1;
      for (int at = 0; at < places; at++) {
        if (mayBeBatchStart(chunk, at, segment.size() - start - at) && isValid(start + at)) {
          return OptionalInt.of(start + at);
        }
      }
      if (places <= 0 || checkedBytes >= MAX_CHECKED_BYTES) {
        return OptionalInt.empty();
      }
      start += places;
    }
    return OptionalInt.empty();
  }

  private boolean mayBeBatchStart(ByteBuffer bytes, int at, int left) {
    if (bytes.get(at + BatchFormat.MAGIC) != 2) {
      return false;
    }
    long base = BatchFormat.baseOffset(bytes, at);
    int size = BatchFormat.size(bytes, at);
    return base >= leastOffset
        && BatchFormat.lastOffset(bytes, at) >= base
        && base - segment.baseOffset() <= Integer.MAX_VALUE
        && size >= BatchFormat.HEADER_BYTES
        && size <= left;
  }

  private boolean isValid(int position) throws IOException {
    BatchCursor cursor = segment.cursor(position);
    if (!cursor.advance() || cursor.size() > MAX_CHECKED_BYTES - checkedBytes) {
      return false;
    }
    checkedBytes += cursor.size();
    return cursor.isChecksumValid();
  }
}
