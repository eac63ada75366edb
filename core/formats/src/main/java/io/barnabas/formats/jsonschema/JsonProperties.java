package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.formats.schema.Direction;
import io.barnabas.formats.schema.Incompatibility;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.Steps;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The rules for the properties of objects. */
final class JsonProperties {
  private static final String ADDITIONAL = "additionalProperties";
  private static final String PATTERNS = "patternProperties";

  private static final Pattern START = Pattern.compile("\\^[\\w-]{1,64}(?![?*{])");

  private final Subschemas subschemas;
  private final Direction direction;
  private final Steps steps;
  private final Patterns patterns;

  JsonProperties(Subschemas subschemas, Direction direction, Steps steps) {
    this.subschemas = subschemas;
    this.direction = direction;
    this.steps = steps;
    this.patterns = new Patterns(steps);
  }

  List<Incompatibility> compare(JsonNode read, JsonNode written, String path) {
    Problems problems = new Problems();
    Set<String> names = new LinkedHashSet<>();
    read.path("properties").fieldNames().forEachRemaining(names::add);
    written.path("properties").fieldNames().forEachRemaining(names::add);
    steps.take(names.size());
    for (String name : names) {
      problems.addAll(compare(read, written, name, SchemaLimits.path(path, "/properties/", name)));
    }
    compareOthers(read, written, path, problems);
    compareRequired(read, written, path, problems);
    compareDependencies(read, written, path, problems);
    return problems.list();
  }

  /** Each of the reader's schemas for a name must take what one of the writer's takes. */
  private List<Incompatibility> compare(JsonNode read, JsonNode written, String name, String path) {
    List<JsonNode> writers = schemasOf(written, name, false);
    for (JsonNode reader : schemasOf(read, name, true)) {
      if (writers.stream().noneMatch(it -> subschemas.compare(reader, it, path).isEmpty())) {
        if (!written.path("properties").has(name) && isOpen(writers.getFirst())) {
          return List.of(addedToOpen(path));
        }
        return isClosed(reader)
            ? List.of(removedFromClosed(path))
            : subschemas.compare(reader, writers.getFirst(), path);
      }
    }
    return List.of();
  }

  /** The schemas that apply to a name. A pattern that cannot be run counts against the change. */
  private List<JsonNode> schemasOf(JsonNode object, String name, boolean isReader) {
    List<JsonNode> schemas = new ArrayList<>();
    Optional.ofNullable(object.path("properties").get(name)).ifPresent(schemas::add);
    for (Map.Entry<String, JsonNode> pattern : object.path(PATTERNS).properties()) {
      steps.take(1);
      if (patterns.finds(pattern.getKey(), name).orElse(isReader && schemas.isEmpty())) {
        schemas.add(pattern.getValue());
      }
    }
    return schemas.isEmpty() ? List.of(object.path(ADDITIONAL)) : schemas;
  }

  private static boolean isOpen(JsonNode schema) {
    return schema.isEmpty() && !isClosed(schema);
  }

  private static boolean isClosed(JsonNode schema) {
    return schema.isBoolean() && !schema.booleanValue();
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

  /** The properties that neither schema names. */
  private void compareOthers(JsonNode read, JsonNode written, String path, Problems problems) {
    Set<String> regexes = new LinkedHashSet<>();
    read.path(PATTERNS).fieldNames().forEachRemaining(regexes::add);
    written.path(PATTERNS).fieldNames().forEachRemaining(regexes::add);
    for (String regex : regexes) {
      problems.addAll(
          subschemas.compare(
              ofPattern(read, regex),
              ofPattern(written, regex),
              SchemaLimits.path(path, "/" + PATTERNS + "/", regex)));
    }
    compareNewPatterns(read, written, path, problems);
    String place = SchemaLimits.path(path, "/", ADDITIONAL);
    if (!subschemas.compare(read.path(ADDITIONAL), written.path(ADDITIONAL), place).isEmpty()) {
      problems.add(
          new Incompatibility(
              isClosed(read.path(ADDITIONAL))
                  ? "ADDITIONAL_PROPERTIES_REMOVED"
                  : "ADDITIONAL_PROPERTIES_NARROWED",
              place,
              "%s may write additional properties that %s refuses"
                  .formatted(direction.writer(), direction.reader()),
              "Keep the keyword. If no record has such properties, register this version with the"
                  + " level NONE."));
    }
  }

  /** A new pattern also applies to names that the writer's patterns match. */
  private void compareNewPatterns(JsonNode read, JsonNode written, String path, Problems problems) {
    for (Map.Entry<String, JsonNode> added : read.path(PATTERNS).properties()) {
      if (!written.path(PATTERNS).has(added.getKey())) {
        String place = SchemaLimits.path(path, "/" + PATTERNS + "/", added.getKey());
        String start = start(added.getKey());
        for (Map.Entry<String, JsonNode> earlier : written.path(PATTERNS).properties()) {
          steps.take(1 + earlier.getKey().length() / 64);
          String other = start(earlier.getKey());
          if (start.startsWith(other) || other.startsWith(start)) {
            problems.addAll(subschemas.compare(added.getValue(), earlier.getValue(), place));
          }
        }
      }
    }
  }

  /** Letters with which each name that an expression matches begins; perhaps none. */
  private static String start(String regex) {
    Matcher literal = START.matcher(regex);
    return regex.indexOf('|') < 0 && literal.lookingAt() ? literal.group() : "";
  }

  private static JsonNode ofPattern(JsonNode object, String regex) {
    return Objects.requireNonNullElse(object.path(PATTERNS).get(regex), object.path(ADDITIONAL));
  }

  /** As in other registries, a default makes up for a missing property. */
  private void compareRequired(JsonNode read, JsonNode written, String path, Problems problems) {
    for (String name : missing(read.path("required"), written.path("required"))) {
      if (!read.path("properties").path(name).has("default") && !problems.isFull()) {
        problems.add(
            new Incompatibility(
                "REQUIRED_ATTRIBUTE_ADDED",
                SchemaLimits.path(path, "/properties/", name),
                "%s requires this property, and %s may leave it out"
                    .formatted(direction.reader(), direction.writer()),
                direction.choose(
                    "Leave it out of \"required\", or give it a default.", "Keep it required.")));
      }
    }
  }

  private List<String> missing(JsonNode wanted, JsonNode given) {
    steps.take(((long) wanted.size() + given.size()) / 4);
    Set<String> names = given.valueStream().map(JsonNode::asText).collect(Collectors.toSet());
    return wanted.valueStream().map(JsonNode::asText).filter(it -> !names.contains(it)).toList();
  }

  private void compareDependencies(
      JsonNode read, JsonNode written, String path, Problems problems) {
    for (String keyword : List.of("dependencies", "dependentRequired", "dependentSchemas")) {
      for (Map.Entry<String, JsonNode> each : read.path(keyword).properties()) {
        steps.take(1);
        JsonNode kept = written.path(keyword).path(each.getKey());
        String place = SchemaLimits.path(path, "/" + keyword + "/", each.getKey());
        if (!each.getValue().isArray()) {
          problems.addAll(subschemas.compare(each.getValue(), kept, place));
        } else if (!missing(each.getValue(), kept).isEmpty() && !problems.isFull()) {
          problems.add(
              new Incompatibility(
                  "DEPENDENCY_ARRAY_EXTENDED",
                  place,
                  "%s requires more properties with this one than %s writes"
                      .formatted(direction.reader(), direction.writer()),
                  "Keep the list as it was."));
        }
      }
    }
  }
}
