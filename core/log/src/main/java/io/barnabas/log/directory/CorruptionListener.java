package io.barnabas.log.directory;

import io.barnabas.log.segment.CorruptLogException;
import org.apache.kafka.common.TopicIdPartition;

/** Called when an open log is found corrupt. Must not block. */
@FunctionalInterface
public interface CorruptionListener {
  /** The log is out of use. */
  void corrupt(TopicIdPartition id, CorruptLogException corruption);
}
