package io.barnabas.metadata;

import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;

/**
 * The topic with the state of share partitions. Its records build on each other, so neither
 * compaction nor retention may remove any. Its coordinator deletes the obsolete ones.
 */
public final class ShareStateTopic {
  public static final String NAME = Topic.SHARE_GROUP_STATE_TOPIC_NAME;

  /** The first level of {@code barnabas.version} whose nodes have a share coordinator. */
  public static final short FIRST_RELEASE = 2;

  /** The settings that the topic must have itself. It does not inherit retention.bytes. */
  public static final Map<String, String> REQUIRED_SETTINGS =
      Map.of("cleanup.policy", "delete", "retention.ms", "-1");

  private ShareStateTopic() {}

  /** Whether a topic with these settings of its own keeps its records. */
  public static boolean isFit(Map<String, String> own) {
    return own.entrySet().containsAll(REQUIRED_SETTINGS.entrySet())
        && own.getOrDefault("retention.bytes", "-1").equals("-1");
  }

  /** The topic, if it exists, is fit and may be used. */
  public static Optional<TopicImage> find(ClusterImage image) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, NAME);
    return image
        .topicByName(NAME)
        .filter(_ -> mayBeUsed(image) && isFit(image.configsOf(resource)));
  }

  /**
   * Whether a topic of this name must be replaced. In the first release a client could create it
   * with any settings. It has never held the state of a share group.
   */
  public static boolean isInTheWay(ClusterImage image) {
    return mayBeUsed(image) && image.topicByName(NAME).isPresent() && find(image).isEmpty();
  }

  /** Whether all nodes can coordinate its partitions. */
  public static boolean mayBeUsed(ClusterImage image) {
    return Features.release(image) >= FIRST_RELEASE;
  }
}
