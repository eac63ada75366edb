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
   * The leader of a partition, as the cluster knows it.
   *
   * @param id -1 if the partition has no leader
   * @param epoch -1 if the partition is unknown, or its leader stands aside
   * @param endpoint the leader's address at the client's listener
   */
  public record Leader(
      int id, int epoch, Optional<MetadataRecord.Endpoint> endpoint, Optional<String> rack) {}

  private static final Leader UNKNOWN = new Leader(-1, -1, Optional.empty(), Optional.empty());

  private final Supplier<ClusterImage> images;
  private final IntPredicate absent;

  /**
   * Reads the leaders from the newest image.
   *
   * @param images returns that image, without waiting
   * @param absent the brokers that do not count as leaders, even if the image names them
   */
  public CurrentLeaders(Supplier<ClusterImage> images, IntPredicate absent) {
    this.images = images;
    this.absent = absent;
  }

  /** Finds the topic by its id, or by its name if the id is zero. */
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
