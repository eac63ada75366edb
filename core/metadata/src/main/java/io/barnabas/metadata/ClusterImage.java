package io.barnabas.metadata;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.pcollections.HashTreePMap;
import org.pcollections.IntTreePMap;
import org.pcollections.OrderedPSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * The whole cluster metadata at one version. Immutable, and cheap to change: a new image shares its
 * unchanged parts with the old one.
 *
 * @param version the number of batches of metadata records that have been applied
 * @param collidableNames the sorted topic names with a dot or an underscore, by {@link
 *     #collisionKey}
 * @param deletedTopics the IDs of the last {@link #MAX_DELETED_TOPICS} deleted topics, the oldest
 *     first. They tell a returning broker that it may delete its replicas of them
 * @param lastBrokerEpoch the highest epoch that any broker has had, so that no epoch is assigned
 *     twice
 * @param controllers the registered nodes that may become the active controller
 * @param activeController the controller that decided last
 * @param nextProducerId the first producer ID that has not been allocated
 * @param digest a hash of everything but the version. Equal content has equal digests on every node
 *     and in every release, and different content collides with a probability of 2^-64
 */
public record ClusterImage(
    long version,
    String clusterId,
    PMap<String, Uuid> topicIds,
    TopicMap topics,
    PMap<Integer, List<String>> collidableNames,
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
   * Identifies the active controller.
   *
   * @param id its node ID; -1 before the first controller has become active
   * @param epoch the quorum's epoch in which it became active, which only grows
   */
  public record ActiveController(int id, int epoch) {
    /** The placeholder for the active controller before any controller has become active. */
    public static final ActiveController NONE = new ActiveController(-1, 0);
  }

  /**
   * How many IDs of deleted topics the image remembers. All nodes must forget the same IDs, so a
   * release cannot change this without a new feature level.
   */
  static final int MAX_DELETED_TOPICS = 5_000;

  /**
   * The version of the algorithm that computes the image's {@link #digest}. Only digests of the
   * same format can be compared.
   */
  public static final byte DIGEST_FORMAT = ImageDigest.FORMAT;

  /** Returns the image of a new cluster, at version 0 and without any metadata. */
  public static ClusterImage empty(String clusterId) {
    ClusterImage nothing =
        new ClusterImage(
            0,
            clusterId,
            HashTreePMap.empty(),
            TopicMap.EMPTY,
            IntTreePMap.empty(),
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

  /** Returns a copy of this image with another version number. */
  public ClusterImage atVersion(long other) {
    return new ImageChange(this, digest).result(other);
  }

  public Optional<TopicImage> topicByName(String name) {
    return Optional.ofNullable(topicIds.get(name)).flatMap(this::topicById);
  }

  public Optional<TopicImage> topicById(Uuid id) {
    return Optional.ofNullable(topics.get(id));
  }

  /** Returns a topic whose name equals this one if dots and underscores count as the same. */
  public Optional<String> collidingTopic(String name) {
    return collidableNames.getOrDefault(collisionKey(name), List.of()).stream()
        .filter(other -> Topic.hasCollision(name, other))
        .findFirst();
  }

  /**
   * Colliding names have the same key. It is a hash, so that no second name is kept in the heap.
   */
  static int collisionKey(String name) {
    return Topic.unifyCollisionChars(name).hashCode();
  }

  public Optional<PartitionImage> partition(Uuid topicId, int partition) {
    return topicById(topicId).map(topic -> topic.partitions().get(partition));
  }

  public Optional<MetadataRecord.BrokerImage> broker(int id) {
    return Optional.ofNullable(brokers.get(id));
  }

  /**
   * Returns the settings that are explicitly set for a topic, broker or other resource; empty if
   * there are none.
   */
  public Map<String, String> configsOf(ConfigResource resource) {
    PMap<String, String> found = configs.get(resource);
    return found == null ? Map.of() : found;
  }

  /**
   * Returns the image that results from applying a batch of metadata records. Its version is one
   * higher.
   *
   * @throws IllegalStateException if a record refers to a topic, partition or broker that does not
   *     exist, or creates one that does
   */
  public ClusterImage apply(List<MetadataRecord> records) {
    ImageChange change = new ImageChange(this, digest);
    records.forEach(change::apply);
    return change.result(version + 1);
  }
}
