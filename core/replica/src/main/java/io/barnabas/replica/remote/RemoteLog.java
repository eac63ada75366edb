package io.barnabas.replica.remote;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;

/**
 * The interface through which a node's replicas use tiered storage. No method blocks. Thread-safe.
 */
public interface RemoteLog {
  RemoteReader reader();

  /**
   * Requests the committed range of tiered offsets for a partition of which this node is the
   * elected leader. Clients wait until the replica has got it. The call may be repeated.
   */
  void requestTieredRange(TopicIdPartition id);

  /**
   * Commits a higher log start offset for a tiered partition. The offset may be above the end of
   * the tiered records.
   *
   * @return the new committed range; otherwise the future fails with an {@code ApiException} within
   *     a bounded time
   */
  CompletableFuture<TieredRange> raiseLogStart(TopicIdPartition id, int leaderEpoch, long offset);
}
