package io.barnabas.cluster.configs.alteration;

import java.util.Map;
import java.util.Set;

/**
 * The rules for the settings of one resource, such as a topic or a broker: their types, their
 * canonical form and their validation.
 */
interface ConfigTarget {
  /**
   * Returns whether the setting is a list that supports APPEND and SUBTRACT. Returns false for an
   * unknown setting.
   */
  default boolean isList(String name) {
    return false;
  }

  /**
   * Returns the effective value of a list setting, given the settings that the resource has of its
   * own.
   */
  default String valueOf(String name, Map<String, String> own) {
    throw new IllegalStateException(name + " is not a list");
  }

  /**
   * Returns the value in the canonical form in which it is stored. An invalid value is returned
   * unchanged.
   */
  String canonicalValue(String name, String value);

  /**
   * Validates the settings that the resource would have after a change.
   *
   * @param own all of the resource's own settings after the change
   * @param changed the names of the added, changed and removed settings
   * @throws org.apache.kafka.common.errors.ApiException if the settings are invalid
   */
  void validate(Map<String, String> own, Set<String> changed);
}
