package io.barnabas.formats.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.MismatchException;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.Steps;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads and writes JSON as trees. */
public final class JsonTrees {
  /**
   * The largest exponent that a JSON number may have. Arithmetic on a number such as 1e999999999
   * would take hours.
   */
  private static final int MAX_EXPONENT = 1_000;

  private static final ObjectMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(SchemaLimits.MAX_DEPTH)
                          // A value has a name, and perhaps two brackets.
                          .maxTokenCount(3L * SchemaLimits.MAX_JSON_VALUES)
                          .maxStringLength(SchemaLimits.MAX_ENCODED_BYTES)
                          .build())
                  .build())
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  private JsonTrees() {}

  /**
   * Reads the JSON of a key or a value.
   *
   * @throws MismatchException if it is malformed
   */
  public static JsonNode parseValue(String text) {
    return read(text, false, newBudget());
  }

  /**
   * Returns a new budget for the number of JSON values that one schema and its references may have.
   */
  public static Steps newBudget() {
    return new Steps(SchemaLimits.MAX_JSON_VALUES);
  }

  /**
   * Reads the JSON of a schema.
   *
   * @throws InvalidSchemaException if it is malformed
   */
  public static JsonNode parseSchema(String text, boolean allowsComments, Steps values) {
    try {
      return read(text, allowsComments, values);
    } catch (MismatchException e) {
      throw new InvalidSchemaException("The schema cannot be read", e);
    }
  }

  private static JsonNode read(String text, boolean allowsComments, Steps values) {
    try (JsonParser parser = MAPPER.createParser(text)) {
      parser.configure(JsonParser.Feature.ALLOW_COMMENTS, allowsComments);
      JsonNode tree = MAPPER.readTree(parser);
      if (tree == null) {
        throw new MismatchException("it is empty");
      }
      check(tree, values);
      return tree;
    } catch (Steps.ExhaustedException e) {
      throw new MismatchException(
          "it has more than %s values".formatted(SchemaLimits.MAX_JSON_VALUES));
    } catch (IOException e) {
      throw JsonOutput.malformed(e);
    } catch (NumberFormatException e) {
      throw hugeExponent();
    }
  }

  private static void check(JsonNode tree, Steps values) {
    values.consume(1);
    if (tree.isBigDecimal() && !hasSmallExponent(tree.decimalValue())) {
      throw hugeExponent();
    }
    tree.forEach(child -> check(child, values));
  }

  private static boolean hasSmallExponent(BigDecimal number) {
    return Math.abs((long) number.scale()) <= MAX_EXPONENT;
  }

  private static MismatchException hugeExponent() {
    return new MismatchException("it has a number with an exponent beyond " + MAX_EXPONENT);
  }

  /**
   * Returns the value of a JSON number, or of a string that contains one, or else empty. Programs
   * quote the numbers that JavaScript would round.
   */
  public static Optional<BigDecimal> readNumber(JsonNode json) {
    if (json.isNumber()) {
      return Optional.of(json.decimalValue());
    }
    try {
      return json.isTextual() && json.textValue().length() <= MAX_EXPONENT
          ? Optional.of(new BigDecimal(json.textValue())).filter(JsonTrees::hasSmallExponent)
          : Optional.empty();
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  /**
   * Reads a JSON value as an integer of 32 or 64 bits.
   *
   * @throws MismatchException if it is not an integer, or out of range
   */
  public static long readInteger(JsonNode json, String path, int bits, boolean isSigned) {
    return readNumber(json)
        .filter(it -> it.scale() <= 0 || it.stripTrailingZeros().scale() <= 0)
        .map(BigDecimal::toBigInteger)
        .filter(it -> isSigned ? it.bitLength() < bits : it.signum() >= 0 && it.bitLength() <= bits)
        .orElseThrow(() ->
            MismatchException.expected(
                path, "%s integer of %s bits".formatted(isSigned ? "an" : "an unsigned", bits)))
        .longValue();
  }

  /**
   * Reads a JSON value as a float or a double.
   *
   * @throws MismatchException if it is not a number, or out of range
   */
  public static double readFloatingPoint(JsonNode json, String path, int bits) {
    if (json.isTextual() && Set.of("NaN", "Infinity", "-Infinity").contains(json.textValue())) {
      return Double.parseDouble(json.textValue());
    }
    return readNumber(json)
        .map(it -> bits == Float.SIZE ? it.floatValue() : it.doubleValue())
        .filter(Double::isFinite)
        .orElseThrow(() -> MismatchException.expected(path, "a number of %s bits".formatted(bits)));
  }

  /**
   * Reads a JSON value as a boolean.
   *
   * @throws MismatchException if it is not a boolean
   */
  public static boolean readBoolean(JsonNode json, String path) {
    if (!json.isBoolean()) {
      throw MismatchException.expected(path, "true or false");
    }
    return json.booleanValue();
  }

  /**
   * Returns the UTF-8 bytes of a JSON string.
   *
   * @throws MismatchException if the value is not a valid string
   */
  public static byte[] readUtf8(JsonNode json, String path) {
    if (!json.isTextual() || !UTF_8.newEncoder().canEncode(json.textValue())) {
      throw MismatchException.expected(path, "a string");
    }
    return json.textValue().getBytes(UTF_8);
  }

  /**
   * Decodes a JSON string that has bytes in base 64.
   *
   * @throws MismatchException if the value is not such a string
   */
  public static byte[] readBase64(JsonNode json, String path) {
    try {
      if (json.isTextual()) {
        return Base64.getDecoder().decode(json.textValue().replace('-', '+').replace('_', '/'));
      }
    } catch (IllegalArgumentException e) {
      throw MismatchException.expected(path, "bytes in base 64");
    }
    throw MismatchException.expected(path, "a string with bytes in base 64");
  }

  /** A copy with the keys of all objects in this order. */
  public static JsonNode withSortedKeys(JsonNode tree, Comparator<String> order) {
    if (tree.isArray()) {
      ArrayNode copy = MAPPER.createArrayNode();
      tree.forEach(element -> copy.add(withSortedKeys(element, order)));
      return copy;
    }
    if (!tree.isObject()) {
      return tree;
    }
    ObjectNode copy = MAPPER.createObjectNode();
    tree.propertyStream()
        .sorted(Map.Entry.comparingByKey(order))
        .forEach(entry -> copy.set(entry.getKey(), withSortedKeys(entry.getValue(), order)));
    return copy;
  }

  /**
   * Pretty-prints a schema's JSON. Returns it unchanged if it is malformed, or if the indentation
   * would make it too large.
   */
  public static String indented(String json) {
    Separators separators =
        Separators.createDefaultInstance()
            .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
            .withObjectEmptySeparator("")
            .withArrayEmptySeparator("");
    DefaultIndenter lines = new DefaultIndenter("  ", "\n");
    DefaultPrettyPrinter printer =
        new DefaultPrettyPrinter(separators).withObjectIndenter(lines).withArrayIndenter(lines);
    try {
      return JsonOutput.write(
          SchemaLimits.MAX_SCHEMA_BYTES,
          out -> JsonOutput.copy(json, out.setPrettyPrinter(printer)));
    } catch (MismatchException e) {
      return json;
    }
  }
}
