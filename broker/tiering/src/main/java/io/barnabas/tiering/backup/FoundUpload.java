package io.barnabas.tiering.backup;

import io.barnabas.tiering.format.SegmentId;

/** Which objects of an upload the bucket has. */
record FoundUpload(boolean hasIndex, boolean hasLog, boolean hasManifest) {
  static final FoundUpload NOTHING = new FoundUpload(false, false, false);

  FoundUpload with(SegmentId id, String key) {
    return new FoundUpload(
        hasIndex || key.equals(id.indexKey()),
        hasLog || key.equals(id.logKey()),
        hasManifest || key.equals(id.manifestKey()));
  }

  boolean isComplete() {
    return hasIndex && hasLog && hasManifest;
  }

  /**
   * Returns whether the upload has lost objects. The manifest is written last and deleted first, so
   * no interruption leaves a manifest without the other objects.
   */
  boolean isBroken() {
    return hasManifest && !isComplete();
  }
}
