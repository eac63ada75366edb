package io.barnabas.metadata.settings;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.ConfigChanged;
import io.barnabas.metadata.MetadataRecord.FeatureRange;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.PolicyViolationException;

/**
 * Refuses changes of the {@code _schemas} topic that could lose schemas, after which the registry
 * would reuse their IDs. The protection applies while a registered broker has a registry, and not
 * to a mirror's copy.
 */
public final class SchemasProtection {
  public static final String TOPIC = "_schemas";

  /**
   * The pseudo feature that a broker with a schema registry lists in its registration, so that
   * dedicated controllers know about the registry too.
   */
  public static final FeatureRange REGISTRY =
      new FeatureRange("barnabas.schema.registry", (short) 0, (short) 1);

  /**
   * The name of the topic setting that disables the protection of {@code _schemas}. It is stored
   * only for that purpose, so that other registries and Kafka can normally copy all of the topic's
   * settings.
   */
  public static final String SETTING = "schema.registry.protection.enable";

  private static final String POLICY = "cleanup.policy";
  private static final String UNCLEAN = "unclean.leader.election.enable";
  private static final String FLUSH = "flush.messages";
  private static final ConfigResource RESOURCE =
      new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);

  private SchemasProtection() {}

  /**
   * Throws if the topic is the protected {@code _schemas} topic.
   *
   * @param change describes the refused change as the start of a sentence, such as "Deleting it"
   * @throws PolicyViolationException with a message for the operator
   */
  public static void check(ClusterImage image, TopicImage topic, String change) {
    Optional<String> refusal = refusal(image, topic, change);
    if (refusal.isPresent()) {
      throw new PolicyViolationException(refusal.get());
    }
  }

  /**
   * Returns the error message for a change of the protected {@code _schemas} topic; empty if the
   * topic is not protected.
   */
  public static Optional<String> refusal(ClusterImage image, TopicImage topic, String change) {
    return isOfRegistry(image, topic) && image.mirrors().topic(topic.id()).isEmpty()
        ? Optional.of(
            ("The schema registry uses %s. %s can lose schemas, and their IDs would then name"
                    + " others. To do it anyway, first set %s=false for this topic.")
                .formatted(TOPIC, change, SETTING))
        : Optional.empty();
  }

  /**
   * Returns the records that give a mirrored {@code _schemas} topic safe fsync and election
   * settings when it is promoted. A mirror does not copy them, and the copy could have been given
   * weaker ones while it was unprotected.
   */
  public static List<MetadataRecord> settingsAtPromotion(ClusterImage image, TopicImage topic) {
    return isOfRegistry(image, topic)
        ? List.of(
            new ConfigChanged(RESOURCE, FLUSH, Optional.of("1")),
            new ConfigChanged(RESOURCE, UNCLEAN, Optional.of("false")))
        : List.of();
  }

  /**
   * Returns whether the topic is {@code _schemas}, a broker runs a registry, and the protection is
   * not disabled. A topic with several partitions does not count, because the registry never starts
   * writing to it.
   */
  private static boolean isOfRegistry(ClusterImage image, TopicImage topic) {
    return topic.name().equals(TOPIC)
        && topic.partitions().size() == 1
        && !has(image.configsOf(RESOURCE), SETTING, "false")
        && image.brokers().values().stream().anyMatch(it -> it.features().contains(REGISTRY));
  }

  /**
   * Refuses a change of the protected {@code _schemas} topic's settings that could lose schemas:
   * another cleanup policy, unclean elections, or deferred fsyncs. Its records cannot be deleted
   * while it is only compacted.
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
    // After a downgrade, a topic without a value of its own would have the cluster's.
    if ((has(before, UNCLEAN, "false") && !has(after, UNCLEAN, "false"))
        || (!has(before, UNCLEAN, "true") && has(after, UNCLEAN, "true"))) {
      image.topicByName(name).ifPresent(topic -> check(image, topic, "An unclean election"));
    }
    if (TopicSettings.number(FLUSH, after, Map.of())
        > TopicSettings.number(FLUSH, before, Map.of())) {
      image.topicByName(name).ifPresent(topic -> check(image, topic, "A higher " + FLUSH));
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
