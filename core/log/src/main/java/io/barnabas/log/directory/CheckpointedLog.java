package io.barnabas.log.directory;

import java.util.OptionalLong;
import org.apache.kafka.common.TopicIdPartition;

/** The offsets of an open log that its data directory writes to the checkpoint files. */
public interface CheckpointedLog {
  TopicIdPartition id();

  /** Returns the start offset that the log is to have after a crash. */
  long startOffset();

  /** Returns the offset from which on recovery has to check the log after a crash. */
  long recoveryPoint();

  /**
   * Returns the high watermark to checkpoint, or empty while it is unknown. For a topic that
   * flushes every record, it never exceeds the durable records.
   */
  OptionalLong highWatermark();

  /** Notifies the log that this log start offset is now durable in the checkpoint file. */
  void onStartOffsetCheckpointed(long offset);
}
