package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.barnabas.formats.schema.Steps;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The subschemas of two bundles, divided into classes of equal ones. Two subschemas are equal if
 * they differ only in annotations and in the names of their references. A comparison skips equal
 * subschemas, so its work depends on the size of the change rather than on the size of the schema.
 */
final class SchemaGraph {
  private static final int MAX_STEPS = 5_000_000;

  private final Bundle one;
  private final Bundle other;
  private final Steps steps = new Steps(MAX_STEPS);

  /** The subschemas, and the arrays of {@code anyOf} and {@code oneOf}. */
  private final List<JsonNode> nodes = new ArrayList<>();

  /**
   * The index of each subschema in {@link #nodes}. A schema that is only a reference has the index
   * of its target.
   */
  private final IdentityHashMap<JsonNode, Integer> indexes = new IdentityHashMap<>();

  private final Set<JsonNode> oneOfs = Collections.newSetFromMap(new IdentityHashMap<>());
  private final int[] classes;

  /**
   * Divides the subschemas of two bundles into classes of equal ones. Throws {@link
   * Steps.ExhaustedException} if the schemas are too complex.
   */
  SchemaGraph(Bundle one, Bundle other) {
    this.one = one;
    this.other = other;
    List.of(BooleanNode.TRUE, BooleanNode.FALSE, one.root(), other.root()).forEach(this::add);
    Map<String, Integer> shapes = new HashMap<>();
    Partition partition = new Partition(steps);
    for (int i = 0; i < nodes.size(); i++) {
      List<Integer> children = new ArrayList<>();
      String shape = shape(nodes.get(i), children);
      partition.add(shapes.computeIfAbsent(shape, _ -> shapes.size()), children);
    }
    classes = partition.refine();
  }

  /** The target of a schema's {@code $ref}. */
  Optional<JsonNode> target(JsonNode schema) {
    JsonNode ref = schema.path("$ref");
    return one.target(ref).or(() -> other.target(ref));
  }

  /**
   * Follows schemas that are only a reference to their target. Returns the schema {@code true} for
   * one without constraints.
   */
  JsonNode resolve(JsonNode schema) {
    Integer index = indexes.get(schema);
    if (index != null) {
      return nodes.get(index);
    }
    return schema.isObject() || Keywords.isFalse(schema) ? schema : BooleanNode.TRUE;
  }

  boolean acceptsAll(JsonNode schema) {
    return resolve(schema).booleanValue();
  }

  boolean acceptsNothing(JsonNode schema) {
    return Keywords.isFalse(resolve(schema));
  }

  /** Returns the number of the equivalence class of a subschema in one of the bundles. */
  int idOf(JsonNode schema) {
    return classOf(resolve(schema)).orElseThrow();
  }

  /**
   * Returns the equivalence class of a subschema or a list of alternatives. Empty for a node that
   * the comparison has created.
   */
  Optional<Integer> classOf(JsonNode node) {
    return Optional.ofNullable(indexes.get(node)).map(index -> classes[index]);
  }

  boolean areEqual(JsonNode first, JsonNode second) {
    return classOf(first).isPresent() && classOf(first).equals(classOf(second));
  }

  /** Returns the index of a subschema, and gives it one if it is new. */
  private int add(JsonNode schema) {
    List<JsonNode> references = new ArrayList<>(0);
    JsonNode end = schema;
    Set<JsonNode> seen = Collections.newSetFromMap(new IdentityHashMap<>(2));
    while (!indexes.containsKey(end) && isMereReference(end) && seen.add(end)) {
      references.add(end);
      end = target(end).orElse(BooleanNode.TRUE);
    }
    int index = indexes.computeIfAbsent(end, this::append);
    references.forEach(reference -> indexes.put(reference, index));
    return index;
  }

  /**
   * Returns whether a schema has no constraint apart from a possible {@code $ref}. One without any
   * counts as a reference to {@code true}.
   */
  private static boolean isMereReference(JsonNode schema) {
    return !schema.isBoolean()
        && !Keywords.hasPlainKeyword(schema)
        && !Keywords.hasCombiningKeyword(schema);
  }

  private int append(JsonNode node) {
    nodes.add(node);
    return nodes.size() - 1;
  }

  /** Describes a node without its subschemas, and lists the indexes of these. */
  private String shape(JsonNode node, List<Integer> children) {
    if (node.isBoolean()) {
      return node.asText();
    }
    if (node.isArray()) {
      node.forEach(alternative -> children.add(add(alternative)));
      return oneOfs.contains(node) ? "oneOf" : "anyOf";
    }
    StringBuilder shape = new StringBuilder();
    target(node)
        .ifPresent(target -> {
          shape.append("$ref ");
          children.add(add(target));
        });
    for (String keyword : Keywords.WITH_VALUES) {
      if (node.has(keyword)) {
        shape
            .append(keyword)
            .append(JsonValues.canonicalText(node.get(keyword), steps))
            .append(' ');
      }
    }
    for (String keyword : Keywords.WITH_SCHEMAS) {
      if (node.has(keyword)) {
        shape.append(keyword).append(addSchemas(keyword, node.get(keyword), children));
      }
    }
    for (String keyword : Keywords.WITH_NAMES) {
      if (node.has(keyword)) {
        shape.append(keyword).append(addNamed(node.get(keyword), children));
      }
    }
    return shape.toString();
  }

  private String addSchemas(String keyword, JsonNode value, List<Integer> children) {
    if (!value.isArray()) {
      children.add(add(value));
      return " ";
    }
    if (keyword.equals("oneOf")) {
      oneOfs.add(value);
    }
    if (keyword.equals("oneOf") || keyword.equals("anyOf")) {
      children.add(indexes.computeIfAbsent(value, this::append));
    } else {
      value.forEach(schema -> children.add(add(schema)));
    }
    return "[" + value.size() + "]";
  }

  private String addNamed(JsonNode value, List<Integer> children) {
    StringBuilder shape = new StringBuilder("{");
    value
        .propertyStream()
        .sorted(Map.Entry.comparingByKey())
        .forEach(entry -> {
          shape.append(new TextNode(entry.getKey()));
          if (entry.getValue().isArray()) {
            shape.append(JsonValues.canonicalText(entry.getValue(), steps));
          } else {
            children.add(add(entry.getValue()));
          }
        });
    return shape.append('}').toString();
  }
}
