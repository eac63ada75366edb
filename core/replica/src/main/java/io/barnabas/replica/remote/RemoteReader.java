package io.barnabas.replica.remote;

import io.barnabas.log.partition.OffsetAndTimestamp;
import io.barnabas.log.segment.LogSlice;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Reads records from tiered storage. No method blocks, and every future completes within a bounded
 * time. Thread-safe.
 */
public interface RemoteReader {
  /**
   * Returns batches from the cache of downloads, beginning with the first that ends at or above the
   * offset, along with their aborted transactions. The slice is empty only if the first batch
   * exceeds the size limit.
   *
   * @param maxBytes the size limit, which only a first batch may exceed, if {@code atLeastOneBatch}
   * @param arrived is run after an empty result, when another call may succeed. A replica always
   *     passes the same object
   * @return empty until the batches are downloaded, also while the object store is down
   * @throws org.apache.kafka.common.errors.KafkaStorageException if the batches are corrupt or lost
   */
  Optional<LogSlice> read(
      TopicIdPartition id, long offset, int maxBytes, boolean atLeastOneBatch, Runnable arrived);

  /**
   * Finds the first tiered record at or above an offset whose timestamp is at least the given one.
   */
  CompletableFuture<Optional<OffsetAndTimestamp>> offsetForTimestamp(
      TopicIdPartition id, long fromOffset, long timestampMs);

  /**
   * Finds the tiered record with the greatest timestamp at or above an offset. Of several, it
   * returns the first.
   */
  CompletableFuture<Optional<OffsetAndTimestamp>> maxTimestamp(
      TopicIdPartition id, long fromOffset);

  /**
   * Fetches the end offset and the producer state of the newest remote segment that was committed
   * before this call; empty if there is none. This is the only method that followers call.
   */
  CompletableFuture<Optional<TieredEnd>> fetchTieredEnd(TopicIdPartition id);
}
