package io.barnabas.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.UnreadableMetadataException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Splits a {@link MetadataEntry} that is too large for the quorum into parts, and joins the
 * committed parts again. Each part is an entry of the log, but only the last one changes the image.
 * Any other entry discards the parts before it, so a change takes effect wholly or not at all, even
 * if its controller is replaced meanwhile. Not thread-safe.
 */
final class EntryParts {
  /** The first byte of a part. It continues the numbering of {@link MetadataEntry}'s formats. */
  private static final byte PART_FORMAT = 5;

  /** A part begins with its format, its position in the whole entry, and the size of that. */
  private static final int PART_HEAD_BYTES = 1 + 2 * Integer.BYTES;

  /**
   * The first byte of a snapshot that was taken between two parts. It continues the numbering of
   * {@code MetadataSnapshot}'s formats.
   */
  private static final byte SNAPSHOT_FORMAT = 3;

  private static final int SNAPSHOT_HEAD_BYTES = 1 + Integer.BYTES;

  /** The beginning of the entry whose last part is not committed yet; usually empty. */
  private ByteArrayOutputStream collected = new ByteArrayOutputStream(0);

  /**
   * Encodes records that were decided on an image as entries of at most {@code maxBytes} each. They
   * must be committed in order, directly after that image's last entry.
   */
  static List<byte[]> encode(
      ClusterImage base, int epoch, long timeMs, List<MetadataRecord> records, int maxBytes) {
    byte[] whole = MetadataEntry.encoded(base, epoch, timeMs, records);
    if (whole.length <= maxBytes) {
      return List.of(whole);
    }
    int stepBytes = maxBytes - PART_HEAD_BYTES;
    // The entry must name the image that it is applied to, whose version each earlier part raises.
    ClusterImage beforeLastPart = base;
    for (int at = stepBytes; at < whole.length; at += stepBytes) {
      beforeLastPart = beforeLastPart.apply(List.of());
    }
    return split(MetadataEntry.encoded(beforeLastPart, epoch, timeMs, records), stepBytes);
  }

  private static List<byte[]> split(byte[] whole, int stepBytes) {
    List<byte[]> parts = new ArrayList<>();
    for (int at = 0; at < whole.length; at += stepBytes) {
      int bytes = Math.min(stepBytes, whole.length - at);
      parts.add(
          ByteBuffer.allocate(PART_HEAD_BYTES + bytes)
              .put(PART_FORMAT)
              .putInt(at)
              .putInt(whole.length)
              .put(whole, at, bytes)
              .array());
    }
    return parts;
  }

  /**
   * Takes the next committed entry of the log. Returns the bytes of the {@link MetadataEntry} that
   * it is or completes, or empty if further parts must follow.
   *
   * @throws UnreadableMetadataException if a part does not continue the earlier ones
   */
  Optional<byte[]> add(byte[] entry) {
    if (entry.length < PART_HEAD_BYTES || entry[0] != PART_FORMAT) {
      discard();
      return Optional.of(entry);
    }
    ByteBuffer part = ByteBuffer.wrap(entry).position(1);
    int position = part.getInt();
    int wholeBytes = part.getInt();
    if (position == 0) {
      discard();
    } else if (position != collected.size()) {
      throw new UnreadableMetadataException(
          "A part of an entry begins at byte %s, but the earlier parts have %s bytes"
              .formatted(position, collected.size()));
    }
    collected.write(entry, part.position(), part.remaining());
    if (collected.size() < wholeBytes) {
      return Optional.empty();
    }
    byte[] whole = collected.toByteArray();
    discard();
    return Optional.of(whole);
  }

  private void discard() {
    collected = new ByteArrayOutputStream(0);
  }

  /**
   * Returns a snapshot that also has the parts collected so far, since it replaces their entries.
   */
  byte[] saveIn(byte[] snapshot) {
    return collected.size() == 0
        ? snapshot
        : ByteBuffer.allocate(SNAPSHOT_HEAD_BYTES + collected.size() + snapshot.length)
            .put(SNAPSHOT_FORMAT)
            .putInt(collected.size())
            .put(collected.toByteArray())
            .put(snapshot)
            .array();
  }

  /**
   * Replaces the collected parts by those in a result of {@link #saveIn}, and returns the snapshot
   * without them.
   */
  byte[] loadFrom(byte[] saved) {
    discard();
    if (saved.length < SNAPSHOT_HEAD_BYTES || saved[0] != SNAPSHOT_FORMAT) {
      return saved;
    }
    int bytes = ByteBuffer.wrap(saved).getInt(1);
    if (bytes < 0 || bytes > saved.length - SNAPSHOT_HEAD_BYTES) {
      throw new UnreadableMetadataException(
          "A metadata snapshot ends within its parts of an entry");
    }
    collected.write(saved, SNAPSHOT_HEAD_BYTES, bytes);
    return Arrays.copyOfRange(saved, SNAPSHOT_HEAD_BYTES + bytes, saved.length);
  }
}
