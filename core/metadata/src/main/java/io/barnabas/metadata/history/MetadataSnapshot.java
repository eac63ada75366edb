package io.barnabas.metadata.history;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ImageCodec;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.RecordInput;
import io.barnabas.metadata.RecordOutput;
import io.barnabas.metadata.ReleaseLevels;
import java.util.List;

/**
 * The content of a snapshot of the metadata log: the image and the event history. Below feature
 * level {@link ReleaseLevels#HISTORY} only the image is stored, as {@link ImageCodec} writes it.
 */
public record MetadataSnapshot(ClusterImage image, ClusterHistory history) {
  /**
   * The format number of a snapshot that includes the history. It continues the numbering of {@link
   * ImageCodec}'s formats.
   */
  private static final int FORMAT_WITH_HISTORY = 2;

  /** Returns the image and the history after applying a batch of metadata records. */
  public MetadataSnapshot apply(List<MetadataRecord> records, long timeMs) {
    ClusterImage after = image.apply(records);
    return new MetadataSnapshot(
        after, history.plus(DecisionEvents.of(image, records, timeMs), after));
  }

  public byte[] encode() {
    if (Features.release(image) < ReleaseLevels.HISTORY) {
      return ImageCodec.encode(image);
    }
    RecordOutput out = new RecordOutput();
    out.count(FORMAT_WITH_HISTORY);
    out.blob(ImageCodec.encode(image));
    history.write(out);
    return out.toByteArray();
  }

  /**
   * Deserializes a snapshot of this release or an earlier one.
   *
   * @throws io.barnabas.metadata.UnreadableMetadataException if the bytes are not a valid snapshot
   */
  public static MetadataSnapshot decode(byte[] bytes) {
    if (bytes.length == 0 || bytes[0] != FORMAT_WITH_HISTORY) {
      return new MetadataSnapshot(ImageCodec.decode(bytes), ClusterHistory.EMPTY);
    }
    return RecordInput.readAll(
        bytes,
        "A metadata snapshot",
        in -> {
          int _ = in.count();
          return new MetadataSnapshot(ImageCodec.decode(in.blob()), ClusterHistory.read(in));
        });
  }
}
