package io.barnabas.log.inspect;

import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries of an index file in order. In a preallocated file, the entries end before the
 * first entry that is all zeros. Not thread-safe.
 *
 * @param <E> the type of the index's entries
 */
public final class IndexReader<E extends IndexEntry> implements Closeable {
  private static final int CHUNK_ENTRIES = 4 * 1024;
  private static final int OFFSET_BYTES = 8;
  private static final int TIME_BYTES = 12;
  private static final int ABORTED_BYTES = 34;
  private static final int ABORTED_VERSION = 0;

  /** Decodes an index entry from its bytes, or returns null if they are not a valid entry. */
  private interface Decoder<E> {
    @Nullable E decode(ByteBuffer in, long at, long base);
  }

  private final Path path;
  private final DiskFile file;
  private long end;
  private final long base;
  private final int entryBytes;
  private final Decoder<E> decoder;
  private final ByteBuffer chunk;
  private long next;

  private IndexReader(Disk disk, Path path, int entryBytes, Decoder<E> decoder) throws IOException {
    this.path = path;
    this.entryBytes = entryBytes;
    this.decoder = decoder;
    base = FileKind.baseOffset(path).orElse(0);
    chunk = ByteBuffer.allocate(CHUNK_ENTRIES * entryBytes).limit(0);
    file = disk.openForRead(path);
    end = file.size();
  }

  public static IndexReader<IndexEntry.OfOffset> offsets(Disk disk, Path path) throws IOException {
    return new IndexReader<>(
        disk,
        path,
        OFFSET_BYTES,
        (in, at, base) -> new IndexEntry.OfOffset(at, base + in.getInt(), in.getInt()));
  }

  public static IndexReader<IndexEntry.OfTime> times(Disk disk, Path path) throws IOException {
    return new IndexReader<>(
        disk,
        path,
        TIME_BYTES,
        (in, at, base) -> new IndexEntry.OfTime(at, in.getLong(), base + in.getInt()));
  }

  public static IndexReader<IndexEntry.OfAborted> aborted(Disk disk, Path path) throws IOException {
    IndexReader<IndexEntry.OfAborted> reader =
        new IndexReader<>(disk, path, ABORTED_BYTES, (in, at, base) -> aborted(in, at));
    try {
      reader.verifyTrailingChecksum();
      return reader;
    } catch (IOException e) {
      reader.close();
      throw e;
    }
  }

  /**
   * Verifies the checksum that earlier releases wrote after a transaction index's entries, if the
   * file has one.
   */
  private void verifyTrailingChecksum() throws IOException {
    long bytes = end / ABORTED_BYTES * ABORTED_BYTES;
    if (end - bytes != Integer.BYTES) {
      return;
    }
    ByteBuffer stored = ByteBuffer.allocate(Integer.BYTES);
    file.read(stored, bytes);
    if (stored.hasRemaining()
        || !firstEntriesMatchChecksum(bytes / ABORTED_BYTES, stored.getInt(0))) {
      throw corruptionException("does not match its checksum");
    }
    end = bytes;
  }

  /**
   * Returns whether the index file has at least this many entries, and those entries have the given
   * CRC-32C.
   */
  boolean firstEntriesMatchChecksum(long entries, int checksum) throws IOException {
    long bytes = entries * entryBytes;
    CRC32C crc = new CRC32C();
    ByteBuffer part = ByteBuffer.allocate(chunk.capacity());
    for (long at = 0; at < bytes; at += part.limit()) {
      part.clear().limit((int) Math.min(part.capacity(), bytes - at));
      file.read(part, at);
      if (part.hasRemaining()) {
        return false;
      }
      crc.update(part.flip());
    }
    return (int) crc.getValue() == checksum;
  }

  private static IndexEntry.@Nullable OfAborted aborted(ByteBuffer in, long at) {
    return in.getShort() == ABORTED_VERSION
        ? new IndexEntry.OfAborted(at, in.getLong(), in.getLong(), in.getLong(), in.getLong())
        : null;
  }

  /**
   * Returns the next index entry, or empty at the end of the index.
   *
   * @throws CorruptFileException if the next bytes are not a valid entry. Later entries cannot be
   *     read
   */
  public Optional<E> next() throws IOException {
    if (next >= end) {
      return Optional.empty();
    }
    if (end - next < entryBytes) {
      throw corruptionException("is the beginning of an entry");
    }
    if (!chunk.hasRemaining()) {
      chunk.clear().limit((int) Math.min(chunk.capacity(), (end - next) / entryBytes * entryBytes));
      file.read(chunk, next);
      chunk.flip();
      if (chunk.limit() < entryBytes) {
        throw corruptionException("cannot be read");
      }
    }
    ByteBuffer entry = chunk.slice(chunk.position(), entryBytes);
    if (entryBytes != ABORTED_BYTES && isZero(entry)) {
      next = end;
      return Optional.empty();
    }
    E decoded = decoder.decode(entry, next, base);
    if (decoded == null) {
      throw corruptionException("is an entry of an unknown version");
    }
    chunk.position(chunk.position() + entryBytes);
    next += entryBytes;
    return Optional.of(decoded);
  }

  private static boolean isZero(ByteBuffer entry) {
    for (int i = 0; i < entry.limit(); i++) {
      if (entry.get(i) != 0) {
        return false;
      }
    }
    return true;
  }

  private CorruptFileException corruptionException(String what) {
    return new CorruptFileException(new Corruption(path, next, end - next, -1, -1, what));
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
