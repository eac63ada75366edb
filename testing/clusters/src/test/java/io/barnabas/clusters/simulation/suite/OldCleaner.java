package io.barnabas.clusters.simulation.suite;

import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Code that {@link CompactionRules} plants in the cleaner, which calls it from another package. */
public final class OldCleaner {
  private OldCleaner() {}

  /**
   * Keeps a marker's entry in the transaction index unless the rewritten marker has a delete
   * horizon. That is wrong for a follower, which copies the horizon from its leader.
   *
   * @param rewritten the batches so far, up to the position
   * @param original the batch that was rewritten last
   */
  public static boolean keepsIndexEntry(ByteBuffer rewritten, ByteBuffer original) {
    for (RecordBatch batch :
        MemoryRecords.readableRecords(rewritten.duplicate().flip()).batches()) {
      if (batch.baseOffset() == original.getLong(0)) {
        return batch.isControlBatch() && batch.deleteHorizonMs().isEmpty();
      }
    }
    return false;
  }
}
