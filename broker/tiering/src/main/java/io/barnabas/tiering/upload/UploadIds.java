package io.barnabas.tiering.upload;

import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.state.LogKey;
import io.barnabas.world.World;

/**
 * An upload's id is its time, random bits, and the lowest bits of its topic's generation. The time
 * dates records that have none.
 */
public final class UploadIds {
  private static final int TIME_SHIFT = 20;
  private static final int GENERATIONS = 32;

  private UploadIds() {}

  static long draw(World world, LogKey key) {
    int random = world.randomness().nextInt((1 << TIME_SHIFT) / GENERATIONS);
    return (world.clock().wallTimeMillis() << TIME_SHIFT)
        | (random * GENERATIONS + key.generation() % GENERATIONS);
  }

  static long timeMs(long uploadId) {
    return uploadId >>> TIME_SHIFT;
  }

  /** False if an upload is certainly of another generation. */
  public static boolean mayBelongTo(LogKey key, SegmentId id) {
    return key.generation() == 0 || id.uploadId() % GENERATIONS == key.generation() % GENERATIONS;
  }

  /** The generation of an upload, or a lower one if its topic has had many. */
  static int leastGeneration(SegmentId id) {
    return Math.floorMod(id.uploadId(), GENERATIONS);
  }
}
