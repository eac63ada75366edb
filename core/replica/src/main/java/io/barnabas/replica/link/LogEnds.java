package io.barnabas.replica.link;

import io.barnabas.log.recovery.ReplicaLog;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;

/** Asks other brokers how much of a partition they can read. Thread-safe; must not block. */
public interface LogEnds {
  /**
   * The log of a broker that serves the partition, or whose log has an ambiguous tail. Empty if the
   * cluster has no such broker any more, so that there is no reason to wait for it. Fails in all
   * other cases.
   */
  CompletableFuture<Optional<ReplicaLog>> ask(int broker, TopicIdPartition id);

  /**
   * The epoch of a broker's newest registration; -1 if there is none. Responses from before it are
   * outdated.
   */
  long brokerEpoch(int broker);

  /**
   * The high watermarks of partitions that another broker leads, without those that it does not
   * lead. Fails while the broker cannot be reached.
   */
  default CompletableFuture<Map<TopicIdPartition, Long>> highWatermarks(
      int leader, Collection<TopicIdPartition> ids) {
    return CompletableFuture.completedFuture(Map.of());
  }

  /** As {@link #highWatermarks}, with the ends that read_committed consumers see. */
  default CompletableFuture<Map<TopicIdPartition, Long>> lastStableOffsets(
      int leader, Collection<TopicIdPartition> ids) {
    return CompletableFuture.completedFuture(Map.of());
  }

  /**
   * The partitions of which a broker has a replica, and knows no leader epoch after the given one.
   * Fails while the broker cannot be reached.
   */
  default CompletableFuture<Set<TopicIdPartition>> withoutNewerEpoch(
      int broker, Map<TopicIdPartition, Integer> leaderEpochs) {
    return CompletableFuture.completedFuture(Set.of());
  }

  /** For a node without connections to others. */
  static LogEnds none() {
    return new LogEnds() {
      @Override
      public CompletableFuture<Optional<ReplicaLog>> ask(int broker, TopicIdPartition id) {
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
