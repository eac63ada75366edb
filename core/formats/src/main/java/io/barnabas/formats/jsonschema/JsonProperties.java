package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.formats.schema.Direction;
import io.barnabas.formats.schema.Incompatibility;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.Steps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The rules for the properties of objects. */
final class JsonProperties {
  private static final String PROPERTIES = "properties";
  private static final String ADDITIONAL = "additionalProperties";
  private static final String PATTERNS = "patternProperties";

  private final Subschemas subschemas;
  private final SchemaGraph graph;
  private final Patterns patterns;
  private final Direction direction;
  private final Steps steps;

  JsonProperties(
      Subschemas subschemas,
      SchemaGraph graph,
      Patterns patterns,
      Direction direction,
      Steps steps) {
    this.subschemas = subschemas;
    this.graph = graph;
    this.patterns = patterns;
    this.direction = direction;
    this.steps = steps;
  }

  List<Incompatibility> compare(JsonNode read, Conjunction written, String path) {
    Problems problems = new Problems();
    problems.addAll(
        subschemas.compare(
            read.path("propertyNames"),
            written.valuesOfKeyword("propertyNames"),
            SchemaLimits.path(path, "/", "propertyNames")));
    for (Map.Entry<String, JsonNode> property : read.path(PROPERTIES).properties()) {
      problems.addAll(compareNamed(read, written, property.getKey(), path));
    }
    if (read.has(PATTERNS) || !graph.acceptsAll(read.path(ADDITIONAL))) {
      for (JsonNode named : written.valuesOfKeyword(PROPERTIES)) {
        steps.consume(named.size() / 8);
        for (Map.Entry<String, JsonNode> property : named.properties()) {
          if (!read.path(PROPERTIES).has(property.getKey())) {
            problems.addAll(compareNamed(read, written, property.getKey(), path));
          }
        }
      }
      comparePatterns(read, written, path, problems);
      compareAdditional(read, written, path, problems);
    }
    compareRequired(read, written, path, problems);
    compareDependencies(read, written, path, problems);
    return problems.list();
  }

  /**
   * Checks that each of the reader's schemas that may apply to a property of this name accepts all
   * values that the writer allows for it.
   */
  private List<Incompatibility> compareNamed(
      JsonNode read, Conjunction written, String name, String parent) {
    String path = SchemaLimits.path(parent, "/properties/", name);
    List<JsonNode> writers = written.schemasOfProperty(name);
    Problems problems = new Problems();
    boolean isAdditional = !read.path(PROPERTIES).has(name);
    problems.addAll(compareValues(read.path(PROPERTIES).path(name), writers, path));
    for (Map.Entry<String, JsonNode> pattern : read.path(PATTERNS).properties()) {
      Optional<Boolean> matches = patterns.finds(pattern.getKey(), name);
      isAdditional &= !matches.orElse(false);
      // If a pattern that cannot be run does match, the writer's equal pattern matches too.
      if (matches.orElse(true)) {
        List<JsonNode> matching = concat(writers, ofPattern(written, pattern.getKey()));
        problems.addAll(compareValues(pattern.getValue(), matching, path));
      }
    }
    if (isAdditional) {
      problems.addAll(compareValues(read.path(ADDITIONAL), writers, path));
    }
    boolean isNew =
        writers.isEmpty()
            && written.valuesOfKeyword(PROPERTIES).stream().noneMatch(it -> it.has(name));
    return isNew && !problems.list().isEmpty() ? List.of(addedToOpen(path)) : problems.list();
  }

  private List<Incompatibility> compareValues(JsonNode read, List<JsonNode> written, String path) {
    List<Incompatibility> problems = subschemas.compare(read, written, path);
    return !problems.isEmpty() && graph.acceptsNothing(read)
        ? List.of(removedFromClosed(path))
        : problems;
  }

  private static List<JsonNode> ofPattern(Conjunction written, String regex) {
    return written.valuesOfKeyword(PATTERNS).stream().map(it -> it.path(regex)).toList();
  }

  private static List<JsonNode> concat(List<JsonNode> first, List<JsonNode> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  private Incompatibility addedToOpen(String path) {
    return new Incompatibility(
        "PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL",
        path,
        "%s allows additional properties, so it may write anything here, which %s limits"
            .formatted(direction.writer(), direction.reader()),
        direction.choose(
            "Properties can be added once a version has \"additionalProperties\": false; register"
                + " that one with the level NONE. Or use the level FORWARD.",
            "Keep the property, or set \"additionalProperties\": false."));
  }

  private Incompatibility removedFromClosed(String path) {
    return new Incompatibility(
        "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL",
        path,
        "%s may write this property, and %s does not allow it"
            .formatted(direction.writer(), direction.reader()),
        direction.choose(
            "Keep the property, and leave it out of \"required\".",
            "Use the level BACKWARD, and upgrade the consumers first."));
  }

  /** Checks the properties that no schema names, and that a pattern of the reader matches. */
  private void comparePatterns(JsonNode read, Conjunction written, String path, Problems problems) {
    for (Map.Entry<String, JsonNode> pattern : read.path(PATTERNS).properties()) {
      String regex = pattern.getKey();
      List<List<JsonNode>> options = new ArrayList<>();
      for (JsonNode part : written.parts()) {
        options.add(
            part.path(PATTERNS).has(regex)
                ? List.of(part.path(PATTERNS).path(regex))
                : optionsOf(part, other -> !patterns.areDisjoint(regex, other)));
      }
      String place = SchemaLimits.path(path, "/" + PATTERNS + "/", regex);
      problems.addAll(compareUnnamed(pattern.getValue(), options, place));
    }
  }

  /** Checks the properties that no schema names, and that no pattern of the reader matches. */
  private void compareAdditional(
      JsonNode read, Conjunction written, String path, Problems problems) {
    List<List<JsonNode>> options =
        written.parts().stream()
            .map(part -> optionsOf(part, regex -> !read.path(PATTERNS).has(regex)))
            .toList();
    if (!compareUnnamed(read.path(ADDITIONAL), options, path).isEmpty()) {
      problems.add(
          new Incompatibility(
              graph.acceptsNothing(read.path(ADDITIONAL))
                  ? "ADDITIONAL_PROPERTIES_REMOVED"
                  : "ADDITIONAL_PROPERTIES_NARROWED",
              SchemaLimits.path(path, "/", ADDITIONAL),
              "%s may write additional properties that %s refuses"
                  .formatted(direction.writer(), direction.reader()),
              "Keep the keyword, and each pattern of patternProperties. If no record has such"
                  + " properties, register this version with the level NONE."));
    }
  }

  /** The schemas of which at least one applies to a property that the writer does not name. */
  private List<JsonNode> optionsOf(JsonNode part, Predicate<String> mayMatch) {
    List<JsonNode> options = new ArrayList<>(List.of(part.path(ADDITIONAL)));
    steps.consume(part.path(PATTERNS).size());
    for (Map.Entry<String, JsonNode> pattern : part.path(PATTERNS).properties()) {
      if (mayMatch.test(pattern.getKey())) {
        options.add(pattern.getValue());
      }
    }
    return options;
  }

  /**
   * Checks that a reader's schema accepts the values of properties that the writer does not name.
   * The writer's schemas that certainly apply must suffice, alone or together with each possible
   * schema of one part.
   */
  private List<Incompatibility> compareUnnamed(
      JsonNode read, List<List<JsonNode>> optionsByPart, String path) {
    List<JsonNode> certain =
        optionsByPart.stream().filter(it -> it.size() == 1).map(List::getFirst).toList();
    List<Incompatibility> problems = subschemas.compare(read, certain, path);
    for (List<JsonNode> options : optionsByPart) {
      if (options.size() > 1 && !problems.isEmpty()) {
        problems =
            options.stream()
                .map(option -> subschemas.compare(read, concat(certain, List.of(option)), path))
                .filter(found -> !found.isEmpty())
                .findFirst()
                .orElse(List.of());
      }
    }
    return problems;
  }

  /**
   * Reports each property that the reader requires and the writer may omit. A default does not
   * help, because most validators do not apply it.
   */
  private void compareRequired(JsonNode read, Conjunction written, String path, Problems problems) {
    if (!read.has("required")) {
      return;
    }
    for (String name : namesNotRequiredBy(read.path("required"), written)) {
      if (!problems.isFull()) {
        problems.add(
            new Incompatibility(
                "REQUIRED_ATTRIBUTE_ADDED",
                SchemaLimits.path(path, "/properties/", name),
                "%s requires this property, and %s may leave it out"
                    .formatted(direction.reader(), direction.writer()),
                direction.choose("Leave it out of \"required\"", "Keep it required")
                    + ", even if it has a default: most validators do not apply defaults."));
      }
    }
  }

  private List<String> namesNotRequiredBy(JsonNode wanted, Conjunction written) {
    steps.consume(wanted.size() / 4);
    Set<String> names = written.required();
    return wanted.valueStream().map(JsonNode::asText).filter(it -> !names.contains(it)).toList();
  }

  private void compareDependencies(
      JsonNode read, Conjunction written, String path, Problems problems) {
    for (String keyword : Keywords.DEPENDENCIES) {
      for (Map.Entry<String, JsonNode> each : read.path(keyword).properties()) {
        Conjunction present = written.withProperty(each.getKey());
        String place = SchemaLimits.path(path, "/" + keyword + "/", each.getKey());
        List<Incompatibility> found =
            each.getValue().isArray()
                ? compareDependentNames(each.getValue(), present, place)
                : subschemas.compareInPlace(each.getValue(), present, place);
        if (!found.isEmpty() && !subschemas.isEmpty(written.schemasOfProperty(each.getKey()))) {
          problems.addAll(found);
        }
      }
    }
  }

  private List<Incompatibility> compareDependentNames(
      JsonNode names, Conjunction written, String path) {
    return namesNotRequiredBy(names, written).isEmpty()
        ? List.of()
        : List.of(
            new Incompatibility(
                "DEPENDENCY_ARRAY_EXTENDED",
                path,
                "%s requires more properties with this one than %s writes"
                    .formatted(direction.reader(), direction.writer()),
                "Keep the list as it was."));
  }
}
