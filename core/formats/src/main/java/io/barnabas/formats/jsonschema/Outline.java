package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What usually tells the alternatives of a schema apart: their types and their constants. Comparing
 * two outlines is cheap, which matters because a oneOf needs it for each pair of alternatives.
 *
 * @param values the texts of all possible values, if they are few
 * @param discriminators the same for each required property that has few possible values
 */
record Outline(
    Set<JsonType> types, Optional<Set<String>> values, Map<String, Set<String>> discriminators) {
  private static final int MAX_VALUES = 16;

  static Outline of(Conjunction schema) {
    Map<String, Set<String>> discriminators = new HashMap<>();
    if (schema.types().contains(JsonType.OBJECT)) {
      for (String name : schema.required()) {
        fewValues(schema.of(schema.schemasOfProperty(name)))
            .ifPresent(it -> discriminators.put(name, it));
      }
    }
    return new Outline(schema.types(), fewValues(schema), discriminators);
  }

  private static Optional<Set<String>> fewValues(Conjunction schema) {
    return schema.valuesOfKeyword("enum").stream()
            .map(JsonNode::size)
            .anyMatch(size -> size > MAX_VALUES)
        ? Optional.empty()
        : schema.values().map(Map::keySet);
  }

  /** Whether no value of this type fits both outlines. */
  boolean isDisjointFrom(Outline other, JsonType type) {
    if (!other.types.contains(type)
        || (values.isPresent()
            && other.values.isPresent()
            && Collections.disjoint(values.get(), other.values.get()))) {
      return true;
    }
    for (Map.Entry<String, Set<String>> own : discriminators.entrySet()) {
      Set<String> others = other.discriminators.get(own.getKey());
      if (type == JsonType.OBJECT
          && others != null
          && Collections.disjoint(own.getValue(), others)) {
        return true;
      }
    }
    return false;
  }

  /** Grows with the heap that this takes, and with the work of comparing it. */
  int size() {
    return 1
        + values.map(Set::size).orElse(0)
        + discriminators.values().stream().mapToInt(Set::size).sum();
  }
}
