package io.barnabas.tiering.format;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * Frames a small object with a format version before its content, and a CRC-32C of the key, version
 * and content after it.
 */
public final class ChecksumFrame {
  private static final byte VERSION = 1;
  private static final int OVERHEAD_BYTES = 1 + Integer.BYTES;

  private ChecksumFrame() {}

  public static ByteBuffer write(String key, int contentBytes, Consumer<ByteBuffer> content) {
    ByteBuffer object = ByteBuffer.allocate(contentBytes + OVERHEAD_BYTES).put(VERSION);
    content.accept(object);
    return object.putInt(checksum(key, object.slice(0, object.position()))).flip();
  }

  public static <T> T read(String key, ByteBuffer object, Function<ByteBuffer, T> content)
      throws IOException {
    int end = object.limit() - Integer.BYTES;
    if (end < 1 || object.getInt(end) != checksum(key, object.slice(0, end))) {
      throw new CorruptObjectException(key);
    }
    if (object.get(0) != VERSION) {
      throw new IOException(key + " was written by a newer version of Barnabas");
    }
    try {
      return content.apply(object.slice(1, end - 1));
    } catch (BufferUnderflowException e) {
      throw new IOException(key + " is malformed", e);
    }
  }

  private static int checksum(String key, ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(key.getBytes(StandardCharsets.UTF_8));
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
