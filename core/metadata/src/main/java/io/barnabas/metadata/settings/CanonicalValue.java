package io.barnabas.metadata.settings;

import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * Normalizes a setting's value to its canonical form, such as {@code 7} for {@code 007}. Programs
 * then read a value in the form in which they would write it.
 */
public final class CanonicalValue {
  private CanonicalValue() {}

  /**
   * Returns the canonical form of a setting's value. The text is returned unchanged for a password,
   * an unknown setting or an invalid value; validation refuses the last two.
   */
  public static String of(ConfigDef definitions, String name, String value) {
    ConfigKey key = definitions.configKeys().get(name);
    if (key == null || key.type == ConfigDef.Type.PASSWORD) {
      return value;
    }
    try {
      @Nullable String plain =
          ConfigDef.convertToString(ConfigDef.parseType(name, value, key.type), key.type);
      return plain == null ? value : plain;
    } catch (ConfigException e) {
      return value;
    }
  }
}
