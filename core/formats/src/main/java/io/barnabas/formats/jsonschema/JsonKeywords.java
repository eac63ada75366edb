package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.formats.schema.Direction;
import io.barnabas.formats.schema.Incompatibility;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.Steps;
import io.barnabas.world.Printable;
import java.math.BigDecimal;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The rules for the plain keywords of one schema. {@link JsonProperties} has those of objects. */
final class JsonKeywords {
  private final Subschemas subschemas;
  private final JsonProperties properties;
  private final Direction direction;
  private final Steps steps;

  JsonKeywords(Subschemas subschemas, JsonProperties properties, Direction direction, Steps steps) {
    this.subschemas = subschemas;
    this.properties = properties;
    this.direction = direction;
    this.steps = steps;
  }

  List<Incompatibility> compare(JsonNode read, Conjunction written, String path) {
    Set<JsonType> types = written.types();
    steps.consume(1 + read.path("type").size() / 8);
    Set<JsonType> refused = EnumSet.noneOf(JsonType.class);
    refused.addAll(types);
    refused.removeAll(JsonType.declaredBy(read, Set.of()));
    if (!refused.isEmpty()) {
      return List.of(typeRefused(refused, types, path));
    }
    Pair pair = new Pair(read, written, path);
    pair.compareUnresolved();
    Keywords.listsOfValues(read).forEach(pair::compareValues);
    if (types.stream().anyMatch(JsonType::isNumber)) {
      pair.compareNumbers();
    }
    if (types.contains(JsonType.STRING)) {
      pair.compareSizes("minLength", "maxLength");
      pair.comparePattern();
    }
    if (types.contains(JsonType.ARRAY)) {
      pair.compareArrays();
    }
    if (types.contains(JsonType.OBJECT)) {
      pair.compareSizes("minProperties", "maxProperties");
      pair.problems.addAll(properties.compare(read, written, path));
    }
    return pair.problems.list();
  }

  private Incompatibility typeRefused(Set<JsonType> refused, Set<JsonType> written, String path) {
    return new Incompatibility(
        written.size() > refused.size() ? "TYPE_NARROWED" : "TYPE_CHANGED",
        path,
        "%s may write %s, which %s refuses"
            .formatted(direction.writer(), JsonType.describe(refused), direction.reader()),
        typeRemedy(refused, written));
  }

  private String typeRemedy(Set<JsonType> refused, Set<JsonType> written) {
    if (refused.equals(Set.of(JsonType.DECIMAL_INTEGER))) {
      return "In draft 4, 1.0 is not an integer. If no producer writes integers like that, register"
          + " this version with the level NONE.";
    }
    if (written.size() < JsonType.values().length) {
      return "Keep the type, and add a property for the new one.";
    }
    return direction.choose(
        "Leave out \"type\". If all records have this type, register this version with the level"
            + " NONE.",
        "Keep \"type\": a schema without it allows all types.");
  }

  Incompatibility refusal(String rule, String path, String keyword) {
    return new Incompatibility(
        rule,
        SchemaLimits.path(path, "/", keyword),
        "%s may write values that this keyword of %s refuses"
            .formatted(direction.writer(), direction.reader()),
        direction.choose(
            "Keep the keyword as it was, or loosen it.",
            "Keep the keyword as it was, or tighten it."));
  }

  /** One schema of the reader, and the writer's conditions for the same value. */
  private final class Pair {
    private final JsonNode read;
    private final Conjunction written;
    private final String path;
    private final Problems problems = new Problems();

    Pair(JsonNode read, Conjunction written, String path) {
      this.read = read;
      this.written = written;
      this.path = path;
    }

    void compareUnresolved() {
      if (read.has(Keywords.UNRESOLVED)) {
        problems.add(
            new Incompatibility(
                "REFERENCE_UNRESOLVED",
                path,
                "%s refers to '%s', which is not registered, so its constraints are unknown"
                    .formatted(
                        direction.reader(),
                        Printable.shortened(read.get(Keywords.UNRESOLVED).asText(), 200)),
                "Add that schema as a reference, and register this version with the level NONE."));
      }
    }

    void compareValues(Iterable<JsonNode> listed) {
      Set<String> taken = JsonValues.byText(listed, steps).keySet();
      written
          .values()
          .map(all -> all.keySet().stream().filter(it -> !taken.contains(it)).findFirst())
          .orElse(Optional.of("other values"))
          .ifPresent(value ->
              problems.add(
                  new Incompatibility(
                      "ENUM_ARRAY_NARROWED",
                      path,
                      "%s may write %s, which %s does not list"
                          .formatted(
                              direction.writer(),
                              Printable.shortened(value, 80),
                              direction.reader()),
                      direction.choose(
                          "Keep each value.", "Put the new values into a new property."))));
    }

    void compareNumbers() {
      compareBound("minimum");
      compareBound("maximum");
      BigDecimal step = read.path("multipleOf").decimalValue();
      List<JsonNode> writtenSteps = written.valuesOfKeyword("multipleOf");
      if (step.signum() > 0
          && writtenSteps.stream().noneMatch(it -> isMultiple(it.decimalValue(), step))) {
        refuse("multipleOf", writtenSteps.isEmpty() ? "_ADDED" : "_CHANGED");
      }
    }

    private boolean isMultiple(BigDecimal number, BigDecimal step) {
      steps.consume((long) step.precision() + number.precision());
      return number.signum() > 0 && number.remainder(step).signum() == 0;
    }

    void compareSizes(String lower, String upper) {
      if (read.path(lower).decimalValue().signum() > 0) {
        compareBound(lower);
      }
      compareBound(upper);
    }

    private void compareBound(String keyword) {
      Bound.strictest(List.of(read), keyword)
          .ifPresent(limit -> {
            Optional<Bound> kept = written.bound(keyword);
            if (kept.isEmpty()) {
              refuse(limit.name(), "_ADDED");
            } else if (!kept.get().implies(limit)) {
              refuse(limit.name(), limit.isLower() ? "_INCREASED" : "_DECREASED");
            }
          });
    }

    void comparePattern() {
      if (read.has("pattern")) {
        String regex = JsonValues.canonicalText(read.get("pattern"), steps);
        List<JsonNode> kept = written.valuesOfKeyword("pattern");
        if (kept.stream().noneMatch(it -> JsonValues.canonicalText(it, steps).equals(regex))) {
          refuse("pattern", kept.isEmpty() ? "_ADDED" : "_CHANGED");
        }
      }
    }

    void compareArrays() {
      compareSizes("minItems", "maxItems");
      if (read.path("uniqueItems").booleanValue()
          && written.valuesOfKeyword("uniqueItems").stream().noneMatch(JsonNode::booleanValue)) {
        refuse("uniqueItems", "_ADDED");
      }
      compareContains();
      int positions = Math.max(Keywords.tuple(read).size(), written.tupleSize());
      for (int i = 0; i <= positions; i++) {
        String place = at(i == positions ? "items" : "items/" + i);
        problems.addAll(
            subschemas.compare(Keywords.item(read, i), written.schemasOfItem(i), place));
      }
    }

    private void compareContains() {
      if (read.has("contains") && Keywords.minContains(read).signum() > 0) {
        requireOneContains("contains", this::compareMinContains);
      }
      if (read.has("contains") && read.path("maxContains").isNumber()) {
        requireOneContains("maxContains", this::compareMaxContains);
      }
    }

    /** One of the writer's schemas that have {@code contains} must pass the check. */
    private void requireOneContains(
        String keyword, Function<JsonNode, List<Incompatibility>> check) {
      List<List<Incompatibility>> attempts =
          written.parts().stream().filter(part -> part.has("contains")).map(check).toList();
      if (attempts.isEmpty()) {
        refuse(keyword, "_ADDED");
      } else if (attempts.stream().noneMatch(List::isEmpty)) {
        problems.addAll(attempts.getFirst());
      }
    }

    /**
     * Checks the reader's minContains against one of the writer's schemas: it must not be higher,
     * and the reader's {@code contains} must match each item that the writer's matches.
     */
    private List<Incompatibility> compareMinContains(JsonNode part) {
      if (Keywords.minContains(part).compareTo(Keywords.minContains(read)) < 0) {
        return List.of(problem("minContains", part.has("minContains") ? "_INCREASED" : "_ADDED"));
      }
      return subschemas.compare(
          read.get("contains"), List.of(part.get("contains")), at("contains"));
    }

    /**
     * Checks the reader's maxContains against one of the writer's schemas: it must not be lower,
     * and the reader's {@code contains} must match only items that the writer's matches.
     */
    private List<Incompatibility> compareMaxContains(JsonNode part) {
      if (!part.path("maxContains").isNumber()) {
        return List.of(problem("maxContains", "_ADDED"));
      }
      if (part.get("maxContains").decimalValue().compareTo(read.get("maxContains").decimalValue())
          > 0) {
        return List.of(problem("maxContains", "_DECREASED"));
      }
      return subschemas.fits(part.get("contains"), List.of(read.get("contains")))
          ? List.of()
          : List.of(
              new Incompatibility(
                  "CONTAINS_CHANGED",
                  at("contains"),
                  "%s counts more items here than %s, so it may find more than maxContains"
                      .formatted(direction.reader(), direction.writer()),
                  "Keep the keyword as it was."));
    }

    private String at(String keyword) {
      return SchemaLimits.path(path, "/", keyword);
    }

    private void refuse(String keyword, String change) {
      problems.add(problem(keyword, change));
    }

    private Incompatibility problem(String keyword, String change) {
      String rule = keyword.replaceAll("([A-Z])", "_$1").toUpperCase(Locale.ROOT) + change;
      return refusal(rule, path, keyword);
    }
  }
}
