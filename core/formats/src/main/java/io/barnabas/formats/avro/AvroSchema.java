package io.barnabas.formats.avro;

import static java.util.stream.Collectors.toCollection;
import static java.util.stream.Collectors.toUnmodifiableSet;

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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema.Field;
import org.apache.avro.Schema.Parser;

/**
 * A parsed Avro schema with its references, which can be normalized and compared, and converts
 * records to and from JSON.
 */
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

  private static final int MAX_STEPS_FOR_DEFAULTS = 2_000_000;

  /** The named types that a schema's references declare, and those that it declares itself. */
  private record Declarations(
      List<org.apache.avro.Schema> referenced, List<org.apache.avro.Schema> own) {}

  private final org.apache.avro.Schema root;
  private final Declarations declarations;
  private final String canonical;
  private final List<String> referencedTexts;

  private AvroSchema(
      org.apache.avro.Schema root,
      Declarations declarations,
      String canonical,
      List<String> referencedTexts) {
    this.root = root;
    this.declarations = declarations;
    this.canonical = canonical;
    this.referencedTexts = referencedTexts;
  }

  /**
   * Parses an Avro schema. It accepts invalid names and wrong defaults, because many registered
   * schemas have them.
   */
  @SuppressWarnings("deprecation") // No other method prints referenced types by their names.
  public static AvroSchema parse(String text, List<Referenced> references) {
    List<String> used = references.stream().map(Referenced::text).distinct().toList();
    checkSize(text, used);
    AvroTypes types = new AvroTypes();
    Parser parser = new Parser(types).setValidateDefaults(false);
    AvroSchema schema;
    try {
      for (String each : used) {
        var _ = parser.parse(each);
      }
      List<org.apache.avro.Schema> known = types.declaredTypes();
      org.apache.avro.Schema root = parser.parse(text);
      List<org.apache.avro.Schema> own = types.declaredTypes().stream().skip(known.size()).toList();
      schema =
          new AvroSchema(root, new Declarations(known, own), root.toString(known, false), used);
    } catch (RuntimeException e) {
      throw new InvalidSchemaException("The Avro schema is invalid", e);
    }
    if (!schema.canonical.equals(text)) {
      // A type that was used before its declaration is now nested there, and what is stored must
      // parse.
      checkSize(schema.canonical, used);
    }
    return schema;
  }

  /**
   * Refuses an invalid name or a wrong default, unless a reference or the latest version has it.
   *
   * @param latest is called only if this schema has such a flaw
   */
  public void requireNoNewFlaw(Supplier<Optional<Schema>> latest) {
    try {
      Set<AvroFlaw> flaws = flawsIn(declarations.own()).collect(toCollection(LinkedHashSet::new));
      if (!flaws.isEmpty()) {
        flawsIn(declarations.referenced()).forEach(flaws::remove);
        if (latest.get().orElse(null) instanceof AvroSchema other) {
          flawsIn(other.declarations.referenced()).forEach(flaws::remove);
          flawsIn(other.declarations.own()).forEach(flaws::remove);
        }
      }
      if (!flaws.isEmpty()) {
        throw new InvalidSchemaException(
            flaws.iterator().next().sentence()
                + " Correct it, or set validateNewSchemas to false in the subject's config.");
      }
    } catch (Steps.ExhaustedException e) {
      throw new InvalidSchemaException("The schema's defaults are too large to be checked.");
    }
  }

  private static Stream<AvroFlaw> flawsIn(List<org.apache.avro.Schema> types) {
    return AvroFlaw.findIn(types, new Steps(MAX_STEPS_FOR_DEFAULTS));
  }

  private static void checkSize(String text, List<String> used) {
    Steps values = JsonTrees.newBudget();
    Steps names = new Steps(MAX_NAMES);
    try {
      Stream.concat(used.stream(), Stream.of(text))
          .forEach(each -> checkNames(JsonTrees.parseSchema(each, true, values), names));
    } catch (Steps.ExhaustedException e) {
      throw new InvalidSchemaException(
          "An Avro schema and its references may have %s named types and aliases."
              .formatted(MAX_NAMES));
    }
  }

  /**
   * Checks the number and length of the names in a schema's JSON before it is parsed. Both are
   * limited because each named type and each alias has a copy of its namespace.
   */
  private static void checkNames(JsonNode tree, Steps names) {
    if (tree.has("type")) {
      boolean isNamed = tree.has("fields") || tree.has("symbols") || tree.has("size");
      names.consume((isNamed ? 1L : 0) + tree.path("aliases").size());
      var _ = SchemaLimits.checkName(tree.path("namespace").asText() + tree.path("name").asText());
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
  public String resolved() {
    try {
      return root.toString();
    } catch (AvroRuntimeException e) {
      throw new InvalidSchemaException("The schema cannot be printed with its references", e);
    }
  }

  @Override
  public String normalized() {
    return normalize(canonical);
  }

  @Override
  public String lookUpForm() {
    return normalize(resolved());
  }

  private static String normalize(String text) {
    Comparator<String> order =
        Comparator.<String>comparingInt(key -> KEYS.contains(key) ? KEYS.indexOf(key) : KEYS.size())
            .thenComparing(Comparator.naturalOrder());
    JsonNode tree =
        JsonTrees.withSortedKeys(JsonTrees.parseSchema(text, false, JsonTrees.newBudget()), order);
    normalizeInPlace(tree);
    return tree.toString();
  }

  /** Sorts aliases, and puts "type" first in a type, as the canonical form has it. */
  private static void normalizeInPlace(JsonNode type) {
    if (type.isArray()) {
      type.forEach(AvroSchema::normalizeInPlace);
    } else if (type instanceof ObjectNode object) {
      ObjectNode rest = object.objectNode().setAll(object);
      object.removeAll().set("type", rest.path("type"));
      object.setAll(rest);
      sortAliases(object);
      normalizeInPlace(object.path("items"));
      normalizeInPlace(object.path("values"));
      for (JsonNode field : object.path("fields")) {
        sortAliases(field);
        normalizeInPlace(field.path("type"));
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
  public Set<String> topLevelFields() {
    return AvroTypes.fields(root).stream().map(Field::name).collect(toUnmodifiableSet());
  }

  @Override
  public List<Incompatibility> problemsReading(Schema writer, Direction direction) {
    if (!(writer instanceof AvroSchema other)) {
      return Incompatibility.ofTypes(this, writer, direction);
    }
    // Readers apply no aliases and no defaults to records of their own schema.
    return canonical.equals(other.canonical) && referencedTexts.equals(other.referencedTexts)
        ? List.of()
        : AvroComparison.findIncompatibilities(
            root, other.root, direction, characters() + other.characters());
  }

  private long characters() {
    return canonical.length() + referencedTexts.stream().mapToLong(String::length).sum();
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
