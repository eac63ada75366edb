package io.barnabas.metadata;

import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;

/**
 * The topic with the state of transactions. It must be compacted, or it would forget transactions
 * that are open.
 */
public final class TransactionTopic {
  public static final String NAME = Topic.TRANSACTION_STATE_TOPIC_NAME;
  private static final String CLEANUP_POLICY = "cleanup.policy";
  private static final String COMPACT = "compact";

  /** The first level of {@code barnabas.version} whose nodes know of transactions. */
  private static final short FIRST_RELEASE = 1;

  private TransactionTopic() {}

  /** Whether a topic with these settings of its own keeps its records. */
  public static boolean isFit(Map<String, String> own) {
    return COMPACT.equals(own.get(CLEANUP_POLICY));
  }

  /** The topic, if it is there and fit. */
  public static Optional<TopicImage> find(ClusterImage image) {
    return image.topicByName(NAME).filter(_ -> isFit(ownSettings(image)));
  }

  /**
   * Whether a topic of this name exists and is not fit. In the first release a client's Metadata
   * request could create such a topic. It has never held a transaction.
   */
  public static boolean isInTheWay(ClusterImage image) {
    return image.topicByName(NAME).isPresent() && find(image).isEmpty();
  }

  private static Map<String, String> ownSettings(ClusterImage image) {
    return image.configsOf(new ConfigResource(ConfigResource.Type.TOPIC, NAME));
  }

  /**
   * Whether transactions may begin. Nodes of the first release would load the offsets of aborted
   * ones as committed.
   */
  public static boolean mayBeUsed(ClusterImage image) {
    return mayBeUsed(Features.release(image));
  }

  static boolean mayBeUsed(short release) {
    return release >= FIRST_RELEASE;
  }
}
