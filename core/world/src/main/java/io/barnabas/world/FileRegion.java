package io.barnabas.world;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A range of bytes in an open file.
 *
 * @param file stays open as long as the object that provided the region
 * @param position the position of the first byte
 * @param length the length in bytes
 * @param cache may have a copy of the bytes, which saves reading the file
 */
public record FileRegion(DiskFile file, long position, int length, Optional<Cache> cache) {
  /** A copy of a region's bytes in memory, which may lose them at any time. */
  public interface Cache {
    /**
     * Copies the bytes from a file position on, until the target is full or a byte is missing. The
     * target must not have space for more than the rest of the region.
     */
    void copyTo(ByteBuffer target, long position);
  }

  public FileRegion(DiskFile file, long position, int length) {
    this(file, position, length, Optional.empty());
  }

  /**
   * Copies bytes of the region, from the cache if possible, until the target is full or the region
   * ends.
   *
   * @param skippedBytes how many of the region's first bytes to leave out
   * @return the number of bytes copied
   * @throws EOFException if the file ends before the region does
   */
  public int copyTo(ByteBuffer target, int skippedBytes) throws IOException {
    int count = Math.min(target.remaining(), length - skippedBytes);
    ByteBuffer part = target.slice(target.position(), count);
    if (cache.isPresent()) {
      cache.get().copyTo(part, position + skippedBytes);
    }
    while (part.hasRemaining()) {
      long from = position + skippedBytes + part.position();
      if (file.read(part, from) < 0) {
        throw new EOFException("the file ends before position " + from);
      }
    }
    target.position(target.position() + count);
    return count;
  }
}
