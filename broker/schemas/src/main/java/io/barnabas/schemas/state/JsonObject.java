package io.barnabas.schemas.state;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.barnabas.reports.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * A JSON object whose unknown fields are kept. A field that is null counts as absent. A field of
 * the wrong type throws an {@link IllegalArgumentException} with a sentence for the client.
 *
 * @param fields sorted, so that equal objects have equal text. Values are strings, numbers,
 *     booleans, lists, maps, and an empty optional for null
 */
public record JsonObject(PSortedMap<String, Object> fields) {
  public static final JsonObject EMPTY = new JsonObject(TreePMap.empty());

  /**
   * The maximum number of JSON tokens in one object. A parsed token needs about fifty times its
   * text in the heap.
   */
  private static final int MAX_TOKENS = 20_000;

  private static final int MAX_DEPTH = 32;

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(MAX_DEPTH)
                  .maxTokenCount(MAX_TOKENS)
                  .build())
          .build();

  /**
   * Parses a JSON object. Throws an {@link IllegalArgumentException} unless the text is exactly one
   * object within the size limits.
   */
  public static JsonObject parse(String text) {
    try (JsonParser in = FACTORY.createParser(text)) {
      if (in.nextToken() == JsonToken.START_OBJECT) {
        JsonObject object = new JsonObject(readFields(in));
        if (in.nextToken() == null) {
          return object;
        }
      }
      throw new IllegalArgumentException("It must be one JSON object.");
    } catch (StreamConstraintsException e) {
      throw new IllegalArgumentException(
          "It may have at most %s tokens and %s levels.".formatted(MAX_TOKENS, MAX_DEPTH), e);
    } catch (IOException e) {
      throw new IllegalArgumentException("It is not valid JSON.", e);
    }
  }

  private static PSortedMap<String, Object> readFields(JsonParser in) throws IOException {
    PSortedMap<String, Object> fields = TreePMap.empty();
    for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
      fields = fields.plus(name, readValue(in.nextToken(), in));
    }
    return fields;
  }

  private static Object readValue(JsonToken token, JsonParser in) throws IOException {
    return switch (token) {
      case START_OBJECT -> readFields(in);
      case START_ARRAY -> {
        List<Object> elements = new ArrayList<>();
        for (JsonToken next = in.nextToken(); next != JsonToken.END_ARRAY; next = in.nextToken()) {
          elements.add(readValue(next, in));
        }
        yield List.copyOf(elements);
      }
      case VALUE_STRING -> in.getText();
      case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
      case VALUE_NUMBER_INT -> in.getLongValue();
      case VALUE_NUMBER_FLOAT ->
          Math.clamp(in.getDoubleValue(), -Double.MAX_VALUE, Double.MAX_VALUE);
      default -> Optional.empty();
    };
  }

  public Optional<String> string(String name) {
    return field(name, String.class, "a string");
  }

  public Optional<Boolean> bool(String name) {
    return field(name, Boolean.class, "true or false");
  }

  public Optional<Integer> integer(String name) {
    Optional<Long> number = number(name);
    if (number.isPresent() && number.get() != number.get().intValue()) {
      throw mustBe(name, "a 32-bit integer");
    }
    return number.map(Long::intValue);
  }

  Optional<Long> number(String name) {
    return field(name, Long.class, "an integer");
  }

  public Optional<JsonObject> object(String name) {
    return field(name, Object.class, "").map(value -> asObject(name, value));
  }

  /** The elements of an array; none if it is absent. */
  List<JsonObject> objects(String name) {
    List<?> elements = field(name, List.class, "an array").orElse(List.of());
    return elements.stream().map(each -> asObject(name, each)).toList();
  }

  /** The elements of an array; none if the field is absent or no array. */
  Stream<Object> elements(String name) {
    return fields.get(name) instanceof List<?> list ? list.stream().map(each -> each) : Stream.of();
  }

  @SuppressWarnings("unchecked") // All maps in the fields have strings as keys.
  static JsonObject asObject(String name, Object value) {
    if (value instanceof PSortedMap<?, ?> map) {
      return new JsonObject((PSortedMap<String, Object>) map);
    }
    throw new IllegalArgumentException(
        "The field %s has a value that is no object.".formatted(name));
  }

  private <T> Optional<T> field(String name, Class<T> type, String form) {
    if (!has(name)) {
      return Optional.empty();
    }
    Object value = fields.get(name);
    if (!type.isInstance(value)) {
      throw mustBe(name, form);
    }
    return Optional.of(type.cast(value));
  }

  public boolean has(String name) {
    return !(fields.getOrDefault(name, Optional.empty()) instanceof Optional);
  }

  public static IllegalArgumentException missing(String name) {
    return new IllegalArgumentException("The field %s is missing.".formatted(name));
  }

  private static IllegalArgumentException mustBe(String name, String form) {
    return new IllegalArgumentException("The field %s must be %s.".formatted(name, form));
  }

  public JsonObject with(String name, Object value) {
    return new JsonObject(fields.plus(name, value));
  }

  public JsonObject without(Collection<String> names) {
    return new JsonObject(fields.minusAll(names));
  }

  /**
   * Returns the union of both objects' fields. Where names collide, the other object's value is
   * used.
   */
  public JsonObject withAll(JsonObject other) {
    return new JsonObject(fields.plusAll(other.fields));
  }

  JsonObject withTransformedField(String name, UnaryOperator<Object> change) {
    Object value = fields.get(name);
    return value == null ? this : with(name, change.apply(value));
  }

  public JsonObject withoutNulls() {
    return without(fields.keySet().stream().filter(name -> !has(name)).toList());
  }

  /** Leaves out nulls, empty arrays and empty objects. */
  JsonObject withoutEmptyFields() {
    return withoutNulls()
        .without(
            fields.entrySet().stream()
                .filter(each -> List.of(List.of(), Map.of()).contains(each.getValue()))
                .map(Map.Entry::getKey)
                .toList());
  }

  public String text() {
    return Json.of(fields);
  }
}
