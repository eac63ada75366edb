package io.barnabas.world;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;

/**
 * An open file. Any number of threads may read and fsync. Only one thread at a time may append or
 * truncate; readers see the older bytes meanwhile.
 */
public interface DiskFile extends Closeable {
  /**
   * A write found no free disk space, or the user's quota is used up. The disk itself is well, and
   * a part of the bytes may have been written.
   */
  final class DiskFullException extends IOException {
    /** The system's English messages for ENOSPC and EDQUOT. */
    public static final Set<String> MESSAGES =
        Set.of("No space left on device", "Disk quota exceeded");

    /** Takes the system's message. */
    public DiskFullException(String reason) {
      super(reason);
    }

    /**
     * Whether a full disk has caused a failure. That may be the failure of a library that writes
     * its own files, and passes on only the system's message.
     */
    public static boolean isCauseOf(Throwable failure) {
      for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
        if (cause instanceof DiskFullException
            || MESSAGES.stream().anyMatch(String.valueOf(cause.getMessage())::contains)) {
          return true;
        }
      }
      return false;
    }
  }

  /** The length in bytes, including all appended bytes. */
  long size() throws IOException;

  /**
   * Reads from a position, up to the space in {@code target}.
   *
   * @return the number of bytes read, which is smaller than the space only at the end of the file;
   *     -1 at or past the end
   */
  int read(ByteBuffer target, long position) throws IOException;

  /**
   * Whether a part of the file can be read without waiting for the disk, as far as the system
   * tells. Positions past the end do not count.
   */
  boolean isInMemory(long position, long count) throws IOException;

  /** Appends all remaining bytes of the buffers, in order. */
  void append(ByteBuffer... sources) throws IOException;

  /**
   * Writes bytes over those at a position, and on past the end. Counts as an append.
   *
   * @param position not past the end
   */
  void overwrite(ByteBuffer source, long position) throws IOException;

  /** Truncates the file to this length, if it is longer. */
  void truncate(long size) throws IOException;

  /**
   * Makes all earlier appends and truncations survive a crash. Slow; only for platform threads.
   * After a failure it is unknown which bytes are on the disk, and a repeated fsync proves nothing.
   * Only bytes that are written again can be fsynced.
   */
  void fsync() throws IOException;

  /**
   * Writes the file's bytes from a position on again in place, so that the next fsync brings them
   * to the disk, even after a failed fsync. Counts as an append.
   */
  void rewrite(long from) throws IOException;

  /** Closes the file. Safe to repeat. Unflushed bytes may be lost in a crash. */
  @Override
  void close() throws IOException;
}
