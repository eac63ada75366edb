package io.barnabas.world;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * An open file of a fixed length whose writes are durable when they return. A write costs only one
 * disk access, because neither the file's length nor the location of its blocks changes. Only one
 * thread at a time may write.
 */
public interface WriteThroughFile extends Closeable {
  /**
   * The alignment for direct I/O. File positions, write lengths and buffer addresses must be
   * multiples of it.
   */
  int BLOCK_BYTES = 4096;

  /**
   * Allocates a direct buffer of this size whose address is aligned to a block, as writes require.
   */
  static ByteBuffer newBuffer(int bytes) {
    return ByteBuffer.allocateDirect(Math.addExact(bytes, BLOCK_BYTES))
        .alignedSlice(BLOCK_BYTES)
        .slice(0, bytes);
  }

  /**
   * Writes all remaining bytes durably at a position. A crash during the call may leave any subset
   * of their sectors written. It is slow, so only platform threads may call it.
   *
   * @param source a buffer from {@link #newBuffer}, whose position and limit are multiples of the
   *     block size
   */
  void write(ByteBuffer source, long position) throws IOException;

  /** Closes the file. Safe to repeat. */
  @Override
  void close() throws IOException;
}
