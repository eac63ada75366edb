package io.barnabas.clusters.simulation.suite;

import java.nio.ByteBuffer;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Code that planted bugs call, because it is too long for the text of a replacement. */
public final class PlantedCode {
  static final String NAME = PlantedCode.class.getName();

  private PlantedCode() {}

  /** Drops all batches but the last. */
  public static ByteBuffer lastBatch(MemoryRecords fetched) {
    int bytes = fetched.lastBatch().orElseThrow().sizeInBytes();
    return fetched.slice(fetched.sizeInBytes() - bytes, bytes).buffer();
  }

  /** Changes the timestamp of each batch. */
  public static ByteBuffer stamped(MemoryRecords fetched) {
    for (var batch : fetched.batches()) {
      batch.setMaxTimestamp(TimestampType.LOG_APPEND_TIME, batch.maxTimestamp() + 1);
    }
    return fetched.buffer();
  }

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
