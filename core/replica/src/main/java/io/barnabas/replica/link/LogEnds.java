package io.barnabas.replica.link;

import io.barnabas.log.recovery.ReplicaLog;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Asks other brokers for the end offsets of their replicas. Implementations are thread-safe and
 * must not block.
 */
public interface LogEnds {
  /**
   * Asks a broker for a summary of its log of a partition. It responds if it serves the replica, or
   * if its log has an ambiguous tail. The result is empty if the broker is no longer registered, so
   * that the caller need not wait for it. In all other cases the future fails.
   */
  CompletableFuture<Optional<ReplicaLog>> requestLogSummary(int broker, TopicIdPartition id);

  /**
   * Returns a broker's current broker epoch, or -1 if it is not registered. Responses that it has
   * given in an earlier epoch are outdated.
   */
  long brokerEpoch(int broker);

  /**
   * Asks a broker for the high watermarks of partitions. The result omits those that it does not
   * lead, and the future fails if it cannot be reached.
   */
  default CompletableFuture<Map<TopicIdPartition, Long>> highWatermarks(
      int leader, Collection<TopicIdPartition> ids) {
    return CompletableFuture.completedFuture(Map.of());
  }

  /**
   * Asks a broker for the last stable offsets of partitions. The result omits those that it does
   * not lead, and the future fails if it cannot be reached.
   */
  default CompletableFuture<Map<TopicIdPartition, Long>> lastStableOffsets(
      int leader, Collection<TopicIdPartition> ids) {
    return CompletableFuture.completedFuture(Map.of());
  }

  /**
   * Asks a broker whether it knows newer leader epochs than the given ones. The result has the
   * partitions of which it has a replica and knows no newer epoch. The future fails if it cannot be
   * reached.
   */
  default CompletableFuture<Set<TopicIdPartition>> partitionsWithoutNewerEpoch(
      int broker, Map<TopicIdPartition, Integer> leaderEpochs) {
    return CompletableFuture.completedFuture(Set.of());
  }

  /** Returns an implementation for a node without connections to other brokers. */
  static LogEnds none() {
    return new LogEnds() {
      @Override
      public CompletableFuture<Optional<ReplicaLog>> requestLogSummary(
          int broker, TopicIdPartition id) {
        return CompletableFuture.failedFuture(
            new IOException("this node has no connections to others"));
      }

      @Override
      public long brokerEpoch(int broker) {
        return -1;
      }
    };
  }
}
