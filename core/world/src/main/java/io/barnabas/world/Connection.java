package io.barnabas.world;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * A network connection with a stream of bytes in each direction. One thread may read while another
 * writes, but two threads must not use the same direction at once. Any thread may close the
 * connection.
 */
public interface Connection extends Closeable {
  InetSocketAddress localAddress();

  InetSocketAddress remoteAddress();

  /**
   * Waits for at least one byte, then reads the available bytes, up to the space in {@code target}.
   * A direct buffer saves a copy.
   *
   * @return the number of bytes read; -1 if the other side has closed its direction
   */
  int read(ByteBuffer target) throws IOException;

  /** Writes all remaining bytes of the buffers, in order. Blocks while the peer does not read. */
  void write(ByteBuffer... sources) throws IOException;

  /**
   * Writes a part of a file, without copying it through this process if possible. Waits while the
   * other side does not read.
   *
   * @throws java.io.EOFException if the file ends before {@code position + count}
   */
  void write(DiskFile file, long position, long count) throws IOException;

  /**
   * Returns whether {@link #write(DiskFile, long, long)} can send a file without a copy. If not, a
   * caller saves system calls by gathering files and other bytes in one buffer.
   */
  default boolean supportsZeroCopy() {
    return true;
  }

  /**
   * Closes both directions. Safe to repeat. A thread that reads or writes gets a {@code
   * ClosedChannelException}; a reading thread may get -1 instead.
   */
  @Override
  void close();

  /**
   * Reads until the buffer is full, and flips it.
   *
   * @throws EOFException if the peer closes the connection before that
   */
  static ByteBuffer fill(Connection open, ByteBuffer target) throws IOException {
    while (target.hasRemaining()) {
      if (open.read(target) < 0) {
        throw new EOFException("the peer has closed the connection");
      }
    }
    return target.flip();
  }
}
