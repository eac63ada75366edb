package io.barnabas.log.journal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.Uuid;

/**
 * One journal entry: bytes that were appended to a segment. An entry without bytes is an
 * invalidation marker. It states that the log's earlier entries before this segment and position
 * must not be replayed, because they are fsynced or have been replaced.
 *
 * <p>Format: topic ID (16 bytes), length of the folder's name (2), the name, base offset of the
 * segment (8), position in its file (4), number of bytes (4), the bytes.
 *
 * @param folder the name of the partition's folder, which is ASCII
 * @param bytes a view of the round's buffer, not a copy
 */
record JournalEntry(Uuid topicId, String folder, long baseOffset, int position, ByteBuffer bytes) {
  /**
   * The size of an entry's fields between the folder name and the data: base offset, position and
   * length.
   */
  static final int PLACE_BYTES = 16;

  /**
   * The number of rounds in which each invalidation marker is written. If corruption destroyed a
   * single copy, a replay would write old records over the newer records that have replaced them.
   */
  static final int INVALIDATION_MARKER_COPIES = 2;

  private static final int NAME_BYTES = 18;

  /** Encodes the topic ID and folder name with which all journal entries of a log begin. */
  static byte[] encodePrefix(Uuid topicId, String folder) {
    byte[] name = folder.getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(NAME_BYTES + name.length)
        .putLong(topicId.getMostSignificantBits())
        .putLong(topicId.getLeastSignificantBits())
        .putShort((short) name.length)
        .put(name)
        .array();
  }

  /** Reads the entry at the buffer's position, and advances the position past it. */
  static JournalEntry read(ByteBuffer source) {
    Uuid topicId = new Uuid(source.getLong(), source.getLong());
    byte[] folder = new byte[source.getShort()];
    source.get(folder);
    long baseOffset = source.getLong();
    int position = source.getInt();
    int length = source.getInt();
    ByteBuffer bytes = source.slice(source.position(), length);
    source.position(source.position() + length);
    return new JournalEntry(
        topicId, new String(folder, StandardCharsets.US_ASCII), baseOffset, position, bytes);
  }

  boolean isInvalidationMarker() {
    return !bytes.hasRemaining();
  }

  /**
   * Returns whether a later invalidation marker of the same folder covers this entry, so that it
   * must not be replayed.
   */
  boolean isInvalidatedBy(JournalEntry later) {
    return topicId.equals(later.topicId)
        && (baseOffset < later.baseOffset
            || (baseOffset == later.baseOffset && position < later.position));
  }
}
