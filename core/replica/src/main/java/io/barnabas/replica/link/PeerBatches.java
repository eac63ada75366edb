package io.barnabas.replica.link;

import io.barnabas.log.recovery.OffsetRange;
import io.barnabas.log.recovery.ReadableBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Reads batches from the files of other brokers' replicas, to repair a log on this node. A request
 * fails if the broker cannot be reached or runs an earlier release. Implementations are thread-safe
 * and must not block.
 */
public interface PeerBatches {
  /**
   * Asks a broker for the first run of readable batches that its replica has in a range of offsets.
   * See {@link io.barnabas.log.recovery.BatchSource#find}.
   */
  CompletableFuture<Optional<ReadableBatches>> find(
      int broker, TopicIdPartition id, OffsetRange offsets);

  /** Reads part of the bytes of batches that {@link #find} has located on another broker. */
  CompletableFuture<ByteBuffer> read(
      int broker, TopicIdPartition id, ReadableBatches batches, int skippedBytes, int sizeBytes);

  /**
   * Returns an implementation whose requests all fail, for a node without connections to other
   * brokers.
   */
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
