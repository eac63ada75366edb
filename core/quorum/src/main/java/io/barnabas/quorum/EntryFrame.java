package io.barnabas.quorum;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A group of metadata log entries that a standalone node writes and fsyncs together. The big-endian
 * layout is: magic, CRC-32C of all that follows it, length of the entries' part, index of the first
 * entry, number of entries, and then each entry's length and bytes.
 */
record EntryFrame(long firstIndex, List<byte[]> entries) {
  static final int HEADER_BYTES = 24;
  private static final int MAGIC = 0x42514631;
  private static final int CHECKED_FROM = 8;
  private static final int LENGTH_AT = 8;

  long lastIndex() {
    return firstIndex + entries.size() - 1;
  }

  int sizeBytes() {
    return entries.stream()
        .mapToInt(entry -> Integer.BYTES + entry.length)
        .reduce(HEADER_BYTES, Math::addExact);
  }

  ByteBuffer encode() {
    ByteBuffer frame = ByteBuffer.allocate(sizeBytes());
    frame
        .putInt(MAGIC)
        .putInt(0)
        .putInt(frame.limit() - HEADER_BYTES)
        .putLong(firstIndex)
        .putInt(entries.size());
    for (byte[] entry : entries) {
      frame.putInt(entry.length).put(entry);
    }
    frame.flip();
    return frame.putInt(Integer.BYTES, checksum(frame));
  }

  /**
   * Returns the total length in bytes of the frame that starts with this header, including the
   * header.
   *
   * @return empty if the bytes are not a frame header, or if the frame would be longer than {@code
   *     most}
   */
  static Optional<Integer> length(ByteBuffer header, long most) {
    if (header.remaining() < HEADER_BYTES || header.getInt(header.position()) != MAGIC) {
      return Optional.empty();
    }
    int length = header.getInt(header.position() + LENGTH_AT);
    return length < 0 || length > most - HEADER_BYTES
        ? Optional.empty()
        : Optional.of(HEADER_BYTES + length);
  }

  /**
   * Parses the frame at the buffer's position. Returns empty if it is incomplete or its checksum is
   * wrong.
   */
  static Optional<EntryFrame> decode(ByteBuffer frame) {
    ByteBuffer bytes = frame.slice();
    Optional<Integer> length = length(bytes, bytes.remaining());
    if (length.isEmpty() || bytes.getInt(Integer.BYTES) != checksum(bytes.limit(length.get()))) {
      return Optional.empty();
    }
    bytes.position(LENGTH_AT + Integer.BYTES);
    long firstIndex = bytes.getLong();
    int count = bytes.getInt();
    List<byte[]> entries = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] entry = new byte[bytes.getInt()];
      bytes.get(entry);
      entries.add(entry);
    }
    return Optional.of(new EntryFrame(firstIndex, entries));
  }

  private static int checksum(ByteBuffer frame) {
    CRC32C crc = new CRC32C();
    crc.update(frame.slice(CHECKED_FROM, frame.limit() - CHECKED_FROM));
    return (int) crc.getValue();
  }
}
