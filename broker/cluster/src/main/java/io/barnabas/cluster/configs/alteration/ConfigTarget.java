package io.barnabas.cluster.configs.alteration;

import java.util.Map;
import java.util.Set;

/** The settings that one resource can have. */
interface ConfigTarget {
  /** Whether elements can be added to a setting; false for an unknown setting. */
  default boolean isList(String name) {
    return false;
  }

  /** The value in effect of a setting that is a list. */
  default String valueOf(String name, Map<String, String> own) {
    throw new IllegalStateException(name + " is not a list");
  }

  /** A value in the form in which it is stored; unchanged if it is invalid. */
  String plain(String name, String value);

  /**
   * Checks the resource's new settings.
   *
   * @param own all its settings
   * @param changed the names of the added, changed and removed settings
   * @throws org.apache.kafka.common.errors.ApiException unless it can have these
   */
  void validate(Map<String, String> own, Set<String> changed);
}
