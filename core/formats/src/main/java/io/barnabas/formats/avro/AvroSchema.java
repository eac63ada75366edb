package io.barnabas.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.barnabas.formats.json.JsonOutput;
import io.barnabas.formats.json.JsonTrees;
import io.barnabas.formats.schema.Direction;
import io.barnabas.formats.schema.Incompatibility;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.MismatchException;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.Schema;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.SchemaType;
import io.barnabas.formats.schema.Steps;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema.Parser;

/** An Avro schema. */
public final class AvroSchema implements Schema {
  /** The keys that the specification defines, in the order of the normal form. */
  private static final List<String> KEYS =
      List.of(
          "name",
          "type",
          "namespace",
          "doc",
          "fields",
          "symbols",
          "items",
          "values",
          "size",
          "default",
          "order",
          "aliases");

  private static final int MAX_NAMES = 10_000;

  private final org.apache.avro.Schema root;
  private final String canonical;
  private final long characters;

  private AvroSchema(org.apache.avro.Schema root, String canonical, long characters) {
    this.characters = characters;
    this.root = root;
    this.canonical = canonical;
  }

  /**
   * Defaults are checked only when they are used, because many registered schemas have wrong ones.
   *
   * @param isStrict whether names must be valid
   */
  @SuppressWarnings("deprecation") // No other method prints referenced types by their names.
  public static Schema parse(String text, List<Referenced> references, boolean isStrict) {
    List<String> used = references.stream().map(Referenced::text).distinct().toList();
    checkSize(text, used);
    Parser parser =
        new Parser(isStrict ? NameValidator.UTF_VALIDATOR : NameValidator.NO_VALIDATION)
            .setValidateDefaults(false);
    org.apache.avro.Schema root;
    String canonical;
    try {
      for (String each : used) {
        var _ = parser.parse(each);
      }
      List<org.apache.avro.Schema> known = List.copyOf(parser.getTypes().values());
      root = parser.parse(text);
      canonical = root.toString(known, false);
    } catch (RuntimeException e) {
      throw new InvalidSchemaException("The Avro schema is invalid", e);
    }
    if (!canonical.equals(text)) {
      // A type that was used before its declaration is now nested there, and what is stored must
      // parse.
      checkSize(canonical, used);
    }
    return new AvroSchema(root, canonical, SchemaLimits.characters(text, references));
  }

  private static void checkSize(String text, List<String> used) {
    Steps values = JsonTrees.newBudget();
    Steps names = new Steps(MAX_NAMES);
    try {
      Stream.concat(used.stream(), Stream.of(text))
          .forEach(each -> checkNames(JsonTrees.schema(each, true, values), names));
    } catch (Steps.ExhaustedException e) {
      throw new InvalidSchemaException(
          "An Avro schema and its references may have %s named types and aliases."
              .formatted(MAX_NAMES));
    }
  }

  /** Each named type and each alias has a copy of its namespace. */
  private static void checkNames(JsonNode tree, Steps names) {
    if (tree.has("type")) {
      boolean isNamed = tree.has("fields") || tree.has("symbols") || tree.has("size");
      names.take((isNamed ? 1L : 0) + tree.path("aliases").size());
      var _ = SchemaLimits.name(tree.path("namespace").asText() + tree.path("name").asText());
    }
    tree.forEach(child -> checkNames(child, names));
  }

  @Override
  public SchemaType type() {
    return SchemaType.AVRO;
  }

  @Override
  public String canonical() {
    return canonical;
  }

  @Override
  public String normalized() {
    Comparator<String> order =
        Comparator.<String>comparingInt(key -> KEYS.contains(key) ? KEYS.indexOf(key) : KEYS.size())
            .thenComparing(Comparator.naturalOrder());
    JsonNode tree =
        JsonTrees.sorted(JsonTrees.schema(canonical, false, JsonTrees.newBudget()), order);
    tidy(tree);
    return tree.toString();
  }

  /** Sorts aliases, and puts "type" first in a type, as the canonical form has it. */
  private static void tidy(JsonNode type) {
    if (type.isArray()) {
      type.forEach(AvroSchema::tidy);
    } else if (type instanceof ObjectNode object) {
      ObjectNode rest = object.objectNode().setAll(object);
      object.removeAll().set("type", rest.path("type"));
      object.setAll(rest);
      sortAliases(object);
      tidy(object.path("items"));
      tidy(object.path("values"));
      for (JsonNode field : object.path("fields")) {
        sortAliases(field);
        tidy(field.path("type"));
      }
    }
  }

  private static void sortAliases(JsonNode owner) {
    if (owner.path("aliases") instanceof ArrayNode aliases) {
      List<JsonNode> sorted =
          aliases.valueStream().sorted(Comparator.comparing(JsonNode::asText)).toList();
      aliases.removeAll().addAll(sorted);
    }
  }

  @Override
  public List<Incompatibility> problemsReading(Schema writer, Direction direction) {
    return writer instanceof AvroSchema other
        ? AvroComparison.problems(root, other.root, direction, characters + other.characters)
        : Incompatibility.ofTypes(this, writer, direction);
  }

  @Override
  public String decode(ByteBuffer afterId, ByteBuffer payload, int maxCharacters) {
    return JsonOutput.write(maxCharacters, out -> AvroDecoder.decode(root, payload, out));
  }

  @Override
  public byte[] encode(String json, Optional<String> message) {
    if (message.isPresent()) {
      throw new MismatchException("only a Protobuf schema has message types");
    }
    return AvroEncoder.encode(root, json);
  }
}
