package io.barnabas.metadata;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The levels of {@code barnabas.version} at which features and topic settings become available. A
 * cluster keeps them out of its metadata until it has reached the level of the release that
 * introduced them. The levels of record kinds and layouts are in {@link RecordLayouts}.
 */
public final class ReleaseLevels {
  /** The first feature level at which a cluster may have delegation tokens. */
  public static final short DELEGATION_TOKENS = 1;

  /**
   * The first feature level at which the times and causes of changes are stored, and the cluster
   * keeps an event history.
   */
  public static final short HISTORY = 2;

  /**
   * The first feature level at which the cluster metadata stores the balancer's state, the {@link
   * BalancerImage}.
   */
  public static final short BALANCER = 2;

  /** The first feature level at which the cluster remembers the IDs of deleted topics. */
  public static final short DELETED_TOPICS = 4;

  /** The first feature level at which a cluster may have share groups. */
  public static final short SHARE_GROUPS = 2;

  /** The first feature level at which a cluster may have mirrors. */
  public static final short MIRRORS = 2;

  /**
   * The first feature level at which mirrors store gaps, the offsets and settings of the source's
   * groups, and what a promotion is to do with offsets.
   */
  public static final short MIRROR_MEMORY = 4;

  /** The first feature level at which topics may use tiered storage. */
  public static final short TIERED_STORAGE = 2;

  /**
   * The first feature level at which facts about the bucket are stored as hidden settings of {@link
   * RemoteSegmentsTopic#RESOURCE}.
   */
  public static final short BUCKET_FACTS = 4;

  /**
   * The first feature level at which every coordinator of remote segments can list lost segments
   * again.
   */
  public static final short RELISTING = 4;

  /** The first feature level at which topics may have the schema IDs of their records validated. */
  public static final short SCHEMA_VALIDATION = 3;

  /**
   * The first feature level at which the schema registry writes contexts, aliases and further
   * configs.
   */
  public static final short SCHEMA_CONTEXTS = 4;

  /**
   * The first feature level at which the metadata stores each replica's health and generation, and
   * crashed replicas are compared before one is elected.
   */
  public static final short REPLICA_HEALTH = 4;

  /** The first feature level at which leaders stream records to their in-sync followers. */
  public static final short STREAMED_REPLICATION = 4;

  /**
   * The first feature level at which a topic may store any value of the compression levels,
   * preallocation and similar tuning settings.
   */
  private static final short STORAGE_TUNING = 3;

  /**
   * The only values that each tuning setting may have below feature level {@link #STORAGE_TUNING};
   * none if earlier releases did not know the setting. Their controllers refuse every change of a
   * topic that has another value.
   */
  private static final Map<String, Set<String>> EARLIER_TUNING =
      Map.of(
          "compression.gzip.level", Set.of("-1"),
          "compression.lz4.level", Set.of("9"),
          "compression.zstd.level", Set.of("3"),
          "preallocate", Set.of("false"),
          "internal.segment.bytes", Set.of(),
          "schema.registry.protection.enable", Set.of(),
          "key.schema.validation", Set.of(),
          "value.schema.validation", Set.of());

  /**
   * The first feature level at which the balancer stores what it has changed to replace lost
   * replicas and voters, and for how long a voter has been silent. Dedicated controllers can be in
   * maintenance from this level on.
   */
  public static final short BALANCER_MEMORY = 3;

  /**
   * The topic settings that were introduced with feature level 1. At that level each can have only
   * its default, so nothing is lost by not storing it. Controllers of the first release refuse
   * every change of a topic that has one.
   */
  private static final Set<String> TOPIC_SETTINGS =
      Set.of(
          "compression.gzip.level",
          "compression.lz4.level",
          "compression.zstd.level",
          "errors.deadletterqueue.group.enable",
          "local.retention.bytes",
          "local.retention.ms",
          "remote.copy.lag.bytes",
          "remote.copy.lag.ms",
          "remote.log.copy.disable",
          "remote.log.delete.on.disable",
          "remote.storage.enable");

  private ReleaseLevels() {}

  /**
   * Returns whether the cluster's feature level allows the balancer to execute moves and keep
   * brokers in maintenance.
   */
  public static boolean hasBalancer(ClusterImage image) {
    return Features.release(image) >= BALANCER;
  }

  /**
   * Returns whether the cluster's feature level lets the balancer store displaced pins and the
   * state of voters ({@link #BALANCER_MEMORY}).
   */
  public static boolean hasBalancerMemory(ClusterImage image) {
    return Features.release(image) >= BALANCER_MEMORY;
  }

  /**
   * Returns whether the cluster's feature level allows storing facts about the bucket in the
   * metadata ({@link #BUCKET_FACTS}).
   */
  public static boolean hasBucketFacts(ClusterImage image) {
    return Features.release(image) >= BUCKET_FACTS;
  }

  /**
   * Returns whether the cluster's feature level lets mirrors store gaps and the source's groups
   * ({@link #MIRROR_MEMORY}).
   */
  public static boolean hasMirrorMemory(ClusterImage image) {
    return Features.release(image) >= MIRROR_MEMORY;
  }

  /**
   * Returns whether the cluster's feature level stores each replica's health and generation ({@link
   * #REPLICA_HEALTH}).
   */
  public static boolean hasReplicaHealth(ClusterImage image) {
    return Features.release(image) >= REPLICA_HEALTH;
  }

  /**
   * Returns whether the active controller runs a release that can elect a follower by comparing the
   * replicas' logs.
   */
  public static boolean comparesLogs(ClusterImage image) {
    return hasReplicaHealth(image)
        || Stream.ofNullable(image.controllers().get(image.activeController().id()))
            .flatMap(controller -> controller.features().stream())
            .anyMatch(range ->
                range.name().equals(Features.RELEASE) && range.maxLevel() >= REPLICA_HEALTH);
  }

  /**
   * Removes from a map of topic settings those that the cluster's feature level does not allow to
   * be stored yet.
   */
  public static void removeSettingsAboveLevel(
      ClusterImage image, Map<String, String> topicSettings) {
    if (Features.release(image) < 1) {
      topicSettings.keySet().removeAll(TOPIC_SETTINGS);
    }
    if (Features.release(image) < STORAGE_TUNING) {
      topicSettings.entrySet().removeIf(ReleaseLevels::isNewerTuning);
    }
  }

  /**
   * Returns a sentence for the operator that says why the cluster cannot be downgraded to a feature
   * level; empty if it can.
   */
  public static Optional<String> downgradeObstacle(ClusterImage image, short level) {
    if (RecordLayouts.ALL.hasNewerThan(level, Features.release(image))) {
      return Optional.of(
          "The cluster's metadata may have records that nodes of level %s cannot read."
              .formatted(level));
    }
    Optional<String> tuned = level < STORAGE_TUNING ? tuningOfATopic(image) : Optional.empty();
    if (tuned.isPresent()) {
      return Optional.of(
          "Delete the setting %s first: nodes of level %s refuse it."
              .formatted(tuned.get(), level));
    }
    if (level < 1 && TransactionTopic.find(image).isPresent()) {
      return Optional.of(
          "The cluster has had transactions: nodes of level 0 would take the offsets of aborted"
              + " ones as committed.");
    }
    if (level < DELEGATION_TOKENS && image.security().hadDelegationTokens()) {
      return Optional.of(
          "The cluster has had delegation tokens: nodes of level 0 cannot read its metadata.");
    }
    Set<String> topics = new TreeSet<>();
    image
        .configs()
        .forEach((resource, settings) -> {
          if (resource.type() == ConfigResource.Type.TOPIC
              && settings.keySet().stream().anyMatch(TOPIC_SETTINGS::contains)) {
            topics.add(resource.name());
          }
        });
    return level > 0 || topics.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Delete the settings %s of the topic %s first: nodes of level 0 do not know them."
                .formatted(new TreeSet<>(TOPIC_SETTINGS), topics.iterator().next()));
  }

  private static boolean isNewerTuning(Map.Entry<String, String> setting) {
    Set<String> earlier = EARLIER_TUNING.get(setting.getKey());
    return earlier != null && !earlier.contains(setting.getValue().trim().toLowerCase(Locale.ROOT));
  }

  private static Optional<String> tuningOfATopic(ClusterImage image) {
    return image.configs().entrySet().stream()
        .filter(each -> each.getKey().type() == ConfigResource.Type.TOPIC)
        .flatMap(topic ->
            topic.getValue().entrySet().stream()
                .filter(ReleaseLevels::isNewerTuning)
                .map(it -> "%s of the topic %s".formatted(it.getKey(), topic.getKey().name())))
        .min(String::compareTo);
  }
}
