package io.barnabas.tiering.upload;

import io.barnabas.world.World;

/** An upload's id is its time followed by random bits. The time dates records that have none. */
final class UploadIds {
  private static final int RANDOM_BITS = 20;

  private UploadIds() {}

  static long draw(World world) {
    return (world.clock().wallTimeMillis() << RANDOM_BITS)
        | world.randomness().nextInt(1 << RANDOM_BITS);
  }

  static long timeMs(long uploadId) {
    return uploadId >>> RANDOM_BITS;
  }
}
