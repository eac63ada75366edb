package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.barnabas.formats.schema.Steps;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Takes schemas apart into the conditions that a value must all meet, and merges these. */
final class Conjunction {
  private static final List<String> COMBINING = List.of("$ref", "allOf", "anyOf", "oneOf");

  /** Lists what the subschemas of an object with an unevaluated keyword can evaluate. */
  static final String EVALUATED = "x-evaluated";

  /** The keywords whose subschemas apply to the value itself. */
  private static final List<String> IN_PLACE =
      List.of("$ref", "allOf", "anyOf", "oneOf", "if", "then", "else", "dependentSchemas");

  /** The keywords of each group have their meaning only together. */
  private static final List<List<String>> GROUPS =
      List.of(
          List.of("patternProperties", "additionalProperties"),
          List.of("prefixItems", "items", "additionalItems"),
          List.of("contains", "minContains", "maxContains"),
          List.of("if", "then", "else"),
          List.of("unevaluatedProperties", "unevaluatedItems", EVALUATED));

  private static final Set<String> LOWER_BOUNDS =
      Set.of("minimum", "exclusiveMinimum", "minLength", "minItems", "minProperties");
  private static final Set<String> UPPER_BOUNDS =
      Set.of("maximum", "exclusiveMaximum", "maxLength", "maxItems", "maxProperties");

  private static final int PART_BYTES = 150;
  private static final int KEYWORD_BYTES = 50;

  private final Bundle one;
  private final Bundle other;
  private final Steps steps;
  private final Steps heapBytes;
  private final IdentityHashMap<JsonNode, List<JsonNode>> known = new IdentityHashMap<>();
  private final Set<JsonNode> exclusive = Collections.newSetFromMap(new IdentityHashMap<>());

  /** For the subschemas of two bundles. Not thread-safe. */
  Conjunction(Bundle one, Bundle other, Steps steps, Steps heapBytes) {
    this.heapBytes = heapBytes;
    this.one = one;
    this.other = other;
    this.steps = steps;
  }

  /**
   * The conditions of a schema: each is false, an object of plain keywords, or an array of
   * alternatives. A schema that takes every value has none.
   */
  List<JsonNode> parts(JsonNode schema) {
    List<JsonNode> parts = known.get(schema);
    if (parts == null) {
      parts = collect(schema);
      if (heapBytes.tryTake(parts.stream().mapToLong(Conjunction::heapBytes).sum() + PART_BYTES)) {
        known.put(schema, parts);
      }
    }
    return parts;
  }

  /** Only an object is a copy. */
  private static long heapBytes(JsonNode part) {
    long keywords = part.isObject() ? part.size() + part.path(EVALUATED).size() : 0;
    return PART_BYTES + KEYWORD_BYTES * keywords;
  }

  /** The target of a schema that is only a reference, or else the schema. */
  JsonNode followed(JsonNode schema) {
    return schema.size() == 1 ? target(schema).orElse(schema) : schema;
  }

  private Optional<JsonNode> target(JsonNode schema) {
    JsonNode ref = schema.path("$ref");
    return one.target(ref).or(() -> other.target(ref));
  }

  private List<JsonNode> collect(JsonNode first) {
    List<JsonNode> parts = new ArrayList<>();
    Set<JsonNode> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<JsonNode> due = new ArrayDeque<>(List.of(first));
    while (!due.isEmpty()) {
      JsonNode schema = due.remove();
      steps.take(1L + schema.size() / 8);
      if (schema.isBoolean() && !schema.booleanValue()) {
        return List.of(schema);
      }
      if (schema instanceof ObjectNode object && seen.add(object)) {
        target(object).ifPresent(due::add);
        object.path("allOf").forEach(due::add);
        Stream.of("anyOf", "oneOf").map(object::path).filter(JsonNode::isArray).forEach(parts::add);
        Optional.ofNullable(object.get("oneOf")).ifPresent(exclusive::add);
        if (JsonKeywords.constrains(object)) {
          parts.add(plain(object));
        }
      }
    }
    return List.copyOf(parts);
  }

  /** Whether a part has the alternatives of a {@code oneOf}. */
  boolean isExclusive(JsonNode part) {
    return exclusive.contains(part);
  }

  /** Without subschemas in place, what is unevaluated is what is additional. */
  private ObjectNode plain(ObjectNode schema) {
    ObjectNode plain = schema.objectNode().<ObjectNode>setAll(schema).remove(COMBINING);
    if (!plain.has("unevaluatedProperties") && !plain.has("unevaluatedItems")) {
      return plain;
    }
    if (IN_PLACE.stream().anyMatch(schema::has) || schema.has("contains")) {
      return plain.set(EVALUATED, evaluated(schema));
    }
    Optional.ofNullable(plain.remove("unevaluatedProperties"))
        .ifPresent(it -> plain.putIfAbsent("additionalProperties", it));
    Optional.ofNullable(plain.remove("unevaluatedItems"))
        .ifPresent(it ->
            plain.putIfAbsent(plain.path("items").isArray() ? "additionalItems" : "items", it));
    return plain;
  }

  private ObjectNode evaluated(ObjectNode first) {
    ObjectNode names = first.objectNode();
    Set<JsonNode> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<JsonNode> due = new ArrayDeque<>(List.of(first));
    while (!due.isEmpty()) {
      JsonNode schema = due.remove();
      steps.take(1);
      if (schema.isObject() && seen.add(schema)) {
        addEvaluated(schema, names);
        target(schema).ifPresent(due::add);
        for (String keyword : IN_PLACE) {
          JsonNode value = schema.path(keyword);
          (value.isArray() || keyword.equals("dependentSchemas") ? value : List.of(value))
              .forEach(due::add);
        }
      }
    }
    return names;
  }

  private void addEvaluated(JsonNode schema, ObjectNode names) {
    for (String keyword :
        List.of(
            "properties",
            "patternProperties",
            "additionalProperties",
            "prefixItems",
            "items",
            "additionalItems",
            "contains")) {
      JsonNode value = schema.path(keyword);
      steps.take(value.size());
      if (keyword.equals("properties") || keyword.equals("patternProperties")) {
        value.fieldNames().forEachRemaining(name -> names.putNull(keyword + "/" + name));
      } else if (value.isArray()) {
        IntStream.range(0, value.size()).forEach(index -> names.putNull("items/" + index));
      } else if (!value.isMissingNode()) {
        names.putNull(keyword);
      }
    }
  }

  /** One object that takes at least the values that all of these take. */
  ObjectNode merge(List<JsonNode> parts) {
    ObjectNode merged = JsonNodeFactory.instance.objectNode();
    for (JsonNode part : parts) {
      steps.take(part.size() / 8);
      GROUPS.stream().filter(group -> group.stream().anyMatch(part::has)).forEach(merged::remove);
      for (Map.Entry<String, JsonNode> keyword : part.properties()) {
        JsonNode before = merged.get(keyword.getKey());
        JsonNode value = keyword.getValue();
        merged.set(
            keyword.getKey(), before == null ? value : both(keyword.getKey(), before, value));
      }
    }
    return merged;
  }

  private JsonNode both(String keyword, JsonNode first, JsonNode second) {
    steps.take((long) first.size() + second.size());
    if (keyword.equals("properties")
        && first instanceof ObjectNode a
        && second instanceof ObjectNode b) {
      return a.objectNode().<ObjectNode>setAll(a).setAll(b);
    }
    if (keyword.equals("required")
        && first instanceof ArrayNode a
        && second instanceof ArrayNode b) {
      return a.arrayNode().addAll(a).addAll(b);
    }
    int order = first.decimalValue().compareTo(second.decimalValue());
    boolean isFirstStricter =
        (LOWER_BOUNDS.contains(keyword) && order > 0)
            || (UPPER_BOUNDS.contains(keyword) && order < 0)
            || (keyword.equals("type") && second.isArray());
    return isFirstStricter ? first : second;
  }
}
