package io.barnabas.admin.records;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.barnabas.admin.InvalidArgumentException;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Optional;

/**
 * A condition on one field of a JSON value, such as {@code customer.id=42} or {@code
 * items[0].sku=a}. Without {@code =}, the field only has to exist. A dot in the path also matches a
 * dot in a name. Strings, true, false and null are compared as text. Numbers are compared exactly,
 * never as doubles.
 */
final class JsonField {
  /**
   * The parser's limit on the length of a string. A longer string cannot equal the wanted text, so
   * it is not held in memory.
   */
  private static final int MAX_STRING_LENGTH = 64 * RecordFilter.MAX_CONDITION_BYTES;

  /**
   * Creates JSON parsers that do not cache field names, because that table would grow with the
   * data.
   */
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(MAX_STRING_LENGTH).build())
          .build();

  private final String path;
  private final Optional<String> text;
  private final Optional<BigDecimal> number;

  private JsonField(String path, Optional<String> text) {
    this.path = path;
    this.text = text;
    this.number = text.flatMap(JsonField::number);
  }

  /**
   * Parses PATH or PATH=VALUE. The path may begin with {@code .} or {@code $.}, as in jq and
   * JSONPath.
   *
   * @throws InvalidArgumentException if the path is empty
   */
  static JsonField parse(String condition) {
    String[] parts = condition.split("=", 2);
    String path = parts[0].replaceAll("\\[([0-9]+)]", ".$1").replaceFirst("^\\$?\\.+", "");
    if (path.isEmpty()) {
      throw new InvalidArgumentException(
          "'%s' names no JSON field: write it as in customer.id=42.".formatted(condition));
    }
    return new JsonField(path, parts.length == 2 ? Optional.of(parts[1]) : Optional.empty());
  }

  private static Optional<BigDecimal> number(String text) {
    try {
      return Optional.of(new BigDecimal(text));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns whether the JSON document meets this condition, and reads only up to the first match.
   * Returns false for bytes that are not JSON.
   */
  boolean matches(byte[] json) {
    try (JsonParser parser = FACTORY.createParser(json)) {
      return parser.nextToken() != null && matchesBelow(parser, 0);
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Returns whether the parser's current object or array has a matching field at the rest of the
   * path, from {@code pathIndex} on. Without a match, the whole value is consumed.
   */
  private boolean matchesBelow(JsonParser parser, int pathIndex) throws IOException {
    if (!parser.currentToken().isStructStart()) {
      return false;
    }
    int element = 0;
    for (JsonToken token = parser.nextToken(); !token.isStructEnd(); token = parser.nextToken()) {
      String name = token == JsonToken.FIELD_NAME ? parser.currentName() : "" + element++;
      if (token == JsonToken.FIELD_NAME) {
        parser.nextToken();
      }
      int end = pathIndex + name.length();
      if (path.startsWith(name, pathIndex)
          && (end == path.length()
              ? isWanted(parser)
              : path.charAt(end) == '.' && matchesBelow(parser, end + 1))) {
        return true;
      }
      parser.skipChildren();
    }
    return false;
  }

  private boolean isWanted(JsonParser parser) throws IOException {
    if (text.isEmpty()) {
      return true;
    }
    if (parser.currentToken().isNumeric() && number.isPresent()) {
      return number(parser.getText()).filter(it -> it.compareTo(number.get()) == 0).isPresent();
    }
    return parser.currentToken().isScalarValue() && parser.getText().equals(text.get());
  }
}
