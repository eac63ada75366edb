package io.barnabas.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.RecordCodec;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.UnreadableMetadataException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;

/**
 * One entry of the metadata log: metadata records, and the identity of the image on which they were
 * decided. No node applies the records to any other image.
 *
 * @param epoch the epoch of the controller that decided the records
 * @param version the version of the image
 * @param digestFormat how the controller's release computes digests
 * @param digest the digest of the image
 * @param timeMs the time of the decision; stored from feature level {@link ReleaseLevels#HISTORY}
 *     on, and read as 0 below it
 */
record MetadataEntry(
    int epoch,
    long version,
    byte digestFormat,
    long digest,
    long timeMs,
    List<MetadataRecord> records) {
  private static final byte FORMAT = 3;
  private static final byte FORMAT_WITH_TIME = 4;
  private static final int SHORT_HEAD_BYTES = 2 + Integer.BYTES + 2 * Long.BYTES;
  static final int HEAD_BYTES = SHORT_HEAD_BYTES + Long.BYTES;

  /**
   * Encodes records that were decided on this image as an entry, in a format that all nodes can
   * read at the cluster's feature level.
   */
  static byte[] encoded(ClusterImage image, int epoch, long timeMs, List<MetadataRecord> records) {
    return new MetadataEntry(
            epoch, image.version(), ClusterImage.DIGEST_FORMAT, image.digest(), timeMs, records)
        .encode(Features.release(image, records));
  }

  byte[] encode(short level) {
    byte[] encoded = RecordCodec.encode(records, level);
    boolean hasTime = level >= ReleaseLevels.HISTORY;
    ByteBuffer out =
        ByteBuffer.allocate((hasTime ? HEAD_BYTES : SHORT_HEAD_BYTES) + encoded.length)
            .put(hasTime ? FORMAT_WITH_TIME : FORMAT)
            .putInt(epoch)
            .putLong(version)
            .put(digestFormat)
            .putLong(digest);
    if (hasTime) {
      out.putLong(timeMs);
    }
    return out.put(encoded).array();
  }

  /**
   * Decodes an entry of the metadata log.
   *
   * @throws UnreadableMetadataException if the bytes are not an entry, or come from a newer release
   */
  static MetadataEntry decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    boolean hasTime = bytes.length > 0 && bytes[0] == FORMAT_WITH_TIME;
    if (in.remaining() < (hasTime ? HEAD_BYTES : SHORT_HEAD_BYTES)) {
      throw new UnreadableMetadataException(
          "An entry of the metadata log has %s bytes".formatted(in.remaining()));
    }
    byte format = in.get();
    if (format != FORMAT && !hasTime) {
      throw new UnreadableMetadataException(
          "An entry of the metadata log is in format %s; this release reads formats %s and %s"
              .formatted(format, FORMAT, FORMAT_WITH_TIME));
    }
    int epoch = in.getInt();
    long version = in.getLong();
    byte digestFormat = in.get();
    long digest = in.getLong();
    long timeMs = hasTime ? in.getLong() : 0;
    byte[] records = new byte[in.remaining()];
    in.get(records);
    return new MetadataEntry(
        epoch, version, digestFormat, digest, timeMs, RecordCodec.decode(records));
  }

  /**
   * Returns whether this entry may change the image. It may only if the image's active controller
   * decided it, or a newer controller that this entry activates. Every node ignores all other
   * entries, such as late ones of a former controller.
   */
  boolean isFromCurrentController(ClusterImage image) {
    int inCharge = image.activeController().epoch();
    return epoch == inCharge || (epoch > inCharge && activatesController());
  }

  private boolean activatesController() {
    return !records.isEmpty()
        && records.getFirst() instanceof MetadataRecord.ControllerActivated activated
        && activated.epoch() == epoch;
  }

  /**
   * Returns the image that results from applying this entry. An ignored entry changes only the
   * version.
   *
   * @throws IllegalStateException if the entry was decided on another image; the message is for the
   *     operator
   */
  ClusterImage applyTo(ClusterImage image) {
    boolean comparable = digestFormat == ClusterImage.DIGEST_FORMAT;
    if (version == 0 && image.version() == 0 && comparable && digest != image.digest()) {
      // An empty image has only the cluster ID, so a different digest means a different cluster.
      throw new IllegalStateException(
          "It is not from cluster %s, which meta.properties names; restore the right file"
              .formatted(image.clusterId()));
    }
    if (version != image.version() || (comparable && digest != image.digest())) {
      throw new IllegalStateException(
          String.format(
              Locale.ROOT,
              "Entry %s of the metadata log was decided on version %s with digest %016x,"
                  + " but this node has version %s with digest %016x: it has metadata that the"
                  + " others lack, and perhaps the newest records. If nodes were restored from"
                  + " backups, stop all nodes, run \"barnabas restore\" on each with its data"
                  + " directories, and start them. Only if none was: once the other nodes have"
                  + " all partitions of this one in sync, set its data directories aside, and"
                  + " start it with empty ones",
              image.version() + 1,
              version,
              digest,
              image.version(),
              image.digest()));
    }
    return image.apply(isFromCurrentController(image) ? records : List.of());
  }
}
