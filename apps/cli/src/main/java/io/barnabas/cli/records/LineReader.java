package io.barnabas.cli.records;

import io.barnabas.admin.AdminException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads lines as bytes, so that their encoding does not matter. A line ends with a line feed or
 * with the end of the input. Not thread-safe.
 */
final class LineReader {
  private static final int FIRST_BUFFER_BYTES = 1 << 18;

  private final InputStream in;
  private final int maxLineBytes;
  private byte[] buffer = new byte[FIRST_BUFFER_BYTES];
  private int start;
  private int end;
  private long lines;

  /**
   * Reads from a stream, which the caller closes.
   *
   * @param maxLineBytes the longest line that is accepted
   */
  LineReader(InputStream in, int maxLineBytes) {
    this.in = in;
    this.maxLineBytes = maxLineBytes;
  }

  /** The number of the line that was read last, from 1. */
  long lineNumber() {
    return lines;
  }

  /**
   * The next line without its end, or null after the last one.
   *
   * @throws AdminException when it is too long
   */
  byte @Nullable [] next() throws IOException {
    int scanned = start;
    while (true) {
      for (int i = scanned; i < end; i++) {
        if (buffer[i] == '\n') {
          checkLength(i - start);
          return consumeLine(i, i + 1);
        }
      }
      int scannedBytes = end - start;
      checkLength(scannedBytes);
      if (!fill()) {
        return start == end ? null : consumeLine(end, end);
      }
      scanned = start + scannedBytes;
    }
  }

  /** Whether {@link #next} can return a line without waiting for more input. */
  boolean hasBufferedLine() {
    return IntStream.range(start, end).anyMatch(i -> buffer[i] == '\n');
  }

  private void checkLength(int bytes) {
    if (bytes > maxLineBytes) {
      throw new AdminException(
          "Line %s is longer than %s bytes.".formatted(lines + 1, maxLineBytes));
    }
  }

  private byte[] consumeLine(int lineEnd, int next) {
    byte[] line = Arrays.copyOfRange(buffer, start, lineEnd);
    start = next;
    lines++;
    return line;
  }

  /** Appends more input to the buffer; false at the end of the input. */
  private boolean fill() throws IOException {
    if (start > 0) {
      System.arraycopy(buffer, start, buffer, 0, end - start);
      end -= start;
      start = 0;
    }
    if (end == buffer.length) {
      buffer = Arrays.copyOf(buffer, (int) Math.min(2L * buffer.length, maxLineBytes + 1L));
    }
    int read = in.read(buffer, end, buffer.length - end);
    end += Math.max(read, 0);
    return read >= 0;
  }
}
