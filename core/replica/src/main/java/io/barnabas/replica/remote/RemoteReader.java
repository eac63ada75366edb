package io.barnabas.replica.remote;

import io.barnabas.log.partition.OffsetAndTimestamp;
import io.barnabas.log.segment.LogSlice;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Reads the records in tiered storage. No method blocks, and every future completes in bounded
 * time. Thread-safe.
 */
public interface RemoteReader {
  /**
   * Returns cached batches, from the first one that ends at or above an offset, with their aborted
   * transactions. The slice has no batch only if the first one exceeds the limit.
   *
   * @param maxBytes not exceeded, except by a first batch if {@code atLeastOneBatch}
   * @param arrived to be run after an empty result, once another call may succeed. A replica always
   *     passes the same object
   * @return empty while the batches are not here, also if the store is down
   * @throws org.apache.kafka.common.errors.KafkaStorageException if they are corrupt or lost
   */
  Optional<LogSlice> read(
      TopicIdPartition id, long offset, int maxBytes, boolean atLeastOneBatch, Runnable arrived);

  /** The first tiered record from an offset on whose timestamp is not below the given one. */
  CompletableFuture<Optional<OffsetAndTimestamp>> offsetForTimestamp(
      TopicIdPartition id, long fromOffset, long timestampMs);

  /** The first tiered record from an offset on that has the greatest timestamp. */
  CompletableFuture<Optional<OffsetAndTimestamp>> maxTimestamp(
      TopicIdPartition id, long fromOffset);

  /**
   * The end of the newest segment that was committed before this call; empty if there is none. This
   * is the only method that followers call.
   */
  CompletableFuture<Optional<TieredEnd>> end(TopicIdPartition id);
}
