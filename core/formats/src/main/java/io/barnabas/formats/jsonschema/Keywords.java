package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The keywords that decide which values a schema accepts. All others are annotations. */
final class Keywords {
  /** The internal keyword that {@link Bundle} adds in draft 4, where 1.0 is not an integer. */
  static final String STRICT_INTEGERS = "x-strict-integers";

  /**
   * The internal keyword that {@link Bundle} adds from draft 2020-12 on, where {@code contains}
   * evaluates items.
   */
  static final String CONTAINS_EVALUATES = "x-contains-evaluates";

  /**
   * The internal keyword in which {@link Bundle} stores the address of a missing schema, whose
   * constraints are unknown.
   */
  static final String UNRESOLVED = "x-unresolved";

  static final List<String> INTERNAL = List.of(STRICT_INTEGERS, CONTAINS_EVALUATES, UNRESOLVED);

  /** The keywords whose value is a schema, or an array of schemas. */
  static final List<String> WITH_SCHEMAS =
      List.of(
          "allOf",
          "anyOf",
          "oneOf",
          "not",
          "if",
          "then",
          "else",
          "items",
          "prefixItems",
          "additionalItems",
          "unevaluatedItems",
          "contains",
          "additionalProperties",
          "unevaluatedProperties",
          "propertyNames");

  /** The keywords whose value has a schema, or a list of property names, for each name. */
  static final List<String> WITH_NAMES =
      List.of(
          "properties",
          "patternProperties",
          "dependencies",
          "dependentRequired",
          "dependentSchemas");

  /** The keywords whose value has no schema in it. */
  static final List<String> WITH_VALUES =
      List.of(
          "type",
          "enum",
          "const",
          "minimum",
          "maximum",
          "exclusiveMinimum",
          "exclusiveMaximum",
          "multipleOf",
          "minLength",
          "maxLength",
          "pattern",
          "minContains",
          "maxContains",
          "minItems",
          "maxItems",
          "uniqueItems",
          "required",
          "minProperties",
          "maxProperties",
          STRICT_INTEGERS,
          CONTAINS_EVALUATES,
          UNRESOLVED);

  static final List<String> DEPENDENCIES =
      List.of("dependencies", "dependentRequired", "dependentSchemas");

  /** The keywords that only combine other schemas. */
  private static final Set<String> COMBINING =
      Set.of("allOf", "anyOf", "oneOf", "not", "if", "then", "else");

  private static final Set<String> WITH_ARRAYS = Set.of("allOf", "anyOf", "oneOf", "prefixItems");

  private static final Set<String> PLAIN =
      Stream.of(WITH_SCHEMAS, WITH_NAMES, WITH_VALUES)
          .flatMap(List::stream)
          .filter(keyword -> !COMBINING.contains(keyword))
          .collect(Collectors.toUnmodifiableSet());

  private Keywords() {}

  /** Whether a schema has a keyword that checks the value itself, or its properties or items. */
  static boolean hasPlainKeyword(JsonNode schema) {
    return hasAny(schema, PLAIN);
  }

  static boolean hasCombiningKeyword(JsonNode schema) {
    return hasAny(schema, COMBINING);
  }

  /**
   * Returns whether a schema has any of these keywords. It iterates over the smaller side, because
   * a schema may have any number of annotations.
   */
  private static boolean hasAny(JsonNode schema, Set<String> keywords) {
    return schema.size() < keywords.size()
        ? schema.propertyStream().anyMatch(entry -> keywords.contains(entry.getKey()))
        : keywords.stream().anyMatch(schema::has);
  }

  /** The keywords that need schemas and have something else, as a stored schema may. */
  static List<String> malformedKeywords(JsonNode schema) {
    return WITH_SCHEMAS.stream()
        .filter(schema::has)
        .filter(keyword -> {
          JsonNode value = schema.get(keyword);
          return WITH_ARRAYS.contains(keyword)
              ? !value.isArray()
              : !(value.isObject() || value.isBoolean() || keyword.equals("items"));
        })
        .toList();
  }

  static boolean namesInteger(JsonNode schema) {
    JsonNode type = schema.path("type");
    return Stream.concat(Stream.of(type), type.valueStream())
        .anyMatch(name -> name.asText().equals("integer"));
  }

  /** Whether this is the schema {@code false}, which accepts no value. */
  static boolean isFalse(JsonNode schema) {
    return schema.isBoolean() && !schema.booleanValue();
  }

  /** The values of a schema's {@code const}, and those of its {@code enum}, if it has them. */
  static List<Iterable<JsonNode>> listsOfValues(JsonNode schema) {
    return Stream.<Iterable<JsonNode>>concat(
            schema.optional("const").map(List::of).stream(),
            schema.optional("enum").filter(JsonNode::isArray).stream())
        .toList();
  }

  /** The least number of items that must fit a schema's {@code contains}. */
  static BigDecimal minContains(JsonNode schema) {
    JsonNode count = schema.path("minContains");
    return count.isNumber() ? count.decimalValue() : BigDecimal.ONE;
  }

  /** The schemas for the first items of an array, one for each position. */
  static JsonNode tuple(JsonNode schema) {
    return schema.path(schema.path("items").isArray() ? "items" : "prefixItems");
  }

  /** The schema for the items after the tuple. */
  static JsonNode otherItems(JsonNode schema) {
    return schema.path(schema.path("items").isArray() ? "additionalItems" : "items");
  }

  static JsonNode item(JsonNode schema, int index) {
    return index < tuple(schema).size() ? tuple(schema).path(index) : otherItems(schema);
  }
}
