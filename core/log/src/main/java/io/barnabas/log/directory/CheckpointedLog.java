package io.barnabas.log.directory;

import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/** A log as the checkpoint files of its directory need it. */
public interface CheckpointedLog {
  TopicPartition partition();

  long startOffset();

  /** The offset from which on recovery checks the log. */
  long recoveryPoint();

  /** Empty while nothing gives the log its high watermark. */
  OptionalLong highWatermark();

  /** Notes that the checkpoint file on disk has this start of the log. */
  void startCheckpointed(long offset);
}
