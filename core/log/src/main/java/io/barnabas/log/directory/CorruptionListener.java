package io.barnabas.log.directory;

import io.barnabas.log.segment.CorruptLogException;
import org.apache.kafka.common.TopicIdPartition;

/** A callback that is notified when an open log is found corrupt. It must not block. */
@FunctionalInterface
public interface CorruptionListener {
  /** Is called after a partition's log was found corrupt and taken out of use. */
  void onCorruptLog(TopicIdPartition id, CorruptLogException corruption);
}
