package io.barnabas.admin.declared;

import java.util.List;
import java.util.Map;

/**
 * A node of a YAML document. Scalars stay text, so that {@code no} and {@code 010} can be names.
 */
sealed interface YamlNode {
  record Scalar(String text) implements YamlNode {}

  record Sequence(List<AtLine> items) implements YamlNode {}

  /** A mapping, whose entries are in the order of the file and have the lines of their keys. */
  record Mapping(Map<String, AtLine> entries) implements YamlNode {}

  /** A node and its line. The first line is 1. */
  record AtLine(int line, YamlNode node) {}

  /** Whether this is one of YAML's spellings of a missing value. */
  default boolean isNull() {
    return this instanceof Scalar(String text) && text.matches("|~|null|Null|NULL");
  }
}
