package io.barnabas.replica.remote;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;

/** Tiered storage as the replicas of a node see it. No method blocks. Thread-safe. */
public interface RemoteLog {
  RemoteReader reader();

  /**
   * Reports that this node is the elected leader of a tiered partition, and lacks the range for its
   * leader epoch. Clients wait for it. May be repeated.
   */
  void elected(TopicIdPartition id);

  /**
   * Commits a higher log start offset, which may lie above the tiered end.
   *
   * @return the committed range; fails with an {@code ApiException} in bounded time otherwise
   */
  CompletableFuture<TieredRange> raiseStart(TopicIdPartition id, int leaderEpoch, long offset);
}
