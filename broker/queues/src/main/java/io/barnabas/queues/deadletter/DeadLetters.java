package io.barnabas.queues.deadletter;

import io.barnabas.queues.settings.ShareGroupConfig;
import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.queues.state.StateRange;
import io.barnabas.replica.Replica;
import java.util.List;

/** Writes the dead letters of share partitions. Thread-safe. */
@FunctionalInterface
public interface DeadLetters {
  /**
   * Writes the dead letters for the first offsets of the ranges, and waits until all in-sync
   * replicas have them. Blocks for a bounded time, so it needs a virtual thread.
   *
   * @param config names a dead letter topic
   * @param archiving not empty, ascending and disjoint
   * @return the last offset that is done: at least the first of the ranges, at most their last
   * @throws org.apache.kafka.common.errors.ApiException with a message for the operator. The dead
   *     letters may have been written, so another attempt can duplicate them
   */
  long write(
      SharePartitionKey key, Replica source, ShareGroupConfig config, List<StateRange> archiving);
}
