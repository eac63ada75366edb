package io.barnabas.formats;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.barnabas.formats.json.JsonTrees;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes a random JSON Schema and a second version of it. All schemas use the same few names and
 * constants, so that their keywords interact and random values can tell them apart.
 */
final class RandomJsonSchemas {
  static final List<String> NAMES = List.of("a", "b", "c", "ab");

  static final List<String> CONSTANTS =
      List.of("null", "true", "0", "1", "2", "1.5", "''", "'a'", "'b'", "'ab'", "[1]", "{'a':1}");

  private static final List<String> DRAFTS =
      List.of(
          "http://json-schema.org/draft-04/schema#",
          "http://json-schema.org/draft-06/schema#",
          "http://json-schema.org/draft-07/schema#",
          "https://json-schema.org/draft/2019-09/schema",
          "https://json-schema.org/draft/2020-12/schema");

  private static final List<String> TYPES =
      List.of("null", "boolean", "integer", "number", "string", "array", "object", "object");

  private static final List<String> PATTERNS = List.of("^a", "^b", "b$", "^ab", "a|c", "^.$");

  /**
   * The holes are T for a type, # for a number, C for a constant, N for a name, P for a pattern.
   */
  private static final List<String> LEAVES =
      List.of(
          "'type':T",
          "'type':T",
          "'type':T",
          "'type':[T,T]",
          "'const':C",
          "'enum':[C,C,C]",
          "'minimum':#",
          "'type':'integer','maximum':#",
          "'exclusiveMinimum':#",
          "'exclusiveMaximum':#",
          "'multipleOf':2",
          "'multipleOf':0.5",
          "'minLength':#",
          "'type':'string','maxLength':#",
          "'type':'string','pattern':P",
          "'minItems':#",
          "'maxItems':#",
          "'uniqueItems':true",
          "'required':[N]",
          "'minProperties':#",
          "'maxProperties':#",
          "'additionalProperties':false",
          "'unevaluatedProperties':false",
          "'unevaluatedItems':false",
          "'dependencies':{N:[N]}",
          "'dependentRequired':{N:[N]}",
          "'default':C",
          "'description':N");

  /** The hole @ is a schema for a property or an item, and = is one for the same value. */
  private static final List<String> BRANCHES =
      List.of(
          "'properties':{N:@}",
          "'type':'object','properties':{N:@,N:@}",
          "'type':'object','properties':{'a':@,N:@},'required':['a']",
          "'type':'object','properties':{N:@,N:@},'additionalProperties':false",
          "'additionalProperties':@",
          "'patternProperties':{P:@}",
          "'patternProperties':{P:@,P:@},'additionalProperties':false",
          "'propertyNames':@",
          "'dependencies':{N:=}",
          "'dependentSchemas':{N:=}",
          "'unevaluatedProperties':@",
          "'type':'array','items':@",
          "'items':[@,@],'additionalItems':@",
          "'prefixItems':[@],'items':@",
          "'prefixItems':[@]",
          "'contains':@",
          "'contains':@,'minContains':#",
          "'contains':@,'maxContains':#",
          "'unevaluatedItems':@",
          "'allOf':[=,=]",
          "'anyOf':[=,=]",
          "'oneOf':[=,=]",
          "'oneOf':[=,=,=]",
          "'oneOf':[{'type':'null'},=]",
          "'oneOf':[{'type':'object','properties':{'a':{'const':C},N:@},'required':['a']},"
              + "{'type':'object','properties':{'a':{'const':C},N:@},'required':[N]}]",
          "'anyOf':[{'properties':{N:@}},{'properties':{N:@}}],'unevaluatedProperties':false",
          "'allOf':[{'properties':{N:@}},=],'unevaluatedProperties':false",
          "'anyOf':[{'prefixItems':[@]},{'contains':@}],'unevaluatedItems':false",
          "'not':=",
          "'not':=",
          "'if':=,'then':=",
          "'if':=,'then':=,'else':=",
          "'if':{'properties':{N:@}},'then':{'properties':{N:@}},'unevaluatedProperties':false");

  private static final Pattern HOLE = Pattern.compile("[#@=]|\\b[TCNP]\\b");

  private static final List<String> WITH_NAMES =
      List.of("properties", "patternProperties", "dependencies", "dependentSchemas", "definitions");

  private static final List<String> WITH_VALUES = List.of("const", "enum", "default");

  private static final int MAX_DEPTH = 2;

  /** Either version may be the changed one. */
  record Versions(ObjectNode writer, ObjectNode reader) {}

  private final SplittableRandom random;

  RandomJsonSchemas(SplittableRandom random) {
    this.random = random;
  }

  /** A few results are not valid in their draft. */
  Versions versions() {
    ObjectNode first = root();
    ObjectNode second = random.nextInt(10) == 0 ? root() : first.deepCopy();
    for (int changes = 1 + random.nextInt(5) / 3; changes > 0; changes--) {
      change(second);
    }
    String draft = pick(DRAFTS.subList(random.nextInt(DRAFTS.size()), DRAFTS.size()));
    useDraft(first, draft);
    useDraft(second, random.nextInt(8) == 0 ? pick(DRAFTS) : draft);
    return random.nextBoolean() ? new Versions(first, second) : new Versions(second, first);
  }

  private ObjectNode root() {
    ObjectNode root = parse("{%s}".formatted(fill(pick(BRANCHES), 0)));
    if (random.nextBoolean()) {
      root.setAll(parse(schema(0)));
    }
    root.putObject("definitions").set("shared", parse("{%s}".formatted(fill(pick(BRANCHES), 1))));
    return root;
  }

  private String schema(int depth) {
    List<String> keywords = new ArrayList<>();
    for (int count = 1 + random.nextInt(3) / 2; count > 0; count--) {
      keywords.add(
          fill(pick(depth < MAX_DEPTH && random.nextBoolean() ? BRANCHES : LEAVES), depth));
    }
    return "{" + String.join(",", keywords) + "}";
  }

  private String fill(String form, int depth) {
    return HOLE.matcher(form)
        .replaceAll(hole ->
            Matcher.quoteReplacement(
                switch (hole.group()) {
                  case "T" -> "'" + pick(TYPES) + "'";
                  case "#" -> Integer.toString(random.nextInt(3));
                  case "C" -> pick(CONSTANTS);
                  case "N" -> "'" + pick(NAMES) + "'";
                  case "P" -> "'" + pick(PATTERNS) + "'";
                  case "=" -> depth == 0 && random.nextInt(6) == 0 ? shared() : schema(depth + 1);
                  default -> nested(depth + 1);
                }));
  }

  /** Only a property or an item may refer to the root, so that each validation ends. */
  private String nested(int depth) {
    return switch (random.nextInt(16)) {
      case 0 -> "{'$ref':'#'}";
      case 1, 2 -> shared();
      case 3 -> "{}";
      case 4 -> Boolean.toString(random.nextBoolean());
      default -> schema(depth);
    };
  }

  private String shared() {
    String sibling = random.nextInt(4) == 0 ? "," + fill(pick(LEAVES), MAX_DEPTH) : "";
    return "{'$ref':'#/definitions/shared'" + sibling + "}";
  }

  private void change(ObjectNode root) {
    JsonNode definitions = root.remove("definitions");
    boolean isUsed = root.toString().contains("shared");
    ObjectNode schema =
        pick(subschemas(isUsed && random.nextInt(4) == 0 ? definitions.get("shared") : root));
    List<String> keywords = schema.propertyStream().map(Map.Entry::getKey).toList();
    switch (keywords.isEmpty() ? 0 : random.nextInt(8)) {
      case 0 -> schema.setAll(parse(schema(1)));
      case 1, 2 -> schema.remove(pick(keywords));
      case 3 -> wrap(schema);
      default -> changeKeyword(schema, pick(keywords));
    }
    root.set("definitions", definitions);
  }

  private void wrap(ObjectNode schema) {
    ObjectNode inner = schema.deepCopy();
    String other = random.nextBoolean() ? fill("{'type':T}", 1) : schema(1);
    schema
        .removeAll()
        .putArray(pick(List.of("oneOf", "oneOf", "anyOf", "allOf")))
        .add(inner)
        .add(parse(other));
  }

  private void changeKeyword(ObjectNode schema, String keyword) {
    JsonNode value = schema.get(keyword);
    if (keyword.endsWith("Of") && value.isArray() && random.nextInt(4) == 0) {
      schema.set(pick(List.of("oneOf", "anyOf", "allOf")), schema.remove(keyword));
    } else if (value instanceof ArrayNode list && list.size() > 1 && random.nextInt(3) == 0) {
      list.remove(random.nextInt(list.size()));
    } else if (keyword.equals("properties") && random.nextInt(3) == 0) {
      String name = pick(NAMES);
      schema.withObjectProperty(keyword).set(name, parse(fill("{'default':C}", 1)));
      schema.withArrayProperty("required").add(name);
    } else if (!keyword.equals("$ref")) {
      JsonNode other = otherValue(keyword);
      if (value instanceof ArrayNode list && other instanceof ArrayNode more) {
        list.insert(random.nextInt(list.size() + 1), more.get(more.size() - 1));
      } else if (WITH_NAMES.contains(keyword) && other instanceof ObjectNode more) {
        schema.withObjectProperty(keyword).setAll(more);
      } else {
        schema.set(keyword, other);
      }
    }
  }

  private JsonNode otherValue(String keyword) {
    List<String> forms = new ArrayList<>(LEAVES);
    forms.addAll(BRANCHES);
    List<JsonNode> values =
        forms.stream()
            .filter(form -> form.contains("'" + keyword + "':"))
            .map(form -> parse("{" + fill(form, 1) + "}").path(keyword))
            .filter(value -> !value.isMissingNode())
            .toList();
    return pick(values);
  }

  /** Rewrites what the draft's meta-schema would refuse. Keywords of later drafts stay. */
  private static void useDraft(ObjectNode root, String draft) {
    for (ObjectNode schema : subschemas(root)) {
      if (draft.contains("2020") && schema.path("items").isArray()) {
        schema.set("prefixItems", schema.remove("items"));
        if (schema.has("additionalItems")) {
          schema.set("items", schema.remove("additionalItems"));
        }
      }
      for (String bound : List.of("inimum", "aximum")) {
        if (draft.contains("04") && schema.has("exclusiveM" + bound)) {
          schema.set("m" + bound, schema.replace("exclusiveM" + bound, schema.booleanNode(true)));
        }
      }
      avoidValidatorBugs(schema, draft);
      for (String keyword : List.of("type", "enum", "required")) {
        if (schema.get(keyword) instanceof ArrayNode list) {
          schema.putArray(keyword).addAll(list.valueStream().distinct().toList());
        }
      }
    }
    root.put("$schema", draft);
  }

  /**
   * The library departs from the specification in three ways. It applies uniqueItems to objects. It
   * applies minContains and maxContains in drafts that lack them. It refuses values of all types if
   * maxContains is less than minContains.
   */
  private static void avoidValidatorBugs(ObjectNode schema, String draft) {
    if (schema.has("uniqueItems")) {
      schema.put("type", "array");
    }
    if (draft.contains("draft-0")) {
      schema.remove(List.of("minContains", "maxContains"));
    }
    if (schema.path("maxContains").asInt(Integer.MAX_VALUE) < schema.path("minContains").asInt(1)) {
      schema.set("minContains", schema.get("maxContains"));
    }
  }

  private static List<ObjectNode> subschemas(JsonNode node) {
    List<ObjectNode> found = new ArrayList<>();
    if (node instanceof ObjectNode schema) {
      found.add(schema);
      for (Map.Entry<String, JsonNode> keyword : schema.properties()) {
        JsonNode value = keyword.getValue();
        if (!WITH_VALUES.contains(keyword.getKey())
            && !keyword.getKey().equals("dependentRequired")) {
          (WITH_NAMES.contains(keyword.getKey()) || value.isArray() ? value : List.of(value))
              .forEach(each -> found.addAll(subschemas(each)));
        }
      }
    }
    return found;
  }

  private static ObjectNode parse(String text) {
    return (ObjectNode) JsonTrees.parseValue(text.replace('\'', '"'));
  }

  private <T> T pick(List<T> options) {
    return options.get(random.nextInt(options.size()));
  }
}
