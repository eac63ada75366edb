package io.barnabas.tiering.upload;

import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.state.LogKey;
import io.barnabas.world.World;

/**
 * Creates and decodes upload IDs, which consist of the upload's time, random bits, and the lowest
 * bits of its topic's generation. The time serves for the retention of records without timestamps.
 */
public final class UploadIds {
  private static final int TIME_SHIFT = 20;
  private static final int GENERATIONS = 32;

  private UploadIds() {}

  static long generate(World world, LogKey key) {
    int random = world.randomness().nextInt((1 << TIME_SHIFT) / GENERATIONS);
    return (world.clock().wallTimeMillis() << TIME_SHIFT)
        | (random * GENERATIONS + key.generation() % GENERATIONS);
  }

  static long timeMs(long uploadId) {
    return uploadId >>> TIME_SHIFT;
  }

  /**
   * Returns whether an upload may belong to the key's generation of tiering. An upload ID has only
   * the generation's lowest bits, so only false is certain.
   */
  public static boolean mayBelongTo(LogKey key, SegmentId id) {
    return key.generation() == 0 || id.uploadId() % GENERATIONS == key.generation() % GENERATIONS;
  }

  /** The generation of an upload, or a lower one if its topic has had many. */
  static int minGeneration(SegmentId id) {
    return Math.floorMod(id.uploadId(), GENERATIONS);
  }
}
