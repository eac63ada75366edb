package io.barnabas.formats;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.barnabas.formats.json.JsonTrees;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Makes random Avro schemas and changes them. It draws from few names, so that names and aliases
 * often meet. Some results are invalid, for example because they use a name that they do not
 * declare.
 */
final class RandomAvro {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final List<String> TYPE_NAMES = List.of("A", "B", "C", "D", "E", "F", "G", "H");
  private static final List<String> NAMESPACES = List.of("", "m", "n");
  private static final List<String> FIELD_NAMES = List.of("a", "b", "c", "d", "e");
  private static final List<String> SYMBOLS = List.of("P", "Q", "R");
  private static final List<String> PRIMITIVES =
      List.of("null", "boolean", "int", "long", "float", "double", "string", "bytes");
  private static final List<String> LOGICAL_TYPES =
      List.of(
          "{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}",
          "{'type':'bytes','logicalType':'decimal','precision':5,'scale':2}",
          "{'type':'string','logicalType':'uuid'}",
          "{'type':'int','logicalType':'date'}",
          "{'type':'int','logicalType':'time-millis'}",
          "{'type':'long','logicalType':'time-micros'}",
          "{'type':'long','logicalType':'timestamp-millis'}");
  private static final List<String> DEFAULTS =
      List.of(
          "null",
          "true",
          "1",
          "-1",
          "1.5",
          "5000000000",
          "''",
          "'P'",
          "'false'",
          "[]",
          "[1]",
          "[{}]",
          "{}",
          "{'a':1}",
          "{'a':null,'b':'P'}");

  /** A type within a schema, and how to put another one in its place. */
  private record Slot(JsonNode type, Consumer<JsonNode> replace) {}

  private final SplittableRandom random;
  private final List<String> declared = new ArrayList<>();

  RandomAvro(SplittableRandom random) {
    this.random = random;
  }

  JsonNode schema() {
    declared.clear();
    return random.nextInt(5) == 0 ? type(0) : record(0);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static JsonNode json(String text) {
    return JsonTrees.parseValue(text.replace('\'', '"'));
  }

  private JsonNode type(int depth) {
    if (random.nextInt(3) != 0) {
      return single(depth);
    }
    ArrayNode union = JSON.arrayNode();
    for (int count = 1 + random.nextInt(3); count > 0; count--) {
      JsonNode branch = single(depth);
      if (union.valueStream().noneMatch(it -> kind(it).equals(kind(branch)) && !it.has("name"))) {
        union.add(branch);
      }
    }
    if (random.nextBoolean() && union.valueStream().noneMatch(it -> kind(it).equals("null"))) {
      union.insert(random.nextInt(4) == 0 ? union.size() : 0, "null");
    }
    return union;
  }

  private static String kind(JsonNode type) {
    return type.isObject() ? type.path("type").asText() : type.asText();
  }

  private JsonNode single(int depth) {
    return switch (random.nextInt(depth < 3 ? 12 : 7)) {
      case 0, 1, 2 -> TextNode.valueOf(any(PRIMITIVES));
      case 3 -> json(any(LOGICAL_TYPES));
      case 4 -> TextNode.valueOf(declared.isEmpty() ? "int" : any(declared));
      case 5 -> withSymbols(named("enum"));
      case 6 -> {
        ObjectNode fixed = named("fixed").put("size", 4);
        yield random.nextBoolean()
            ? fixed
            : fixed.put("logicalType", "decimal").put("precision", 9).put("scale", 2);
      }
      case 7 -> JSON.objectNode().put("type", "array").set("items", type(depth + 1));
      case 8 -> JSON.objectNode().put("type", "map").set("values", type(depth + 1));
      default -> record(depth);
    };
  }

  private ObjectNode named(String kind) {
    ObjectNode type = JSON.objectNode().put("type", kind);
    do {
      type.put("name", any(TYPE_NAMES) + (declared.size() > 12 ? declared.size() : ""));
      type.put("namespace", any(NAMESPACES));
    } while (declared.contains(fullName(type)));
    declared.add(fullName(type));
    return type;
  }

  private static String fullName(JsonNode type) {
    String namespace = type.path("namespace").asText();
    return (namespace.isEmpty() ? "" : namespace + ".") + type.path("name").asText();
  }

  private ObjectNode withSymbols(ObjectNode type) {
    List<String> symbols = SYMBOLS.subList(random.nextInt(2), 2 + random.nextInt(2));
    symbols.forEach(type.putArray("symbols")::add);
    type.remove("default");
    return random.nextInt(3) == 0 ? type.put("default", any(symbols)) : type;
  }

  private JsonNode record(int depth) {
    ObjectNode record = named("record");
    ArrayNode fields = record.putArray("fields");
    int first = random.nextInt(2);
    for (String name : FIELD_NAMES.subList(first, first + random.nextInt(depth == 0 ? 1 : 0, 4))) {
      fields.add(field(name, depth));
    }
    return record;
  }

  private ObjectNode field(String name, int depth) {
    JsonNode type = type(depth + 1);
    // A record that contains itself without a way out has no values.
    if (type.isTextual() && declared.contains(type.asText())) {
      type = JSON.arrayNode().add("null").add(type);
    }
    ObjectNode field = JSON.objectNode().put("name", name).set("type", type);
    return random.nextBoolean() ? field : field.set("default", defaultFor(type));
  }

  /** Mostly a right one. */
  private JsonNode defaultFor(JsonNode type) {
    if (random.nextInt(8) == 0) {
      return json(any(DEFAULTS));
    } else if (type.isArray()) {
      return defaultFor(type.path(random.nextBoolean() ? 0 : random.nextInt(type.size() + 1)));
    }
    return switch (kind(type)) {
      case "boolean" -> json("true");
      case "int", "long", "float", "double" -> json("1");
      case "string", "bytes", "fixed", "enum" -> json("'Q'");
      case "array" -> json("[]");
      case "map" -> json("{}");
      case "record" -> {
        ObjectNode value = JSON.objectNode();
        for (JsonNode field : type.path("fields")) {
          value.set(field.path("name").asText(), defaultFor(field.path("type")));
        }
        yield value;
      }
      default -> json("null");
    };
  }

  /** A copy of a schema with one to three changes. */
  JsonNode changed(JsonNode schema) {
    ArrayNode holder = JSON.arrayNode().add(schema.<JsonNode>deepCopy());
    for (int count = 1 + random.nextInt(3); count > 0; count--) {
      List<Slot> slots = new ArrayList<>();
      collect(new Slot(holder.get(0), it -> holder.set(0, it)), slots);
      change(any(slots));
    }
    return holder.get(0);
  }

  private static void collect(Slot slot, List<Slot> slots) {
    slots.add(slot);
    if (slot.type() instanceof ArrayNode union) {
      for (int i = 0; i < union.size(); i++) {
        int index = i;
        collect(new Slot(union.get(i), it -> union.set(index, it)), slots);
      }
    } else if (slot.type() instanceof ObjectNode type) {
      for (String key : List.of("items", "values")) {
        if (type.has(key)) {
          collect(new Slot(type.get(key), it -> type.set(key, it)), slots);
        }
      }
      for (JsonNode field : type.path("fields")) {
        collect(new Slot(field.get("type"), it -> ((ObjectNode) field).set("type", it)), slots);
      }
    }
  }

  private void change(Slot slot) {
    JsonNode type = slot.type();
    if (random.nextInt(10) == 0) {
      slot.replace().accept(type(2));
    } else if (type instanceof ArrayNode union) {
      changeList(union, single(2));
    } else if (random.nextInt(8) == 0) {
      slot.replace().accept(JSON.arrayNode().add(single(2)).insert(random.nextInt(2), type));
    } else if (type instanceof ObjectNode object) {
      changeDeclaration(object);
    } else {
      slot.replace()
          .accept(
              random.nextInt(3) == 0
                  ? json(any(LOGICAL_TYPES))
                  : TextNode.valueOf(any(PRIMITIVES)));
    }
  }

  /** Adds the element, or removes or moves another one. */
  private void changeList(ArrayNode list, JsonNode element) {
    int choice = list.isEmpty() ? 0 : random.nextInt(4);
    JsonNode moved = choice < 2 ? element : list.remove(random.nextInt(list.size()));
    if (choice < 3) {
      list.insert(random.nextInt(list.size() + 1), moved);
    }
  }

  private void changeDeclaration(ObjectNode type) {
    if (type.has("name") && random.nextInt(3) == 0) {
      rename(type);
    } else if (type.has("symbols")) {
      withSymbols(type);
    } else if (type.get("fields") instanceof ArrayNode fields) {
      if (fields.isEmpty() || random.nextBoolean()) {
        changeList(fields, field(random.nextBoolean() ? "e" : any(FIELD_NAMES), 1));
      } else {
        changeField((ObjectNode) fields.get(random.nextInt(fields.size())));
      }
    } else {
      switch (random.nextInt(4)) {
        case 0 -> type.remove("logicalType");
        case 1 -> type.put("logicalType", "decimal").put("precision", any(List.of(5, 9)));
        case 2 -> type.put("scale", random.nextInt(4));
        default -> type.put("precision", any(List.of(5, 7, 9)));
      }
    }
  }

  private void rename(ObjectNode type) {
    String before = fullName(type);
    switch (random.nextInt(3)) {
      case 0 -> type.put("name", any(TYPE_NAMES));
      case 1 -> type.put("namespace", any(NAMESPACES));
      default -> type.withArrayProperty("aliases").add(any(declared));
    }
    if (random.nextBoolean()) {
      type.withArrayProperty("aliases").add(before);
    }
  }

  private void changeField(ObjectNode field) {
    switch (random.nextInt(5)) {
      case 0 -> field.remove("default");
      case 1 -> field.set("default", defaultFor(field.get("type")));
      case 2 -> field.withArrayProperty("aliases").add(any(FIELD_NAMES));
      default -> {
        field.withArrayProperty("aliases").add(field.get("name"));
        field.put("name", any(FIELD_NAMES));
      }
    }
  }
}
