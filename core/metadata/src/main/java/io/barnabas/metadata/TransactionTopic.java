package io.barnabas.metadata;

import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;

/**
 * Describes {@code __transaction_state}, the internal topic with the state of transactions. It must
 * be compacted, because retention would delete the state of open transactions.
 */
public final class TransactionTopic {
  public static final String NAME = Topic.TRANSACTION_STATE_TOPIC_NAME;
  private static final String CLEANUP_POLICY = "cleanup.policy";
  private static final String COMPACT = "compact";

  /** The first level of {@code barnabas.version} whose nodes know of transactions. */
  private static final short FIRST_RELEASE = 1;

  private TransactionTopic() {}

  /**
   * Returns whether these topic-level settings are safe for the transaction state topic: its
   * cleanup policy must be exactly "compact".
   */
  public static boolean hasSafeSettings(Map<String, String> own) {
    return COMPACT.equals(own.get(CLEANUP_POLICY));
  }

  /** Returns the transaction state topic if it exists and is compacted. */
  public static Optional<TopicImage> find(ClusterImage image) {
    return image.topicByName(NAME).filter(_ -> hasSafeSettings(ownSettings(image)));
  }

  /**
   * Returns whether a topic with the transaction state topic's name exists but is not compacted,
   * and must be replaced. In the first release a client's Metadata request could create such a
   * topic; it has never held a transaction.
   */
  public static boolean existsWithUnsafeSettings(ClusterImage image) {
    return image.topicByName(NAME).isPresent() && find(image).isEmpty();
  }

  private static Map<String, String> ownSettings(ClusterImage image) {
    return image.configsOf(new ConfigResource(ConfigResource.Type.TOPIC, NAME));
  }

  /**
   * Returns whether the cluster's feature level allows transactions. Nodes of the first release
   * would load the offsets of aborted transactions as committed.
   */
  public static boolean mayBeUsed(ClusterImage image) {
    return mayBeUsed(Features.release(image));
  }

  static boolean mayBeUsed(short release) {
    return release >= FIRST_RELEASE;
  }
}
