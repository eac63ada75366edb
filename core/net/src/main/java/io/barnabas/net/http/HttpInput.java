package io.barnabas.net.http;

import io.barnabas.net.http.OpenConnections.Slot;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Reads the bytes of one HTTP connection as lines and blocks, through a buffer. Only the thread
 * that handles the current request may use it.
 */
final class HttpInput {
  private static final int BUFFER_BYTES = 4096;

  private final Slot slot;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).flip();

  HttpInput(Slot slot) {
    this.slot = slot;
  }

  /**
   * The next line in Latin-1, without its end.
   *
   * @return empty if no line ends within this many bytes
   * @throws EOFException if the client has closed the connection
   */
  Optional<String> readLine(int maxBytes) throws IOException {
    StringBuilder line = new StringBuilder();
    while (line.length() < maxBytes) {
      fill();
      char next = (char) Byte.toUnsignedInt(buffer.get());
      if (next == '\n') {
        boolean hasReturn = !line.isEmpty() && line.charAt(line.length() - 1) == '\r';
        return Optional.of(line.substring(0, line.length() - (hasReturn ? 1 : 0)));
      }
      line.append(next);
    }
    return Optional.empty();
  }

  /**
   * Copies exactly this many bytes from the connection to the target, and blocks until they have
   * arrived.
   */
  void copy(int bytes, OutputStream target) throws IOException {
    for (int left = bytes; left > 0; ) {
      fill();
      int count = Math.min(left, buffer.remaining());
      target.write(buffer.array(), buffer.position(), count);
      buffer.position(buffer.position() + count);
      left -= count;
    }
  }

  private void fill() throws IOException {
    if (!buffer.hasRemaining()) {
      int read = slot.read(buffer.clear());
      buffer.flip();
      if (read < 0) {
        throw new EOFException("the client has closed the connection");
      }
    }
  }
}
