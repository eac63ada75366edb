package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.formats.json.JsonTrees;
import io.barnabas.formats.schema.Direction;
import io.barnabas.formats.schema.Incompatibility;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.Steps;
import io.barnabas.world.Printable;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rules for the plain keywords of one schema. {@link JsonProperties} has those of objects. */
final class JsonKeywords {
  private static final List<String> ALL_TYPES =
      List.of("null", "boolean", "number", "string", "array", "object");

  private static final Set<String> CONSTRAINING =
      Set.of(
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
          "items",
          "prefixItems",
          "additionalItems",
          "unevaluatedItems",
          "contains",
          "minContains",
          "maxContains",
          "minItems",
          "maxItems",
          "uniqueItems",
          "properties",
          "patternProperties",
          "additionalProperties",
          "unevaluatedProperties",
          "propertyNames",
          "required",
          "dependencies",
          "dependentRequired",
          "dependentSchemas",
          "minProperties",
          "maxProperties",
          "not",
          "if",
          "then",
          "else");

  private final Subschemas subschemas;
  private final Direction direction;
  private final Steps steps;
  private final JsonProperties properties;

  JsonKeywords(Subschemas subschemas, Direction direction, Steps steps) {
    this.subschemas = subschemas;
    this.direction = direction;
    this.steps = steps;
    this.properties = new JsonProperties(subschemas, direction, steps);
  }

  static boolean constrains(JsonNode schema) {
    return CONSTRAINING.stream().anyMatch(schema::has);
  }

  /** As in other registries, a schema with properties and no type is meant for objects. */
  Set<String> writtenTypes(JsonNode written) {
    Set<String> types = declaredTypes(written);
    Optional<List<JsonNode>> values = values(written);
    if (values.isPresent()) {
      Set<String> ofValues = new LinkedHashSet<>();
      values.get().forEach(value -> ofValues.add(typeOf(value)));
      ofValues.removeIf(type -> !takes(types, type));
      return ofValues;
    }
    return !written.has("type") && written.has("properties") ? Set.of("object") : types;
  }

  private Set<String> declaredTypes(JsonNode schema) {
    JsonNode type = schema.path("type");
    steps.take(type.size() / 8);
    Set<String> types = new LinkedHashSet<>(type.isMissingNode() ? ALL_TYPES : List.of());
    (type.isTextual() ? List.of(type) : type).forEach(each -> types.add(each.asText()));
    return types;
  }

  private static boolean takes(Set<String> types, String type) {
    return types.contains(type) || (type.equals("integer") && types.contains("number"));
  }

  private static String typeOf(JsonNode value) {
    return value.isNumber() && value.decimalValue().stripTrailingZeros().scale() <= 0
        ? "integer"
        : value.getNodeType().name().toLowerCase(Locale.ROOT);
  }

  private Optional<List<JsonNode>> values(JsonNode schema) {
    if (schema.has("const")) {
      JsonNode only = schema.get("const");
      boolean isListed =
          !schema.has("enum")
              || schema.path("enum").valueStream().map(this::text).anyMatch(text(only)::equals);
      return Optional.of(isListed ? List.of(only) : List.of());
    }
    steps.take(schema.path("enum").size() / 8);
    return Optional.ofNullable(schema.get("enum")).map(all -> all.valueStream().toList());
  }

  /** The same for equal values. Hashing the nodes would not count its work. */
  private String text(JsonNode value) {
    String text =
        value.isNumber()
            ? value.decimalValue().stripTrailingZeros().toString()
            : JsonTrees.sorted(value, String::compareTo).toString();
    steps.take(1 + text.length() / 64);
    return text;
  }

  List<Incompatibility> compare(JsonNode read, JsonNode written, String path) {
    Set<String> types = writtenTypes(written);
    Set<String> taken = declaredTypes(read);
    List<String> refused = types.stream().filter(type -> !takes(taken, type)).limit(8).toList();
    if (!refused.isEmpty()) {
      return List.of(
          new Incompatibility(
              types.size() > refused.size()
                      || (taken.contains("integer") && types.contains("number"))
                  ? "TYPE_NARROWED"
                  : "TYPE_CHANGED",
              path,
              "%s may write %s, which %s refuses"
                  .formatted(direction.writer(), String.join(" or ", refused), direction.reader()),
              "Keep the type, and add a property for the new one."));
    }
    Pair pair = new Pair(read, written, path);
    pair.compareValues();
    pair.compareConditions();
    if (types.contains("number") || types.contains("integer")) {
      pair.compareNumbers();
    }
    if (types.contains("string")) {
      pair.compareSizes("Length");
      pair.requireSame("pattern");
    }
    if (types.contains("array")) {
      pair.compareArrays();
    }
    if (types.contains("object")) {
      pair.compareSizes("Properties");
      pair.compareSubschemas("propertyNames", "unevaluatedProperties");
      pair.problems.addAll(properties.compare(read, written, path));
    }
    return pair.problems.list();
  }

  private record Bound(BigDecimal value, boolean isExclusive) {}

  /** One schema of the reader and one of the writer. */
  private final class Pair {
    private final JsonNode read;
    private final JsonNode written;
    private final String path;
    private final Problems problems = new Problems();

    Pair(JsonNode read, JsonNode written, String path) {
      this.read = read;
      this.written = written;
      this.path = path;
    }

    void compareValues() {
      Optional<Set<String>> taken =
          values(read)
              .map(all -> all.stream().map(JsonKeywords.this::text).collect(Collectors.toSet()));
      if (taken.isEmpty()) {
        return;
      }
      Optional<String> lost =
          values(written)
              .map(all ->
                  all.stream().map(JsonKeywords.this::text).filter(it -> !taken.get().contains(it)))
              .map(Stream::findFirst)
              .orElse(Optional.of("other values"));
      lost.ifPresent(value ->
          problems.add(
              new Incompatibility(
                  "ENUM_ARRAY_NARROWED",
                  path,
                  "%s may write %s, which %s does not list"
                      .formatted(
                          direction.writer(), Printable.shortened(value, 80), direction.reader()),
                  direction.choose(
                      "Keep each value.", "Put the new values into a new property."))));
    }

    void compareConditions() {
      JsonNode evaluated = read.path(Conjunction.EVALUATED);
      steps.take(written.path(Conjunction.EVALUATED).size());
      written
          .path(Conjunction.EVALUATED)
          .propertyStream()
          .map(Map.Entry::getKey)
          .filter(place -> !evaluated.isMissingNode() && !evaluated.has(place))
          .findFirst()
          .ifPresent(place -> refuse("EVALUATED_PART_REMOVED", place));
      if (read.has("not") && (!written.has("not") || !fits(written, read, "not"))) {
        refuse("NOT_TYPE_EXTENDED", "not");
      }
      if (read.has("if")) {
        if (written.has("if") && fits(read, written, "if") && fits(written, read, "if")) {
          compareSubschemas("then", "else");
        } else {
          refuse("CONDITION_CHANGED", "if");
        }
      }
    }

    private boolean fits(JsonNode reader, JsonNode writer, String keyword) {
      return subschemas.compare(reader.path(keyword), writer.path(keyword), path).isEmpty();
    }

    void compareSubschemas(String... keywords) {
      for (String keyword : keywords) {
        if (read.has(keyword)) {
          problems.addAll(
              subschemas.compare(read.path(keyword), written.path(keyword), at(keyword)));
        }
      }
    }

    void compareNumbers() {
      compareBound("minimum", "exclusiveMinimum", 1);
      compareBound("maximum", "exclusiveMaximum", -1);
      BigDecimal step = read.path("multipleOf").decimalValue();
      BigDecimal writtenStep = written.path("multipleOf").decimalValue();
      steps.take(step.signum() > 0 ? step.precision() + writtenStep.precision() : 0);
      if (step.signum() > 0
          && (writtenStep.signum() <= 0 || writtenStep.remainder(step).signum() != 0)) {
        refuse(
            written.has("multipleOf") ? "MULTIPLE_OF_CHANGED" : "MULTIPLE_OF_ADDED", "multipleOf");
      }
    }

    void compareSizes(String unit) {
      if (read.path("min" + unit).decimalValue().signum() > 0) {
        compareBound("min" + unit, "", 1);
      }
      compareBound("max" + unit, "", -1);
    }

    /** The sign is 1 for a lower bound. */
    private void compareBound(String inclusive, String exclusive, int sign) {
      Comparator<Bound> strictness =
          Comparator.comparing((Bound it) -> sign > 0 ? it.value() : it.value().negate())
              .thenComparing(Bound::isExclusive);
      Optional<Bound> limit = bounds(read, inclusive, exclusive).max(strictness);
      Optional<Bound> kept = bounds(written, inclusive, exclusive).max(strictness);
      if (limit.isPresent()
          && (kept.isEmpty() || strictness.compare(limit.get(), kept.get()) > 0)) {
        String keyword = limit.get().isExclusive() ? exclusive : inclusive;
        String change = sign > 0 ? "_INCREASED" : "_DECREASED";
        refuse(rule(keyword) + (kept.isEmpty() ? "_ADDED" : change), keyword);
      }
    }

    /** In draft 4 the exclusive keyword is a boolean. */
    private static Stream<Bound> bounds(JsonNode schema, String inclusive, String exclusive) {
      return Stream.of(inclusive, exclusive)
          .filter(keyword -> !keyword.isEmpty() && schema.path(keyword).isNumber())
          .map(keyword ->
              new Bound(
                  schema.path(keyword).decimalValue(),
                  keyword.equals(exclusive) || schema.path(exclusive).booleanValue()));
    }

    void requireSame(String keyword) {
      if (read.has(keyword)
          && (!written.has(keyword)
              || !text(read.get(keyword)).equals(text(written.get(keyword))))) {
        refuse(rule(keyword) + (written.has(keyword) ? "_CHANGED" : "_ADDED"), keyword);
      }
    }

    void compareArrays() {
      compareSizes("Items");
      if (read.path("uniqueItems").booleanValue() && !written.path("uniqueItems").booleanValue()) {
        refuse("UNIQUE_ITEMS_ADDED", "uniqueItems");
      }
      if (read.has("contains") && !written.has("contains")) {
        refuse("CONTAINS_ADDED", "contains");
      } else {
        compareSubschemas("contains", "unevaluatedItems");
      }
      requireSame("minContains");
      requireSame("maxContains");
      int positions = Math.max(tuple(read).size(), tuple(written).size());
      for (int i = 0; i <= positions; i++) {
        String place = at(i == positions ? "items" : "items/" + i);
        problems.addAll(subschemas.compare(item(read, i), item(written, i), place));
      }
    }

    private static JsonNode tuple(JsonNode schema) {
      return schema.path(schema.path("items").isArray() ? "items" : "prefixItems");
    }

    private static JsonNode item(JsonNode schema, int index) {
      return index < tuple(schema).size()
          ? tuple(schema).path(index)
          : schema.path(schema.path("items").isArray() ? "additionalItems" : "items");
    }

    private static String rule(String keyword) {
      return keyword.replaceAll("([A-Z])", "_$1").toUpperCase(Locale.ROOT);
    }

    private String at(String keyword) {
      return SchemaLimits.path(path, "/", keyword);
    }

    private void refuse(String rule, String keyword) {
      problems.add(
          new Incompatibility(
              rule,
              at(keyword),
              "%s may write values that this keyword of %s refuses"
                  .formatted(direction.writer(), direction.reader()),
              direction.choose(
                  "Keep the keyword as it was, or loosen it.",
                  "Keep the keyword as it was, or tighten it.")));
    }
  }
}
