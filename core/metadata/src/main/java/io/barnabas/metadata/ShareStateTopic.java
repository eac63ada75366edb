package io.barnabas.metadata;

import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;

/**
 * Describes {@code __share_group_state}, the internal topic with the state of share partitions. Its
 * records build on each other, so neither compaction nor retention may remove any. The share
 * coordinator deletes the obsolete ones.
 */
public final class ShareStateTopic {
  public static final String NAME = Topic.SHARE_GROUP_STATE_TOPIC_NAME;

  /** The first level of {@code barnabas.version} whose nodes have a share coordinator. */
  public static final short FIRST_RELEASE = 2;

  /**
   * The settings that must be set on the share state topic itself. retention.bytes is not among
   * them, because the topic does not inherit it from the cluster.
   */
  public static final Map<String, String> REQUIRED_SETTINGS =
      Map.of("cleanup.policy", "delete", "retention.ms", "-1");

  private ShareStateTopic() {}

  /**
   * Returns whether these topic-level settings are safe for the share state topic, so that neither
   * compaction nor retention removes its records.
   */
  public static boolean hasSafeSettings(Map<String, String> own) {
    return own.entrySet().containsAll(REQUIRED_SETTINGS.entrySet())
        && own.getOrDefault("retention.bytes", "-1").equals("-1");
  }

  /**
   * Returns the share state topic if it exists, has safe settings, and the cluster's feature level
   * allows its use.
   */
  public static Optional<TopicImage> find(ClusterImage image) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, NAME);
    return image
        .topicByName(NAME)
        .filter(_ -> mayBeUsed(image) && hasSafeSettings(image.configsOf(resource)));
  }

  /**
   * Returns whether a topic with the share state topic's name exists with unsafe settings, and must
   * be replaced. In the first release a client could create it with any settings; such a topic has
   * never held the state of a share group.
   */
  public static boolean existsWithUnsafeSettings(ClusterImage image) {
    return mayBeUsed(image) && image.topicByName(NAME).isPresent() && find(image).isEmpty();
  }

  /**
   * Returns whether the cluster's feature level guarantees that all nodes have a share coordinator.
   */
  public static boolean mayBeUsed(ClusterImage image) {
    return Features.release(image) >= FIRST_RELEASE;
  }
}
