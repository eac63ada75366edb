package io.barnabas.bench.limits;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/** Whole reads and writes on blocking sockets. */
final class Sockets {
  private Sockets() {}

  /** Reads so many bytes to the start of a buffer, and returns it ready to be read. */
  static ByteBuffer fill(SocketChannel from, ByteBuffer buffer, int bytes) throws IOException {
    buffer.clear().limit(bytes);
    while (buffer.hasRemaining()) {
      if (from.read(buffer) < 0) {
        throw new EOFException("the other side has closed the connection");
      }
    }
    return buffer.flip();
  }

  static void write(SocketChannel to, ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      to.write(bytes);
    }
  }
}
