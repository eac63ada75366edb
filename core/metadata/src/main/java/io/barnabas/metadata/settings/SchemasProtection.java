package io.barnabas.metadata.settings;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord.FeatureRange;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.TopicImage;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.PolicyViolationException;

/**
 * Refuses the changes of {@code _schemas} after which a registry would give out its IDs again. It
 * applies while a registered broker has a registry, and not to a mirror's copy.
 */
public final class SchemasProtection {
  public static final String TOPIC = "_schemas";

  /** A broker with a registry registers with it, so that dedicated controllers know too. */
  public static final FeatureRange REGISTRY =
      new FeatureRange("barnabas.schema.registry", (short) 0, (short) 1);

  /** Stored only to end the protection. So other registries and Kafka can copy all settings. */
  private static final String SETTING = "schema.registry.protection.enable";

  private static final String POLICY = "cleanup.policy";
  private static final String UNCLEAN = "unclean.leader.election.enable";

  private SchemasProtection() {}

  /**
   * Refuses a change if the topic is protected. The registry does not begin to write one with
   * several partitions.
   *
   * @param change begins the sentence, as in "Deleting it"
   * @throws PolicyViolationException with a sentence for the operator
   */
  public static void check(ClusterImage image, TopicImage topic, String change) {
    if (topic.name().equals(TOPIC)
        && topic.partitions().size() == 1
        && image.mirrors().topic(topic.id()).isEmpty()
        && !has(
            image.configsOf(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC)), SETTING, "false")
        && image.brokers().values().stream().anyMatch(it -> it.features().contains(REGISTRY))) {
      throw new PolicyViolationException(
          ("The schema registry uses %s. %s can lose schemas, and their IDs would then name others."
                  + " To do it anyway, first set %s=false for this topic.")
              .formatted(TOPIC, change, SETTING));
    }
  }

  /**
   * Checks a change of a topic's own settings. Records cannot be deleted while it is only
   * compacted.
   */
  public static void checkChange(
      ClusterImage image, String name, Map<String, String> before, Map<String, String> after) {
    if (after.containsKey(SETTING) && Features.release(image) < ReleaseLevels.SCHEMA_VALIDATION) {
      throw new InvalidConfigurationException(
          ("The setting %s needs level %s of %s. Until then, remove schema.registry.listener from"
                  + " all brokers instead.")
              .formatted(SETTING, ReleaseLevels.SCHEMA_VALIDATION, Features.RELEASE));
    }
    if (has(before, POLICY, "compact") && !has(after, POLICY, "compact")) {
      image.topicByName(name).ifPresent(topic -> check(image, topic, "Another " + POLICY));
    }
    // Without a value of its own, the topic has the cluster's.
    if ((has(before, UNCLEAN, "false") && !has(after, UNCLEAN, "false"))
        || (!has(before, UNCLEAN, "true") && has(after, UNCLEAN, "true"))) {
      image.topicByName(name).ifPresent(topic -> check(image, topic, "An unclean election"));
    }
  }

  private static boolean has(Map<String, String> own, String setting, String value) {
    return own.getOrDefault(setting, "").trim().equalsIgnoreCase(value);
  }

  static void define(ConfigDef d) {
    d.defineInternal(
        SETTING,
        ConfigDef.Type.BOOLEAN,
        true,
        null,
        ConfigDef.Importance.LOW,
        "Whether the schema registry keeps _schemas from being deleted or changed.");
  }
}
