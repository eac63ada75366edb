package io.barnabas.schemas.topic;

import io.barnabas.world.heap.HeapAllowance;
import java.util.Arrays;

/**
 * Limits how much each user may add once the registry's heap share is 80% full, so that one user
 * cannot fill it. The leader of {@code _schemas} keeps the counts in memory, so a new leader starts
 * from zero. Used only by the writer's thread.
 */
final class HeapRations {
  private static final int RATIONED_FROM_PERCENT = 80;
  private static final int FORGOTTEN_BELOW_PERCENT = 75;
  private static final int RATION_PERCENT = 2;

  /** Users are counted by the hashes of their names, which bounds the memory for them. */
  private static final int COUNTERS = 4_096;

  private final HeapAllowance heap;
  private final long[] takenBytes = new long[COUNTERS];

  HeapRations(HeapAllowance heap) {
    this.heap = heap;
  }

  /**
   * Whether the user may add to the registry now. Its last change may exceed the ration, so that a
   * schema of any size can be registered.
   */
  boolean allows(String user) {
    if (heap.usedBytes() < percent(FORGOTTEN_BELOW_PERCENT)) {
      Arrays.fill(takenBytes, 0);
    }
    boolean hasRation = takenBytes[counter(user)] < percent(RATION_PERCENT);
    if (!hasRation) {
      heap.recordRefusal();
    }
    return hasRation;
  }

  /** Counts a change that is about to be written. A deletion has negative growth. */
  void count(String user, long growthBytes) {
    if (growthBytes < 0 || heap.usedBytes() + growthBytes > percent(RATIONED_FROM_PERCENT)) {
      takenBytes[counter(user)] = Math.max(0, takenBytes[counter(user)] + growthBytes);
    }
  }

  private long percent(int percent) {
    return heap.limitBytes() / 100 * percent;
  }

  private static int counter(String user) {
    return Math.floorMod(user.hashCode(), COUNTERS);
  }
}
