package io.barnabas.log.batch;

import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Iterates over the batches in a byte range of a segment file by reading their headers. Not
 * thread-safe.
 */
public final class BatchCursor {
  private static final int CHUNK_BYTES = 8 * 1024;

  /** The read size when only a batch's header is needed. */
  private static final int SMALL_BYTES = 512;

  /** The read size when the checksum of a large batch is computed. */
  private static final int PART_BYTES = 64 * 1024;

  private final DiskFile file;
  private final int end;
  private final int chunkBytes;
  private ByteBuffer chunk;
  private int chunkStart;
  private int next;
  private int bufferIndex;

  public BatchCursor(DiskFile file, int start, int end) {
    this(file, start, end, CHUNK_BYTES);
  }

  /**
   * Creates a cursor before the batch at position {@code start}, which reads the file in chunks of
   * {@code chunkBytes}.
   */
  public BatchCursor(DiskFile file, int start, int end, int chunkBytes) {
    this.chunkBytes = Math.max(chunkBytes, BatchFormat.HEADER_BYTES);
    chunk = ByteBuffer.allocate(0);
    this.file = file;
    this.end = end;
    next = start;
    chunkStart = start;
  }

  /**
   * Moves to the next batch. Returns false if no complete batch remains in the range, or if its
   * length is invalid.
   */
  public boolean advance() throws IOException {
    if (end - next < BatchFormat.HEADER_BYTES) {
      return false;
    }
    int into = next - chunkStart;
    if (into < 0 || into + BatchFormat.HEADER_BYTES > chunk.limit()) {
      // The batches here are larger than a chunk, and most callers need only their headers.
      boolean small = into > chunkBytes;
      readChunk(next, small ? SMALL_BYTES : chunkBytes);
      if (chunk.limit() < BatchFormat.HEADER_BYTES) {
        return false;
      }
      into = 0;
    }
    int size = BatchFormat.size(chunk, into);
    if (size < BatchFormat.HEADER_BYTES || size > end - next) {
      return false;
    }
    bufferIndex = into;
    next += size;
    return true;
  }

  /** Returns whether no bytes of the range follow the current batch. */
  public boolean isAtEnd() {
    return next == end;
  }

  private void readChunk(int from, int bytes) throws IOException {
    int count = Math.min(bytes, end - from);
    if (chunk.capacity() < count) {
      chunk = ByteBuffer.allocate(count);
    }
    chunk.clear().limit(count);
    file.read(chunk, from);
    chunk.flip();
    chunkStart = from;
  }

  /**
   * Returns whether the current header has format v2, a valid offset range, and a base offset of at
   * least {@code notBelow}.
   */
  public boolean isHeaderPlausible(long notBelow) {
    return chunk.get(bufferIndex + BatchFormat.MAGIC) == 2
        && baseOffset() >= notBelow
        && lastOffset() >= baseOffset();
  }

  /**
   * Reads the whole current batch, and returns the buffer in which it begins at {@link
   * #bufferIndex}. Returns null if the file ends before the batch does.
   */
  @org.jspecify.annotations.Nullable
  public ByteBuffer readWholeBatch() throws IOException {
    int size = size();
    if (bufferIndex + size > chunk.limit()) {
      readChunk(position(), Math.max(size, chunkBytes));
      bufferIndex = 0;
      if (chunk.limit() < size) {
        return null;
      }
    }
    return chunk;
  }

  /**
   * Returns whether the current batch matches its checksum, and false if the file ends before the
   * batch does. It reads in small chunks, because a corrupt header can state any size.
   */
  public boolean isChecksumValid() throws IOException {
    int size = size();
    if (bufferIndex + size <= chunk.limit()) {
      return BatchFormat.isChecksumValid(chunk, bufferIndex);
    }
    CRC32C crc = new CRC32C();
    ByteBuffer part = ByteBuffer.allocate(Math.min(size, PART_BYTES));
    int from = position() + BatchFormat.ATTRIBUTES;
    int stop = position() + size;
    while (from < stop) {
      part.clear().limit(Math.min(part.capacity(), stop - from));
      file.read(part, from);
      part.flip();
      if (!part.hasRemaining()) {
        return false;
      }
      from += part.remaining();
      crc.update(part);
    }
    return chunk.getInt(bufferIndex + BatchFormat.CRC) == (int) crc.getValue();
  }

  public ByteBuffer headerBuffer() {
    return chunk;
  }

  /** Returns the index at which the current batch begins in the cursor's buffer. */
  public int bufferIndex() {
    return bufferIndex;
  }

  public int size() {
    return BatchFormat.size(chunk, bufferIndex);
  }

  public int position() {
    return chunkStart + bufferIndex;
  }

  public long baseOffset() {
    return BatchFormat.baseOffset(chunk, bufferIndex);
  }

  public long lastOffset() {
    return BatchFormat.lastOffset(chunk, bufferIndex);
  }

  public long maxTimestamp() {
    return chunk.getLong(bufferIndex + BatchFormat.MAX_TIMESTAMP);
  }

  public int leaderEpoch() {
    return chunk.getInt(bufferIndex + BatchFormat.LEADER_EPOCH);
  }
}
