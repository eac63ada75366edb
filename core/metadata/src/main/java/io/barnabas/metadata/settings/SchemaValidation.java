package io.barnabas.metadata.settings;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ReleaseLevels;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/** What a topic's leader does with a record whose schema ID is not of the topic's subject. */
public enum SchemaValidation {
  OFF,
  COUNT,
  REFUSE;

  public static final String OF_KEYS = "key.schema.validation";
  public static final String OF_VALUES = "value.schema.validation";

  /**
   * Returns the validation mode that a topic's own settings give for keys or values, depending on
   * the setting's name; OFF if it is not set.
   */
  public static SchemaValidation of(String name, Map<String, String> own) {
    return switch (own.getOrDefault(name, "").trim()) {
      case "count" -> COUNT;
      case "refuse" -> REFUSE;
      default -> OFF;
    };
  }

  public static boolean isAnyOn(Map<String, String> own) {
    return of(OF_KEYS, own) != OFF || of(OF_VALUES, own) != OFF;
  }

  /**
   * Refuses a topic's settings if they enable schema validation below the required feature level.
   * Nodes of earlier releases would validate nothing, and refuse every change of such a topic.
   */
  public static void checkLevel(ClusterImage image, Map<String, String> own) {
    if (isAnyOn(own) && Features.release(image) < ReleaseLevels.SCHEMA_VALIDATION) {
      throw new InvalidConfigurationException(
          "The settings %s and %s need level %s of %s."
              .formatted(OF_KEYS, OF_VALUES, ReleaseLevels.SCHEMA_VALIDATION, Features.RELEASE));
    }
  }

  static void define(ConfigDef d) {
    d.define(
        OF_VALUES,
        ConfigDef.Type.STRING,
        "off",
        ConfigDef.ValidString.in("off", "count", "refuse"),
        ConfigDef.Importance.LOW,
        "Whether values without a schema ID of the subject TOPIC-value are counted or refused."
            + " Needs schema.registry.listener.");
    d.define(
        OF_KEYS,
        ConfigDef.Type.STRING,
        "off",
        ConfigDef.ValidString.in("off", "count", "refuse"),
        ConfigDef.Importance.LOW,
        "The same for keys and the subject TOPIC-key.");
  }
}
