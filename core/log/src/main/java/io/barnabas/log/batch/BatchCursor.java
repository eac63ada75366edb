package io.barnabas.log.batch;

import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Walks the batches of a stretch of a segment's file by their headers, for one thread. */
public final class BatchCursor {
  private static final int CHUNK_BYTES = 8 * 1024;

  /** Enough for a header. */
  private static final int SMALL_BYTES = 512;

  /** A large batch is read in parts of this size for its checksum. */
  private static final int PART_BYTES = 64 * 1024;

  private final DiskFile file;
  private final int end;
  private final int chunkBytes;
  private ByteBuffer chunk;
  private int chunkStart;
  private int next;
  private int at;

  public BatchCursor(DiskFile file, int start, int end) {
    this(file, start, end, CHUNK_BYTES);
  }

  /** Reads the file in chunks of the given size. */
  public BatchCursor(DiskFile file, int start, int end, int chunkBytes) {
    this.chunkBytes = Math.max(chunkBytes, BatchFormat.HEADER_BYTES);
    chunk = ByteBuffer.allocate(0);
    this.file = file;
    this.end = end;
    next = start;
    chunkStart = start;
  }

  /** Goes to the next batch; false when no whole header is left. */
  public boolean advance() throws IOException {
    if (end - next < BatchFormat.HEADER_BYTES) {
      return false;
    }
    int into = next - chunkStart;
    if (into < 0 || into + BatchFormat.HEADER_BYTES > chunk.limit()) {
      // Batches are larger than a chunk here, and most callers need only their headers.
      boolean small = into > chunkBytes;
      fill(next, small ? SMALL_BYTES : chunkBytes);
      if (chunk.limit() < BatchFormat.HEADER_BYTES) {
        return false;
      }
      into = 0;
    }
    int size = BatchFormat.size(chunk, into);
    if (size < BatchFormat.HEADER_BYTES || size > end - next) {
      return false;
    }
    at = into;
    next += size;
    return true;
  }

  private void fill(int from, int bytes) throws IOException {
    int count = Math.min(bytes, end - from);
    if (chunk.capacity() < count) {
      chunk = ByteBuffer.allocate(count);
    }
    chunk.clear().limit(count);
    file.read(chunk, from);
    chunk.flip();
    chunkStart = from;
  }

  /** Whether the header can be that of a batch whose first offset is at least this one. */
  public boolean isPlausible(long notBelow) {
    return chunk.get(at + BatchFormat.MAGIC) == 2
        && baseOffset() >= notBelow
        && lastOffset() >= baseOffset();
  }

  /** Reads the whole batch into the buffer, at {@link #at}; null if the file ends first. */
  @org.jspecify.annotations.Nullable
  public ByteBuffer whole() throws IOException {
    int size = size();
    if (at + size > chunk.limit()) {
      fill(position(), Math.max(size, chunkBytes));
      at = 0;
      if (chunk.limit() < size) {
        return null;
      }
    }
    return chunk;
  }

  /**
   * Whether the batch matches its checksum; false if the file ends first. Reads small parts,
   * because a corrupt header can claim any size.
   */
  public boolean crcHolds() throws IOException {
    int size = size();
    if (at + size <= chunk.limit()) {
      return BatchFormat.crcHolds(chunk, at);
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
    return chunk.getInt(at + BatchFormat.CRC) == (int) crc.getValue();
  }

  public ByteBuffer header() {
    return chunk;
  }

  /** Where in the buffer the batch begins. */
  public int at() {
    return at;
  }

  public int size() {
    return BatchFormat.size(chunk, at);
  }

  public int position() {
    return chunkStart + at;
  }

  public long baseOffset() {
    return BatchFormat.baseOffset(chunk, at);
  }

  public long lastOffset() {
    return BatchFormat.lastOffset(chunk, at);
  }

  public long maxTimestamp() {
    return chunk.getLong(at + BatchFormat.MAX_TIMESTAMP);
  }

  public int leaderEpoch() {
    return chunk.getInt(at + BatchFormat.LEADER_EPOCH);
  }
}
