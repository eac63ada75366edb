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
 * @param image returns the newest image
 * @param aside whether this node refuses clients where others can lead
 */
public record ReplicaContext(
    int nodeId,
    Clock clock,
    TaskBoard tasks,
    Supplier<ClusterImage> image,
    RecordDeletions deletions,
    IsrProposer isrProposer,
    ReplicationQuotas throttles,
    HungDiskGuard aside,
    Supplier<Optional<RemoteLog>> remoteLog) {
  /** The epoch of a broker's registration, as far as this node knows; -1 if it has none. */
  public long brokerEpoch(int broker) {
    return image.get().broker(broker).map(MetadataRecord.BrokerImage::epoch).orElse(-1L);
  }

  /** Whether this is the epoch of the broker's present registration. */
  boolean isProven(int broker, long brokerEpoch) {
    return brokerEpoch != FollowerFetch.NO_PROOF && brokerEpoch == brokerEpoch(broker);
  }

  /**
   * Whether a broker may be in the ISR: it is active, and the epoch is that of its present
   * registration.
   */
  boolean isEligible(int broker, long brokerEpoch) {
    Optional<MetadataRecord.BrokerImage> known = image.get().broker(broker);
    return known.isPresent() && known.get().isActive() && brokerEpoch == known.get().epoch();
  }
}
