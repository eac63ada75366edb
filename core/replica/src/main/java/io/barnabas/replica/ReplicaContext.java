package io.barnabas.replica;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.replica.remote.RemoteLog;
import io.barnabas.replica.throttle.ReplicationQuotas;
import io.barnabas.world.Clock;
import io.barnabas.world.tasks.TaskBoard;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The objects that all replicas of a node share.
 *
 * @param image returns the newest metadata image
 * @param hungDiskGuard says whether the node refuses clients because of a hung disk
 */
public record ReplicaContext(
    int nodeId,
    Clock clock,
    TaskBoard tasks,
    Supplier<ClusterImage> image,
    RecordDeletions deletions,
    IsrProposer isrProposer,
    ReplicationQuotas throttles,
    HungDiskGuard hungDiskGuard,
    Supplier<Optional<RemoteLog>> remoteLog) {
  /**
   * Returns a broker's epoch in this node's metadata image, or -1 if the broker is not registered.
   */
  public long brokerEpoch(int broker) {
    return image.get().broker(broker).map(MetadataRecord.BrokerImage::epoch).orElse(-1L);
  }

  /** Whether the given epoch is that of the broker's current registration. */
  boolean isCurrentBrokerEpoch(int broker, long brokerEpoch) {
    return brokerEpoch != FollowerFetch.NO_BROKER_EPOCH && brokerEpoch == brokerEpoch(broker);
  }

  /**
   * Whether a broker may join the ISR: it is neither fenced nor shutting down, and the given epoch
   * is that of its current registration.
   */
  boolean mayJoinIsr(int broker, long brokerEpoch) {
    Optional<MetadataRecord.BrokerImage> known = image.get().broker(broker);
    return known.isPresent() && known.get().isActive() && brokerEpoch == known.get().epoch();
  }
}
