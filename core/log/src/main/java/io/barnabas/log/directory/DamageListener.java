package io.barnabas.log.directory;

import io.barnabas.log.segment.DamagedLogException;
import org.apache.kafka.common.TopicIdPartition;

/** Called when an open log is found damaged. Must not block. */
@FunctionalInterface
public interface DamageListener {
  /** The log is out of use. */
  void damaged(TopicIdPartition id, DamagedLogException damage);
}
