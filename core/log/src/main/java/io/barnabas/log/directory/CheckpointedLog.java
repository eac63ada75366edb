package io.barnabas.log.directory;

import java.util.OptionalLong;
import org.apache.kafka.common.TopicIdPartition;

/** A log as the checkpoint files of its directory need it. */
public interface CheckpointedLog {
  TopicIdPartition id();

  long startOffset();

  /** The offset from which on recovery checks the log. */
  long recoveryPoint();

  /** Never above the durable records of a topic that fsyncs. Empty while it is not known. */
  OptionalLong highWatermark();

  /** Notes that the checkpoint file on disk has this start of the log. */
  void startCheckpointed(long offset);
}
