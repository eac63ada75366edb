package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A parsed JSON Schema with its references, which can be normalized and compared, and validates the
 * records that it encodes.
 */
public final class JsonSchema implements Schema {
  private final String canonical;
  private final List<Referenced> references;
  private final Bundle bundle;
  private final JsonValidator validator;

  private JsonSchema(String canonical, List<Referenced> references, Bundle bundle) {
    this.canonical = canonical;
    this.references = List.copyOf(references);
    this.bundle = bundle;
    this.validator = new JsonValidator(bundle);
  }

  /**
   * Parses a schema.
   *
   * @param isStrict whether it must fit its draft's meta-schema, and each {@code $ref} must resolve
   */
  public static Schema parse(String text, List<Referenced> references, boolean isStrict) {
    Steps values = JsonTrees.newBudget();
    JsonNode root = JsonTrees.parseSchema(text, false, values);
    if (!root.isObject() && !root.isBoolean()) {
      throw new InvalidSchemaException("A JSON Schema must be an object, true or false.");
    }
    if (isStrict) {
      JsonValidator.checkSchema(root);
    }
    String canonical = root.toString();
    return new JsonSchema(canonical, references, new Bundle(root, references, values, isStrict));
  }

  @Override
  public SchemaType type() {
    return SchemaType.JSON;
  }

  @Override
  public String canonical() {
    return canonical;
  }

  @Override
  public String normalized() {
    return JsonTrees.withSortedKeys(
            JsonTrees.parseSchema(canonical, false, JsonTrees.newBudget()), String::compareTo)
        .toString();
  }

  @Override
  public Set<String> topLevelFields() {
    return JsonTrees.parseSchema(canonical, false, JsonTrees.newBudget())
        .path("properties")
        .propertyStream()
        .map(Map.Entry::getKey)
        .collect(Collectors.toUnmodifiableSet());
  }

  @Override
  public List<Incompatibility> problemsReading(Schema writer, Direction direction) {
    if (!(writer instanceof JsonSchema other)) {
      return Incompatibility.ofTypes(this, writer, direction);
    }
    if (canonical.equals(other.canonical) && references.equals(other.references)) {
      return List.of();
    }
    long characters =
        SchemaLimits.characters(canonical, references)
            + SchemaLimits.characters(other.canonical, other.references);
    return JsonComparison.findIncompatibilities(bundle, other.bundle, direction, characters);
  }

  /**
   * Returns a record's JSON without validating it, because people need to see records that break
   * their schema.
   */
  @Override
  public String decode(ByteBuffer afterId, ByteBuffer payload, int maxCharacters) {
    return JsonOutput.write(
        maxCharacters, out -> JsonOutput.copy(JsonOutput.decodeUtf8(payload.slice()), out));
  }

  @Override
  public byte[] encode(String json, Optional<String> message) {
    if (message.isPresent()) {
      throw new MismatchException("only a Protobuf schema has message types");
    }
    JsonNode value = JsonTrees.parseValue(json);
    validator.check(value, json.length());
    return JsonTrees.readUtf8(TextNode.valueOf(value.toString()), "each string");
  }
}
