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
   * A write failed because the disk is full or the user's disk quota is used up. The disk itself is
   * healthy, and some of the bytes may have been written.
   */
  final class DiskFullException extends IOException {
    /** The operating system's English messages for the errors ENOSPC and EDQUOT. */
    public static final Set<String> MESSAGES =
        Set.of("No space left on device", "Disk quota exceeded");

    /** Creates the exception with the operating system's error message. */
    public DiskFullException(String reason) {
      super(reason);
    }

    /**
     * Returns whether a full disk caused the failure. It also compares the messages in the chain of
     * causes, because libraries that write their own files pass on only the operating system's
     * message.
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

  /** Returns the file's length in bytes, including appended bytes that are not fsynced yet. */
  long size() throws IOException;

  /**
   * Reads from a position, up to the space in {@code target}.
   *
   * @return the number of bytes read, which is smaller than the space only at the end of the file;
   *     -1 at or past the end
   */
  int read(ByteBuffer target, long position) throws IOException;

  /**
   * Returns whether a range of the file is in the page cache, so that a read would not wait for the
   * disk. The result is the operating system's best estimate. Positions past the end of the file
   * are ignored.
   */
  boolean isInMemory(long position, long count) throws IOException;

  /** Appends all remaining bytes of the buffers, in order. */
  void append(ByteBuffer... sources) throws IOException;

  /**
   * Overwrites the file from a position on, and extends it if the bytes reach past its end. Like an
   * append, this is for one thread at a time, and is durable only after an fsync.
   *
   * @param position must not be past the end of the file
   */
  void overwrite(ByteBuffer source, long position) throws IOException;

  /** Truncates the file to this length, if it is longer. */
  void truncate(long size) throws IOException;

  /**
   * Makes all earlier appends and truncations survive a crash. It is slow, so only platform threads
   * may call it. After a failure it is unknown which bytes are on the disk, and a repeated fsync
   * proves nothing: the bytes must first be written again with {@link #rewrite}.
   */
  void fsync() throws IOException;

  /**
   * Reads the file from a position to its end and writes the same bytes back in place, so that the
   * next fsync makes them durable even after a failed fsync. Like an append, this is for one thread
   * at a time.
   */
  void rewrite(long from) throws IOException;

  /** Closes the file. Safe to repeat. Unflushed bytes may be lost in a crash. */
  @Override
  void close() throws IOException;
}
