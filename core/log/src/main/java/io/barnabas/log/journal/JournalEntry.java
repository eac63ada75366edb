package io.barnabas.log.journal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.Uuid;

/**
 * One entry of a round: bytes of a segment. Without bytes, it says that earlier entries of this log
 * for segments and positions before this one are not needed: the files have them, or something else
 * took their place.
 *
 * <p>Format: topic id (16 bytes), length of the folder's name (2), the name, base offset of the
 * segment (8), position in its file (4), number of bytes (4), the bytes.
 *
 * @param folder the name of the partition's folder, which is ASCII
 * @param bytes a view, not a copy
 */
record JournalEntry(Uuid topicId, String folder, long baseOffset, int position, ByteBuffer bytes) {
  /** The size of the fields between the log's name and the data. */
  static final int PLACE_BYTES = 16;

  /**
   * An entry without bytes is in so many rounds. If corruption took the only one, a replay would
   * write old records over the newer ones that have their place.
   */
  static final int FORGETTING_COPIES = 2;

  private static final int NAME_BYTES = 18;

  /** The bytes with which all entries of a log begin. */
  static byte[] prefix(Uuid topicId, String folder) {
    byte[] name = folder.getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(NAME_BYTES + name.length)
        .putLong(topicId.getMostSignificantBits())
        .putLong(topicId.getLeastSignificantBits())
        .putShort((short) name.length)
        .put(name)
        .array();
  }

  /** Reads the entry at the buffer's position, which is behind it then. */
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

  boolean isForgetting() {
    return !bytes.hasRemaining();
  }

  /** Whether a later entry of the same folder says that this one is not needed. */
  boolean isForgottenBy(JournalEntry later) {
    return topicId.equals(later.topicId)
        && (baseOffset < later.baseOffset
            || (baseOffset == later.baseOffset && position < later.position));
  }
}
