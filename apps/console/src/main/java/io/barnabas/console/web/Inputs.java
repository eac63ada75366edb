package io.barnabas.console.web;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import io.barnabas.console.endpoint.ApiException;
import io.barnabas.console.endpoint.ApiException.Code;
import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.reports.json.Json;
import io.barnabas.world.Printable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Makes the input record of an endpoint from the path, the query and the body. It refuses unknown
 * names, because a misspelt option of a change must not pass for its absence.
 */
final class Inputs {
  private static final int MAX_SHOWN_LENGTH = 60;

  /**
   * The most JSON tokens in a request body. It bounds the heap, because a short token can become a
   * much larger object.
   */
  private static final int MAX_TOKENS = 100_000;

  private static final int MAX_DEPTH = 64;

  /**
   * The most characters of a text in the input. A string in Kafka's protocol has at most 32,767
   * bytes, and a longer one would kill the thread of the admin client that the user's requests
   * share.
   */
  private static final int MAX_TEXT_LENGTH = 10_000;

  /**
   * The JSON factory for inputs. It pools no buffers, and does not expand characters into longer
   * escapes when it copies them.
   */
  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .recyclerPool(JsonRecyclerPools.nonRecyclingPool())
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxTokenCount(MAX_TOKENS)
                  .maxNestingDepth(MAX_DEPTH)
                  .build())
          .build();

  /** The components that the path does not give, by their keys. */
  private final Map<String, RecordComponent> open = new LinkedHashMap<>();

  private final JsonGenerator out;

  private Inputs(JsonGenerator out) {
    this.out = out;
  }

  /**
   * Reads an input.
   *
   * @param query empty if there is none, or the input is in the body
   * @param body empty if there is none
   */
  static <I extends Record> I read(
      Class<I> type, Map<String, String> variables, String query, byte[] body) {
    ByteArrayOutputStream json = new ByteArrayOutputStream();
    try (JsonGenerator out = FACTORY.createGenerator(json)) {
      Inputs inputs = new Inputs(out);
      out.writeStartObject();
      for (RecordComponent component : type.getRecordComponents()) {
        String key = Json.keyOf(component);
        if (variables.containsKey(key)) {
          requireShort(key, variables.get(key).length());
          out.writeStringField(key, variables.get(key));
        } else {
          inputs.open.put(key, component);
        }
      }
      inputs.copyQuery(query);
      inputs.copyBody(body);
      out.writeEndObject();
    } catch (StreamConstraintsException e) {
      throw new ApiException(
          Code.TOO_LARGE, "The body has too many values, or nests them too deeply.");
    } catch (IOException e) {
      throw new ApiException(Code.BAD_REQUEST, "The body is not JSON.");
    }
    return Json.read(json.toByteArray(), type);
  }

  private void copyQuery(String query) throws IOException {
    Map<String, List<String>> byName = new LinkedHashMap<>();
    for (String parameter : query.split("&", -1)) {
      String[] pair = parameter.split("=", 2);
      if (!parameter.isEmpty()) {
        byName
            .computeIfAbsent(Router.decoded(pair[0]), _ -> new ArrayList<>())
            .add(pair.length == 2 ? Router.decoded(pair[1]) : "true");
      }
    }
    for (Map.Entry<String, List<String>> each : byName.entrySet()) {
      RecordComponent component = component(each.getKey());
      boolean isList = Collection.class.isAssignableFrom(component.getType());
      if (!isList && each.getValue().size() > 1) {
        throw new ApiException(
            Code.BAD_REQUEST, "Give the parameter %s only once.".formatted(each.getKey()));
      }
      out.writeFieldName(each.getKey());
      if (isList) {
        out.writeStartArray();
      }
      for (String value : each.getValue()) {
        requireShort(each.getKey(), value.length());
        if (isBoolean(component.getGenericType()) && value.matches("true|false")) {
          out.writeBoolean(value.equals("true"));
        } else {
          out.writeString(canonicalEnumName(component.getGenericType(), value));
        }
      }
      if (isList) {
        out.writeEndArray();
      }
    }
  }

  private static boolean isBoolean(Type type) {
    return innermost(type).equals(boolean.class) || innermost(type).equals(Boolean.class);
  }

  /** The type inside optionals and collections. */
  private static Class<?> innermost(Type type) {
    return type instanceof ParameterizedType generic && !Map.class.equals(generic.getRawType())
        ? innermost(generic.getActualTypeArguments()[0])
        : Schemas.raw(type);
  }

  /** The constant of an enum that a text names in any case; otherwise the text itself. */
  private static String canonicalEnumName(Type type, String text) {
    return Stream.ofNullable(innermost(type).getEnumConstants())
        .flatMap(Arrays::stream)
        .map(Object::toString)
        .filter(text::equalsIgnoreCase)
        .findFirst()
        .orElse(text);
  }

  private void copyBody(byte[] body) throws IOException {
    if (body.length == 0) {
      return;
    }
    try (JsonParser in = FACTORY.createParser(body)) {
      boolean isObject = in.nextToken() == JsonToken.START_OBJECT;
      while (isObject && in.nextToken() == JsonToken.FIELD_NAME) {
        RecordComponent component = component(in.currentName());
        out.writeFieldName(in.currentName());
        in.nextToken();
        copyValue(component, component.getGenericType(), in);
      }
      if (!isObject || in.nextToken() != null) {
        throw new ApiException(Code.BAD_REQUEST, "The body must be one JSON object.");
      }
    }
  }

  /**
   * Copies the value at the current token. One value stands for an array of it.
   *
   * @param top the component of the input that the value is in
   * @param type what the value is read as; Object if that is not known
   */
  private void copyValue(RecordComponent top, Type type, JsonParser in) throws IOException {
    JsonToken token = in.currentToken();
    boolean isList = Collection.class.isAssignableFrom(Schemas.raw(type));
    if (isList && token != JsonToken.START_ARRAY && token != JsonToken.VALUE_NULL) {
      out.writeStartArray();
      copyValue(top, innermost(type), in);
      out.writeEndArray();
    } else if (token == JsonToken.START_ARRAY) {
      out.writeStartArray();
      while (in.nextToken() != JsonToken.END_ARRAY) {
        copyValue(top, innermost(type), in);
      }
      out.writeEndArray();
    } else if (token == JsonToken.START_OBJECT) {
      out.writeStartObject();
      while (in.nextToken() != JsonToken.END_OBJECT) {
        copyToken(top, in);
        Type inner = typeOfKey(innermost(type), in.currentName());
        in.nextToken();
        copyValue(top, inner, in);
      }
      out.writeEndObject();
    } else if (token == JsonToken.VALUE_STRING && innermost(type).isEnum()) {
      out.writeString(canonicalEnumName(type, in.getText()));
    } else {
      copyToken(top, in);
    }
  }

  private void copyToken(RecordComponent top, JsonParser in) throws IOException {
    if (!top.isAnnotationPresent(Endpoint.LongText.class)) {
      requireShort(Json.keyOf(top), in.getTextLength());
    }
    out.copyCurrentEvent(in);
  }

  private static Type typeOfKey(Class<?> type, String key) {
    return Stream.ofNullable(type.getRecordComponents())
        .flatMap(Arrays::stream)
        .filter(component -> Json.keyOf(component).equals(key))
        .map(RecordComponent::getGenericType)
        .findFirst()
        .orElse(Object.class);
  }

  private static void requireShort(String key, int length) {
    if (length > MAX_TEXT_LENGTH) {
      throw new ApiException(
          Code.TOO_LARGE,
          "A text in \"%s\" may have at most %s characters.".formatted(key, MAX_TEXT_LENGTH));
    }
  }

  private RecordComponent component(String key) {
    RecordComponent component = open.get(key);
    if (component == null) {
      throw new ApiException(
          Code.BAD_REQUEST,
          "This endpoint does not take \"%s\". It takes: %s."
              .formatted(
                  Printable.line(key, MAX_SHOWN_LENGTH),
                  open.isEmpty() ? "nothing" : String.join(", ", open.keySet())));
    }
    return component;
  }
}
