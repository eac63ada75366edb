package io.barnabas.metadata;

import org.jspecify.annotations.Nullable;

/**
 * Maintains a 64-bit digest of an image's content, excluding its version. The digest is the sum of
 * the hashes of the cluster ID and of one record for each object in the image. So it does not
 * depend on the image's history, and an update costs only as much as has changed. Not thread-safe.
 */
public final class ImageDigest {
  /**
   * The version of the digest algorithm. It must be raised whenever the same state would get
   * another digest, through another hash or other record bytes. Digests of different formats are
   * not compared, so that nodes of two releases can be in one cluster.
   */
  static final byte FORMAT = 5;

  private final RecordOutput out = new RecordOutput();
  private long value;

  ImageDigest(long value) {
    this.value = value;
  }

  /** Computes the digest of a whole image from scratch. */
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
   * Updates the digest for one changed object of the image. Each argument is the record that
   * represents the object in a snapshot.
   *
   * @param before the object's old state; null if it did not exist
   * @param after the object's new state; null if it is removed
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
