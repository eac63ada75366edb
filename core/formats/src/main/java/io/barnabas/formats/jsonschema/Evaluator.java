package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.barnabas.formats.schema.Steps;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A subschema that may evaluate properties or items of a value, so that {@code
 * unevaluatedProperties} or {@code unevaluatedItems} of the owning schema does not apply to them.
 *
 * @param guards it only does so in the values that all of these schemas accept
 * @param isOwner whether this is the schema that has the unevaluated keyword
 */
record Evaluator(JsonNode schema, List<JsonNode> guards, boolean isOwner) {
  static final String PROPERTIES = "unevaluatedProperties";
  static final String ITEMS = "unevaluatedItems";

  /**
   * The maximum number of evaluators of one schema. With MAX_GUARDS it bounds the heap, and ends a
   * cycle of references.
   */
  private static final int MAX_COUNT = 4_000;

  private static final int MAX_GUARDS = 32;

  /** The owner and all subschemas that apply to the same value. */
  static List<Evaluator> allOf(JsonNode owner, SchemaGraph graph, Steps steps) {
    List<Evaluator> all = new ArrayList<>(List.of(new Evaluator(owner, List.of(), true)));
    Set<Integer> unguarded = new HashSet<>(Set.of(graph.idOf(owner)));
    for (int i = 0; i < all.size(); i++) {
      all.get(i)
          .children(graph)
          .forEach(child -> {
            steps.consume(2);
            if (all.size() > MAX_COUNT || child.guards.size() > MAX_GUARDS) {
              throw new Steps.ExhaustedException();
            }
            if (child.schema.isObject()
                && (!child.guards.isEmpty() || unguarded.add(graph.idOf(child.schema)))) {
              all.add(child);
            }
          });
    }
    return all;
  }

  private Stream<Evaluator> children(SchemaGraph graph) {
    Stream.Builder<Evaluator> children = Stream.builder();
    graph.target(schema).ifPresent(target -> children.add(child(graph, target)));
    schema.path("allOf").forEach(each -> children.add(child(graph, each)));
    schema.path("anyOf").forEach(each -> children.add(child(graph, each, each)));
    schema.path("oneOf").forEach(each -> children.add(child(graph, each, each)));
    if (schema.has("if")) {
      JsonNode condition = schema.get("if");
      JsonNode then = schema.path("then");
      JsonNode otherwise = schema.path("else");
      children.add(child(graph, condition, condition));
      children.add(child(graph, then, condition, then));
      children.add(child(graph, otherwise, Conjunction.not(condition), otherwise));
    }
    for (String keyword : Keywords.DEPENDENCIES) {
      for (Map.Entry<String, JsonNode> each : schema.path(keyword).properties()) {
        JsonNode present = Conjunction.requiring(each.getKey()).put("type", "object");
        children.add(child(graph, each.getValue(), present, each.getValue()));
      }
    }
    return children.build();
  }

  private Evaluator child(SchemaGraph graph, JsonNode subschema, JsonNode... conditions) {
    List<JsonNode> all = Stream.concat(guards.stream(), Stream.of(conditions)).toList();
    return new Evaluator(graph.resolve(subschema), all, false);
  }

  /**
   * Returns whether this subschema evaluates all properties or items, which leaves none to the
   * owning schema's unevaluated keyword.
   */
  boolean evaluatesAll(String keyword) {
    return (!isOwner && schema.has(keyword))
        || (keyword.equals(PROPERTIES)
            ? schema.has("additionalProperties")
            : !Keywords.otherItems(schema).isMissingNode());
  }

  /** A keyword that evaluates something, with the property's name, pattern or position, if any. */
  record Place(String keyword, String name) {
    String path() {
      return name.isEmpty() ? keyword : keyword + "/" + name;
    }
  }

  /**
   * Returns the properties or the items that this subschema evaluates, depending on which
   * unevaluated keyword is given.
   */
  Stream<Place> places(String keyword) {
    if (evaluatesAll(keyword)) {
      return Stream.of(new Place(keyword, ""));
    }
    if (keyword.equals(PROPERTIES)) {
      return Stream.of("properties", "patternProperties")
          .flatMap(map ->
              schema.path(map).propertyStream().map(entry -> new Place(map, entry.getKey())));
    }
    return Stream.concat(
        IntStream.range(0, Keywords.tuple(schema).size())
            .mapToObj(index -> new Place("items", Integer.toString(index))),
        schema.has("contains") ? Stream.of(new Place("contains", "")) : Stream.empty());
  }

  /** Whether this evaluates at least what another evaluator does at one of its places. */
  boolean covers(Evaluator other, Place place, Subschemas subschemas) {
    return switch (place.keyword()) {
      case "items" -> Integer.parseInt(place.name()) < Keywords.tuple(schema).size();
      case "contains" ->
          schema.has("contains")
              && (schema.has(Keywords.CONTAINS_EVALUATES)
                  || !other.schema.has(Keywords.CONTAINS_EVALUATES))
              && subschemas.fits(schema.get("contains"), List.of(other.schema.get("contains")));
      case "properties", "patternProperties" -> schema.path(place.keyword()).has(place.name());
      default -> false;
    };
  }

  /**
   * Restates the owner's unevaluated keyword with plain keywords, as if exactly these evaluators
   * applied and {@code contains} evaluated nothing. Empty if nothing would be left unevaluated.
   */
  static Optional<JsonNode> restate(String keyword, List<Evaluator> evaluators, Steps steps) {
    if (evaluators.stream().anyMatch(each -> each.evaluatesAll(keyword))) {
      return Optional.empty();
    }
    JsonNode others = evaluators.getFirst().schema.get(keyword);
    ObjectNode plain = JsonNodeFactory.instance.objectNode();
    if (keyword.equals(PROPERTIES)) {
      evaluators.stream()
          .flatMap(each -> each.places(keyword))
          .forEach(place -> {
            steps.consume(1);
            plain.withObjectProperty(place.keyword()).put(place.name(), true);
          });
      return Optional.of(plain.set("additionalProperties", others));
    }
    ArrayNode tuple = plain.putArray("prefixItems");
    for (Evaluator each : evaluators) {
      while (tuple.size() < Keywords.tuple(each.schema).size()) {
        steps.consume(1);
        tuple.add(true);
      }
    }
    return Optional.of(plain.set("items", others));
  }

  /** The plain schemas that follow from a schema's unevaluated keywords, whichever guards hold. */
  static List<JsonNode> impliedBy(JsonNode owner, SchemaGraph graph, Steps steps) {
    if (!owner.has(PROPERTIES) && !owner.has(ITEMS)) {
      return List.of();
    }
    List<Evaluator> all = allOf(owner, graph, steps);
    boolean hasContains = all.stream().anyMatch(each -> each.schema.has("contains"));
    return Stream.of(PROPERTIES, ITEMS)
        .filter(keyword -> owner.has(keyword) && !(keyword.equals(ITEMS) && hasContains))
        .flatMap(keyword -> restate(keyword, all, steps).stream())
        .toList();
  }
}
