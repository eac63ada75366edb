package io.barnabas.formats;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.barnabas.formats.json.JsonTrees;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Makes values that roughly follow schemas, so that many are valid or almost valid. */
final class RandomJsonValues {
  static final List<JsonNode> SIMPLE =
      Stream.concat(
              RandomJsonSchemas.CONSTANTS.stream(),
              Stream.of("-1", "3", "4", "0.25", "1.0", "2.0", "'c'", "'bca'", "[]", "{}"))
          .map(text -> JsonTrees.parseValue(text.replace('\'', '"')))
          .toList();

  private static final List<String> NAMES =
      Stream.concat(RandomJsonSchemas.NAMES.stream(), Stream.of("x", "bx", "xyb")).toList();

  private static final int MAX_DEPTH = 4;

  /** A subschema, with the root that its references start from. */
  private record Guide(JsonNode root, JsonNode schema) {
    Guide at(JsonNode other) {
      return new Guide(root, other);
    }
  }

  private final SplittableRandom random;

  RandomJsonValues(SplittableRandom random) {
    this.random = random;
  }

  JsonNode near(List<JsonNode> roots) {
    return value(roots.stream().map(root -> new Guide(root, root)).toList(), 0);
  }

  private JsonNode value(List<Guide> given, int depth) {
    List<Guide> guides = new ArrayList<>();
    given.forEach(guide -> addInPlace(guide, guides));
    List<JsonNode> listed = new ArrayList<>();
    List<String> types = new ArrayList<>(List.of("simple"));
    for (Guide guide : guides) {
      JsonNode schema = guide.schema();
      schema.optional("const").ifPresent(listed::add);
      schema.path("enum").forEach(listed::add);
      schema
          .fieldNames()
          .forEachRemaining(keyword -> {
            String text = keyword.equals("type") ? schema.get(keyword).toString() : keyword;
            if (containsAny(text, "object", "ropert", "equired", "dependen")) {
              types.add("object");
            }
            if (containsAny(text, "array", "tems", "ontains")) {
              types.add("array");
            }
          });
    }
    if (!listed.isEmpty() && random.nextInt(4) > 0) {
      return pick(listed);
    }
    return switch (depth < MAX_DEPTH ? pick(types) : "simple") {
      case "object" -> object(guides, depth);
      case "array" -> array(guides, depth);
      default -> pick(SIMPLE);
    };
  }

  private static boolean containsAny(String text, String... parts) {
    return Stream.of(parts).anyMatch(text::contains);
  }

  /** Adds a schema, and a random choice of the subschemas that apply to the same value. */
  private void addInPlace(Guide guide, List<Guide> guides) {
    JsonNode schema = guide.schema();
    if (!schema.isObject()) {
      return;
    }
    guides.add(guide);
    List<JsonNode> others = new ArrayList<>();
    schema
        .optional("$ref")
        .ifPresent(ref -> others.add(guide.root().at(ref.asText().substring(1))));
    schema.path("allOf").forEach(others::add);
    Stream.concat(
            Stream.of("anyOf", "oneOf", "dependencies", "dependentSchemas")
                .flatMap(keyword -> schema.path(keyword).valueStream()),
            Stream.of("not", "if", "then", "else").flatMap(it -> schema.optional(it).stream()))
        .filter(_ -> random.nextBoolean())
        .forEach(others::add);
    others.forEach(other -> addInPlace(guide.at(other), guides));
  }

  private JsonNode object(List<Guide> guides, int depth) {
    List<String> names = new ArrayList<>();
    for (Guide guide : guides) {
      guide.schema().path("required").forEach(name -> names.add(name.asText()));
      guide
          .schema()
          .path("properties")
          .propertyStream()
          .filter(_ -> random.nextInt(3) == 0)
          .forEach(property -> names.add(property.getKey()));
    }
    while (random.nextInt(5) < 2) {
      names.add(pick(NAMES));
    }
    if (random.nextInt(5) == 0) {
      names.removeIf(pick(NAMES)::equals);
    }
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    for (String name : names.stream().distinct().toList()) {
      List<Guide> inner = guides.stream().map(it -> it.at(property(it.schema(), name))).toList();
      object.set(name, value(inner, depth + 1));
    }
    return object;
  }

  private static JsonNode property(JsonNode schema, String name) {
    return schema
        .path("properties")
        .optional(name)
        .or(() ->
            schema
                .path("patternProperties")
                .propertyStream()
                .filter(each -> Pattern.compile(each.getKey()).matcher(name).find())
                .map(each -> each.getValue())
                .findFirst())
        .or(() -> schema.optional("additionalProperties"))
        .orElse(schema.path("unevaluatedProperties"));
  }

  private JsonNode array(List<Guide> guides, int depth) {
    ArrayNode array = JsonNodeFactory.instance.arrayNode();
    for (int size = random.nextInt(4); array.size() < size; ) {
      List<Guide> inner = new ArrayList<>();
      for (Guide guide : guides) {
        Stream.of("prefixItems", "items", "additionalItems", "contains", "unevaluatedItems")
            .map(guide.schema()::path)
            .map(schema -> schema.isArray() ? schema.path(array.size()) : schema)
            .forEach(schema -> inner.add(guide.at(schema)));
      }
      array.add(value(inner, depth + 1));
    }
    return array;
  }

  private <T> T pick(List<T> options) {
    return options.get(random.nextInt(options.size()));
  }
}
