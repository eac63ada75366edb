package io.barnabas.log.segment;

import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** Encodes and reads the entries of a transaction index file. Not thread-safe. */
final class TransactionIndexReader implements Closeable {
  static final int ENTRY_BYTES = 34;

  private static final short VERSION = 0;
  private static final int CHUNK_ENTRIES = 256;

  private final Path path;
  private final DiskFile file;
  private final int count;
  private ByteBuffer chunk = ByteBuffer.allocate(0);
  private int next;
  private long lastMarker = -1;

  /** Opens a transaction index file, of which only the first {@code count} entries are read. */
  TransactionIndexReader(Disk disk, Path path, int count) throws IOException {
    this.path = path;
    this.count = count;
    file = disk.openForRead(path);
  }

  static ByteBuffer encode(List<AbortedTransaction> entries) {
    ByteBuffer bytes = ByteBuffer.allocate(entries.size() * ENTRY_BYTES);
    for (AbortedTransaction one : entries) {
      bytes.putShort(VERSION).putLong(one.producerId());
      bytes.putLong(one.firstOffset()).putLong(one.lastOffset()).putLong(one.lastStableOffset());
    }
    return bytes.flip();
  }

  /**
   * Moves to the first entry whose marker is at or above an offset. Must be called before any other
   * read.
   */
  void seek(long offset) throws IOException {
    int high = count;
    while (next < high) {
      int middle = (next + high) >>> 1;
      if (decode(read(middle, 1)).lastOffset() < offset) {
        next = middle + 1;
      } else {
        high = middle;
      }
    }
  }

  boolean hasNext() {
    return next < count;
  }

  /**
   * Reads the next entry of the transaction index.
   *
   * @throws MalformedFileException if the file has no further entry, or an invalid one
   */
  AbortedTransaction next() throws IOException {
    if (!chunk.hasRemaining()) {
      chunk = read(next, Math.clamp(count - next, 1, CHUNK_ENTRIES));
    }
    AbortedTransaction entry = decode(chunk);
    if (entry.lastOffset() <= lastMarker) {
      throw new MalformedFileException(path + " has entries that are not in order");
    }
    lastMarker = entry.lastOffset();
    next++;
    return entry;
  }

  /** Returns the encoded bytes of the entry that was read last. */
  ByteBuffer bytes() {
    return chunk.slice(chunk.position() - ENTRY_BYTES, ENTRY_BYTES);
  }

  private ByteBuffer read(int first, int entries) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(entries * ENTRY_BYTES);
    file.read(bytes, (long) first * ENTRY_BYTES);
    if (bytes.hasRemaining()) {
      throw new MalformedFileException(path + " ends too early");
    }
    return bytes.flip();
  }

  private AbortedTransaction decode(ByteBuffer bytes) throws MalformedFileException {
    short version = bytes.getShort();
    AbortedTransaction entry =
        new AbortedTransaction(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong());
    if (version != VERSION || entry.firstOffset() >= entry.lastOffset()) {
      throw new MalformedFileException(path + " has an impossible entry");
    }
    return entry;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
