package io.barnabas.metadata;

import org.jspecify.annotations.Nullable;

/**
 * One number for an image's content without its version. It is the sum of the hashes of the
 * cluster's id and of the records that lead to the image, one for each object. So it does not
 * depend on the image's history, and an update costs only as much as has changed. For use by one
 * thread.
 */
public final class ImageDigest {
  /**
   * Grows whenever the same state gets another digest: by another hash, or by other bytes of a
   * record. Digests of different formats say nothing about each other, so that nodes of two
   * releases can be in one cluster.
   */
  static final byte FORMAT = 5;

  private final RecordOutput out = new RecordOutput();
  private long value;

  ImageDigest(long value) {
    this.value = value;
  }

  /** The digest of a whole image, from scratch. */
  public static long of(ClusterImage image) {
    RecordOutput id = new RecordOutput();
    id.string(image.clusterId());
    ImageDigest digest = new ImageDigest(id.hash());
    ImageCodec.records(image).forEach(record -> digest.replace(null, record));
    return digest.value;
  }

  long value() {
    return value;
  }

  /**
   * Something is like this, and was like that; null where there is or was no such thing.
   *
   * @param before the record that leads to it from nothing, as a snapshot has it
   */
  void replace(@Nullable MetadataRecord before, @Nullable MetadataRecord after) {
    if (before != null) {
      value -= hash(before);
    }
    if (after != null) {
      value += hash(after);
    }
  }

  private long hash(MetadataRecord record) {
    out.clear();
    RecordCodec.writeContent(out, record);
    return out.hash();
  }
}
