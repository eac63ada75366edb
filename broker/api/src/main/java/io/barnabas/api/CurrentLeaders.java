package io.barnabas.api;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/**
 * Finds the leader of a partition, for responses that send a client to the right broker (KIP-951).
 * Thread-safe.
 */
public final class CurrentLeaders {
  /**
   * A partition's leader according to the cluster metadata.
   *
   * @param id -1 if the partition has no leader
   * @param epoch -1 if the partition is unknown, or if its leader refuses requests because of a
   *     hung disk
   * @param endpoint the leader's address on the listener that the client uses
   */
  public record Leader(
      int id, int epoch, Optional<MetadataRecord.Endpoint> endpoint, Optional<String> rack) {}

  private static final Leader UNKNOWN = new Leader(-1, -1, Optional.empty(), Optional.empty());

  private final Supplier<ClusterImage> images;
  private final IntPredicate absent;

  /**
   * Creates a lookup that reads leaders from the newest metadata image.
   *
   * @param images returns the newest image without blocking
   * @param absent tells which brokers must not be reported as leaders, even if the image names them
   */
  public CurrentLeaders(Supplier<ClusterImage> images, IntPredicate absent) {
    this.images = images;
    this.absent = absent;
  }

  /**
   * Returns a partition's leader with its address on the given listener. The topic is looked up by
   * ID, or by name if the ID is zero.
   */
  public Leader leader(Uuid topicId, String topic, int partition, String listener) {
    ClusterImage image = images.get();
    Optional<TopicImage> found =
        topicId.equals(Uuid.ZERO_UUID) ? image.topicByName(topic) : image.topicById(topicId);
    PartitionImage state = found.map(t -> t.partitions().get(partition)).orElse(null);
    if (state == null || absent.test(state.leader())) {
      return UNKNOWN;
    }
    MetadataRecord.BrokerImage broker = image.brokers().get(state.leader());
    if (broker == null) {
      return new Leader(state.leader(), state.leaderEpoch(), Optional.empty(), Optional.empty());
    }
    Optional<MetadataRecord.Endpoint> endpoint =
        broker.endpoints().stream().filter(e -> e.listener().equals(listener)).findFirst();
    return new Leader(state.leader(), state.leaderEpoch(), endpoint, broker.rack());
  }
}
