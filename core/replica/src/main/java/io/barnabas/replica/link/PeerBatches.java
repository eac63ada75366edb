package io.barnabas.replica.link;

import io.barnabas.log.recovery.OffsetRange;
import io.barnabas.log.recovery.ReadableBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Reads batches from the files of other brokers' replicas, to repair a log. Thread-safe; must not
 * block. A request fails while its broker cannot be reached, or if it runs an earlier release.
 */
public interface PeerBatches {
  /** As {@link io.barnabas.log.recovery.BatchSource#find}. */
  CompletableFuture<Optional<ReadableBatches>> find(
      int broker, TopicIdPartition id, OffsetRange offsets);

  /** As {@link io.barnabas.log.recovery.BatchSource#read}. */
  CompletableFuture<ByteBuffer> read(
      int broker, TopicIdPartition id, ReadableBatches batches, int skippedBytes, int sizeBytes);

  /** For a node without connections to others. */
  static PeerBatches none() {
    return new PeerBatches() {
      @Override
      public CompletableFuture<Optional<ReadableBatches>> find(
          int broker, TopicIdPartition id, OffsetRange offsets) {
        return unreachable();
      }

      @Override
      public CompletableFuture<ByteBuffer> read(
          int broker,
          TopicIdPartition id,
          ReadableBatches batches,
          int skippedBytes,
          int sizeBytes) {
        return unreachable();
      }
    };
  }

  private static <T> CompletableFuture<T> unreachable() {
    return CompletableFuture.failedFuture(
        new IOException("this node has no connections to others"));
  }
}
