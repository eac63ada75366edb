package io.barnabas.metadata;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.pcollections.HashTreePMap;
import org.pcollections.OrderedPSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * All that the cluster has agreed on, at one version. Immutable, and cheap to change: a new image
 * shares its unchanged parts with the old one.
 *
 * @param version how many batches of metadata records were applied
 * @param deletedTopics the IDs of the last {@link #MAX_DELETED_TOPICS} deleted topics, the oldest
 *     first. They tell a returning broker that it may delete its replicas of them
 * @param lastBrokerEpoch the highest that any broker had, so that no epoch is given out twice
 * @param controllers the nodes that may decide
 * @param activeController which of them decided last
 * @param nextProducerId the first producer id not given out yet
 * @param digest of all of this but the version: two images are equal if and, but for one chance in
 *     2^64, only if their digests are, on whatever node and in whatever release
 */
public record ClusterImage(
    long version,
    String clusterId,
    PMap<String, Uuid> topicIds,
    PMap<Uuid, TopicImage> topics,
    PSet<Uuid> deletedTopics,
    PMap<Integer, MetadataRecord.BrokerImage> brokers,
    long lastBrokerEpoch,
    PMap<Integer, MetadataRecord.ControllerImage> controllers,
    ActiveController activeController,
    PMap<ConfigResource, PMap<String, String>> configs,
    PMap<String, Short> features,
    SecurityImage security,
    BalancerImage balancer,
    MirrorsImage mirrors,
    long nextProducerId,
    long digest) {

  /**
   * The controller that decides.
   *
   * @param id the node, -1 before the first
   * @param epoch the quorum's; only grows
   */
  public record ActiveController(int id, int epoch) {
    /** Before the first controller has decided anything. */
    public static final ActiveController NONE = new ActiveController(-1, 0);
  }

  /** All nodes must forget the same IDs, so a release cannot change this without a new level. */
  static final int MAX_DELETED_TOPICS = 5_000;

  /** In which format {@link #digest} is; only digests of one format can be compared. */
  public static final byte DIGEST_FORMAT = ImageDigest.FORMAT;

  /** The image of a cluster to which nothing has happened yet. */
  public static ClusterImage empty(String clusterId) {
    ClusterImage nothing =
        new ClusterImage(
            0,
            clusterId,
            HashTreePMap.empty(),
            HashTreePMap.empty(),
            OrderedPSet.empty(),
            HashTreePMap.empty(),
            0,
            HashTreePMap.empty(),
            ActiveController.NONE,
            HashTreePMap.empty(),
            HashTreePMap.empty(),
            SecurityImage.EMPTY,
            BalancerImage.EMPTY,
            MirrorsImage.EMPTY,
            0,
            0);
    return new ImageChange(nothing, ImageDigest.of(nothing)).result(0);
  }

  /** The same under another version. */
  public ClusterImage atVersion(long other) {
    return new ImageChange(this, digest).result(other);
  }

  public Optional<TopicImage> topicByName(String name) {
    return Optional.ofNullable(topicIds.get(name)).flatMap(this::topicById);
  }

  public Optional<TopicImage> topicById(Uuid id) {
    return Optional.ofNullable(topics.get(id));
  }

  public Optional<PartitionImage> partition(Uuid topicId, int partition) {
    return topicById(topicId).map(topic -> topic.partitions().get(partition));
  }

  public Optional<MetadataRecord.BrokerImage> broker(int id) {
    return Optional.ofNullable(brokers.get(id));
  }

  /** The settings of a topic or broker that are not at their defaults. */
  public Map<String, String> configsOf(ConfigResource resource) {
    PMap<String, String> found = configs.get(resource);
    return found == null ? Map.of() : found;
  }

  /**
   * This image after a batch of metadata records, one version on.
   *
   * @throws IllegalStateException if a metadata record speaks of a topic, partition or broker that
   *     is not there, or creates one that exists
   */
  public ClusterImage apply(List<MetadataRecord> records) {
    ImageChange change = new ImageChange(this, digest);
    records.forEach(change::apply);
    return change.result(version + 1);
  }
}
