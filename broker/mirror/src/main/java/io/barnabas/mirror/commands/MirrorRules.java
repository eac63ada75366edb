package io.barnabas.mirror.commands;

import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.settings.TieredTopicSettings;
import io.barnabas.metadata.settings.TopicSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.internals.Topic;

/** Which of a source's topics, settings and ACLs a mirror copies. */
public final class MirrorRules {
  /**
   * The topic settings that are never copied, because they depend on the cluster's size and disks.
   */
  private static final Set<String> OF_CLUSTER =
      Set.of(
          "min.insync.replicas",
          "unclean.leader.election.enable",
          "flush.messages",
          "flush.ms",
          "schema.registry.protection.enable",
          "leader.replication.throttled.replicas",
          "follower.replication.throttled.replicas");

  /** The settings that decide which records a topic keeps. */
  public static final List<String> OF_RETENTION =
      List.of(
          "cleanup.policy",
          "retention.ms",
          "retention.bytes",
          "delete.retention.ms",
          "min.compaction.lag.ms",
          "max.compaction.lag.ms");

  /** The topic settings with which no record is ever deleted. */
  public static final Map<String, String> KEEPS_ALL =
      Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1");

  /** The topic settings that decide which records a topic accepts, and in which form. */
  private static final Set<String> OF_RECORDS =
      Set.of(
          "max.message.bytes",
          "compression.type",
          "message.timestamp.type",
          "message.timestamp.before.max.ms",
          "message.timestamp.after.max.ms");

  private MirrorRules() {}

  /** Whether a topic belongs to its cluster, and is never copied. */
  public static boolean isInternal(String topic) {
    return TopicImage.isInternal(topic)
        || topic.equals(Topic.CLUSTER_METADATA_TOPIC_NAME)
        || topic.equals("__remote_log_metadata");
  }

  /** Whether a mirror leaves a setting of its topics to the operator of this cluster. */
  static boolean isClusterSpecific(String setting) {
    return OF_CLUSTER.contains(setting) || TieredTopicSettings.isTieringSetting(setting);
  }

  /**
   * Returns whether a setting is copied even if the source's topic only inherits it as a default,
   * provided that this cluster's default differs.
   */
  public static boolean isCopiedEvenIfDefault(String setting) {
    return OF_RETENTION.contains(setting) || OF_RECORDS.contains(setting);
  }

  /** Why a topic's setting is not copied, as a sentence. */
  public static Optional<String> whyLeftOut(String setting, String value) {
    return isClusterSpecific(setting)
        ? Optional.of(setting + " is not copied: this cluster's own value applies.")
        : TopicSettings.refusal(setting, value);
  }

  /** Why an ACL is not copied, as a sentence. */
  public static Optional<String> whyLeftOut(AclBinding acl) {
    return switch (acl.pattern().resourceType()) {
      case TOPIC, GROUP, TRANSACTIONAL_ID -> Optional.empty();
      default ->
          Optional.of("ACLs on the cluster, on users and on delegation tokens are not copied.");
    };
  }
}
