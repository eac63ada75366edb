package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** The types of values. Numbers are split into three, so that each value has exactly one type. */
enum JsonType {
  NULL,
  BOOLEAN,
  INTEGER,
  /** A number such as 1.0, which is an integer in all drafts except draft 4. */
  DECIMAL_INTEGER,
  FRACTION,
  STRING,
  ARRAY,
  OBJECT;

  /**
   * The types that the keyword {@code type} of a schema allows.
   *
   * @param ofUnknownName the types for a name that no draft has, which a stored schema may use
   */
  static Set<JsonType> declaredBy(JsonNode schema, Set<JsonType> ofUnknownName) {
    JsonNode names = schema.path("type");
    if (names.isMissingNode()) {
      return EnumSet.allOf(JsonType.class);
    }
    Set<JsonType> types = EnumSet.noneOf(JsonType.class);
    for (JsonNode name : names.isArray() ? names : List.of(names)) {
      types.addAll(
          switch (name.asText()) {
            case "null" -> EnumSet.of(NULL);
            case "boolean" -> EnumSet.of(BOOLEAN);
            case "integer" ->
                schema.has(Keywords.STRICT_INTEGERS)
                    ? EnumSet.of(INTEGER)
                    : EnumSet.of(INTEGER, DECIMAL_INTEGER);
            case "number" -> EnumSet.of(INTEGER, DECIMAL_INTEGER, FRACTION);
            case "string" -> EnumSet.of(STRING);
            case "array" -> EnumSet.of(ARRAY);
            case "object" -> EnumSet.of(OBJECT);
            default -> ofUnknownName;
          });
    }
    return types;
  }

  /** The types of the values that equal this one. For example, 1 equals 1.0. */
  static Set<JsonType> of(JsonNode value) {
    if (!value.isNumber()) {
      return EnumSet.of(valueOf(value.getNodeType().name()));
    }
    return value.decimalValue().stripTrailingZeros().scale() <= 0
        ? EnumSet.of(INTEGER, DECIMAL_INTEGER)
        : EnumSet.of(FRACTION);
  }

  /** Names types as a schema does, for a message. */
  static String describe(Set<JsonType> types) {
    return types.stream()
        .map(type -> type.nameAmong(types))
        .distinct()
        .collect(Collectors.joining(" or "));
  }

  private String nameAmong(Set<JsonType> types) {
    if (!isNumber()) {
      return name().toLowerCase(Locale.ROOT);
    }
    if (types.contains(FRACTION)) {
      return "number";
    }
    return types.contains(INTEGER) ? "integer" : "number (such as 1.0)";
  }

  boolean isNumber() {
    return this == INTEGER || this == DECIMAL_INTEGER || this == FRACTION;
  }
}
