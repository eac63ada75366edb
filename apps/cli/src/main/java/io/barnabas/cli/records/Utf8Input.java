package io.barnabas.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An input stream that removes a leading byte order mark. If the mark is that of UTF-16, which
 * Windows PowerShell writes, the text is converted to UTF-8. All other bytes pass unchanged. Not
 * thread-safe.
 */
final class Utf8Input extends InputStream {
  private static final int CHUNK_CHARACTERS = 8_192;

  // The byte order marks, with one character for each byte.
  private static final String UTF_8_MARK = "\u00ef\u00bb\u00bf";
  private static final String LITTLE_ENDIAN_MARK = "\u00ff\u00fe";
  private static final String BIG_ENDIAN_MARK = "\u00fe\u00ff";

  private final InputStream in;
  private boolean hasBegun;

  /** The reader that decodes the input if it is UTF-16; otherwise null. */
  private @Nullable Reader utf16;

  /** Bytes that were read from the underlying stream but not yet returned to the caller. */
  private ByteBuffer pending = ByteBuffer.allocate(0);

  /** Wraps a stream without reading from it yet. The caller closes the stream. */
  Utf8Input(InputStream in) {
    this.in = in;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (!hasBegun && !readMark()) {
      return -1;
    }
    if (!pending.hasRemaining()) {
      if (utf16 == null) {
        return in.read(target, offset, length);
      } else if (!convertMore(utf16)) {
        return -1;
      }
    }
    int bytes = Math.min(length, pending.remaining());
    pending.get(target, offset, bytes);
    return bytes;
  }

  /**
   * Reads the byte order mark, if there is one, and returns false if the input is empty. It stops
   * as soon as the bytes cannot be a mark, so that a short line from a terminal is not held back.
   */
  private boolean readMark() throws IOException {
    hasBegun = true;
    String head = "";
    int next;
    while (mayBecomeMark(head) && (next = in.read()) >= 0) {
      head += (char) next;
    }
    switch (head) {
      case UTF_8_MARK -> {}
      case LITTLE_ENDIAN_MARK -> utf16 = new InputStreamReader(in, UTF_16LE.newDecoder());
      case BIG_ENDIAN_MARK -> utf16 = new InputStreamReader(in, UTF_16BE.newDecoder());
      default -> pending = ISO_8859_1.encode(head);
    }
    return !head.isEmpty();
  }

  private static boolean mayBecomeMark(String head) {
    return Stream.of(UTF_8_MARK, LITTLE_ENDIAN_MARK, BIG_ENDIAN_MARK)
        .anyMatch(mark -> mark.startsWith(head) && !mark.equals(head));
  }

  /**
   * Converts the next chunk of UTF-16 input to UTF-8 in the pending buffer. Returns false at the
   * end of the input.
   */
  private boolean convertMore(Reader source) throws IOException {
    char[] chunk = new char[CHUNK_CHARACTERS + 1];
    try {
      int count = source.read(chunk, 0, CHUNK_CHARACTERS);
      if (count < 0) {
        return false;
      }
      if (Character.isHighSurrogate(chunk[count - 1])) {
        count += source.read(chunk, count, 1);
      }
      pending = UTF_8.encode(CharBuffer.wrap(chunk, 0, count));
      return true;
    } catch (CharacterCodingException e) {
      throw new IOException("it has the byte order mark of UTF-16, but is not valid UTF-16", e);
    }
  }
}
