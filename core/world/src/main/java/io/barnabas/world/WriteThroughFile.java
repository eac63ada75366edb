package io.barnabas.world;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * An open file of a fixed length. The bytes are on the disk when a write returns. That costs one
 * access to the disk, because neither the file's length nor its place change. Only one thread at a
 * time may write.
 */
public interface WriteThroughFile extends Closeable {
  /** Positions, lengths and the addresses of buffers are multiples of this. */
  int BLOCK_BYTES = 4096;

  /** A buffer of so many bytes that can be written from its beginning. */
  static ByteBuffer newBuffer(int bytes) {
    return ByteBuffer.allocateDirect(Math.addExact(bytes, BLOCK_BYTES))
        .alignedSlice(BLOCK_BYTES)
        .slice(0, bytes);
  }

  /**
   * Writes all remaining bytes to a position. A crash meanwhile may leave any of their sectors
   * written, and others not. Slow; only for platform threads.
   *
   * @param source from {@link #newBuffer}; its position and limit are multiples of a block
   */
  void write(ByteBuffer source, long position) throws IOException;

  /** Closes the file. Safe to repeat. */
  @Override
  void close() throws IOException;
}
