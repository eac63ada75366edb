package io.barnabas.settings;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.cluster.ClusterDefaults;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The default partition count and replication factor of new topics. They are declared here because
 * several features create topics.
 */
public final class NewTopicSettings {
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  public static final Setting<Integer> PARTITIONS =
      DECLARE
          .ofInt("num.partitions", 1, atLeast(1))
          .doc("The partitions of a topic that is created without a count.");
  public static final Setting<Integer> REPLICATION_FACTOR =
      DECLARE
          .ofInt("default.replication.factor", 1, between(1, Short.MAX_VALUE))
          .doc(
              "The replicas of a topic that is created without a count. If it is not given, 3 in a"
                  + " cluster of three brokers or more.");

  static final Declarations ALL = DECLARE.build();

  private NewTopicSettings() {}

  /** The given value of a replication factor, or else one that suits the size of the cluster. */
  public static int replicas(NodeSettings settings, Setting<Integer> factor, ClusterImage image) {
    return settings.values().ifGiven(factor).orElseGet(() -> defaultReplicas(factor, image));
  }

  /**
   * Returns the replication factor for when the setting is not given: the cluster-wide value that a
   * takeover from Kafka has stored, or else one that suits the number of brokers.
   */
  static int defaultReplicas(Setting<Integer> factor, ClusterImage image) {
    String kept =
        image.configsOf(new ConfigResource(ConfigResource.Type.BROKER, "")).get(factor.name());
    return kept == null ? ClusterDefaults.replicationFactor(image) : Integer.parseInt(kept);
  }
}
