package io.barnabas.reports.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringWriter;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Parses JSON directly into a Java value, without building a tree first. See {@link
 * Json#read(byte[], Class)}.
 */
final class JsonReader {
  private static final int MAX_DEPTH = 32;
  private static final int MAX_NUMBER_LENGTH = 64;
  private static final int MAX_PATH_LENGTH = 200;

  /**
   * The parser factory. It is configured to retain neither keys nor buffers of one text for the
   * next.
   */
  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder()
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .recyclerPool(JsonRecyclerPools.nonRecyclingPool())
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(MAX_DEPTH)
                  .maxNumberLength(MAX_NUMBER_LENGTH)
                  .build())
          .build();

  /** The value to use for each type whose JSON key may be missing or null. */
  private static final Map<Class<?>, Object> EMPTY =
      Map.of(
          Optional.class, Optional.empty(),
          OptionalInt.class, OptionalInt.empty(),
          OptionalLong.class, OptionalLong.empty(),
          OptionalDouble.class, OptionalDouble.empty(),
          List.class, List.of(),
          Set.class, Set.of(),
          Map.class, Map.of(),
          boolean.class, false);

  private record Shape(Constructor<?> constructor, List<String> keys, List<Type> types) {}

  private static final ClassValue<Shape> SHAPES =
      new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
          List<RecordComponent> components = List.of(type.getRecordComponents());
          try {
            Constructor<?> constructor =
                type.getDeclaredConstructor(
                    components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new));
            constructor.setAccessible(true);
            return new Shape(
                constructor,
                components.stream().map(Json::keyOf).toList(),
                components.stream().map(RecordComponent::getGenericType).toList());
          } catch (NoSuchMethodException e) {
            throw new IllegalStateException("every record has a canonical constructor", e);
          }
        }
      };

  private final JsonParser in;

  private JsonReader(JsonParser in) {
    this.in = in;
  }

  static <T> T read(byte[] json, Class<T> type) {
    Reader text =
        new InputStreamReader(new ByteArrayInputStream(json), StandardCharsets.UTF_8.newDecoder());
    try (JsonParser in = FACTORY.createParser(text)) {
      in.nextToken();
      Object value = new JsonReader(in).value(type);
      if (in.nextToken() != null) {
        throw new InvalidJsonException("The JSON goes on after its first value.");
      }
      return type.cast(value);
    } catch (StreamConstraintsException e) {
      throw new InvalidJsonException(
          "The JSON is nested too deeply, or a key or number in it is too long.", e);
    } catch (JsonProcessingException e) {
      throw new InvalidJsonException(
          e.getLocation() == null
              ? "The text is not JSON."
              : "The text is not JSON, at line %s, column %s."
                  .formatted(e.getLocation().getLineNr(), e.getLocation().getColumnNr()),
          e);
    } catch (IOException e) {
      throw new InvalidJsonException("The text is not UTF-8.", e);
    }
  }

  /** Reads the value that begins at the current token, up to its last token. */
  private Object value(Type type) throws IOException {
    Class<?> raw = rawType(type);
    if (in.currentToken() == JsonToken.VALUE_NULL && EMPTY.containsKey(raw)) {
      return EMPTY.get(raw);
    } else if (raw == Json.Raw.class) {
      return rawValue();
    } else if (raw.isRecord()) {
      return record(SHAPES.get(raw));
    } else if (raw == List.class) {
      return List.copyOf(elements(argument(type, 0)));
    } else if (raw == Set.class) {
      return Collections.unmodifiableSet(new LinkedHashSet<>(elements(argument(type, 0))));
    } else if (raw == Map.class) {
      return map(rawType(argument(type, 0)), argument(type, 1));
    } else if (raw == Optional.class) {
      return Optional.of(value(argument(type, 0)));
    } else if (raw == OptionalInt.class) {
      return OptionalInt.of((Integer) value(int.class));
    } else if (raw == OptionalLong.class) {
      return OptionalLong.of((Long) value(long.class));
    } else if (raw == OptionalDouble.class) {
      return OptionalDouble.of((Double) value(double.class));
    } else if (raw == boolean.class || raw == Boolean.class) {
      expect(in.currentToken() != null && in.currentToken().isBoolean(), "true or false");
      return in.getBooleanValue();
    }
    JsonToken token = in.currentToken();
    boolean isNumber = raw.isPrimitive() || Number.class.isAssignableFrom(raw);
    expect(
        token == JsonToken.VALUE_STRING || (isNumber && token != null && token.isNumeric()),
        isNumber ? "a number" : "a string");
    return scalar(raw);
  }

  private Json.Raw rawValue() throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = FACTORY.createGenerator(text)) {
      out.copyCurrentStructure(in);
    }
    return new Json.Raw(text.toString());
  }

  /**
   * Converts the text of the current token, which may be a map's key, to a string, number, ID,
   * partition or enum constant.
   */
  private Object scalar(Class<?> type) throws IOException {
    String text = in.getText();
    try {
      if (type == String.class) {
        return text;
      } else if (type == int.class || type == Integer.class) {
        return Integer.valueOf(text);
      } else if (type == long.class || type == Long.class) {
        return Long.valueOf(text);
      } else if (type == short.class || type == Short.class) {
        return Short.valueOf(text);
      } else if (type == double.class || type == Double.class) {
        expect(
            text.length() <= MAX_NUMBER_LENGTH && Double.isFinite(Double.parseDouble(text)),
            "a finite number");
        return Double.valueOf(text);
      } else if (type == Uuid.class) {
        return Uuid.fromString(text);
      } else if (type == TopicPartition.class) {
        int dash = text.lastIndexOf('-');
        expect(dash > 0, "a topic, a dash and a partition number");
        return new TopicPartition(
            text.substring(0, dash), Integer.parseInt(text.substring(dash + 1)));
      } else if (type.isEnum()) {
        return constant(type, text);
      }
    } catch (IllegalArgumentException e) {
      throw new InvalidJsonException(
          "%s is not a valid %s.".formatted(place(), type.getSimpleName()), e);
    }
    throw new IllegalStateException("cannot read " + type + " from JSON");
  }

  private Object constant(Class<?> type, String text) {
    Object unknown = null;
    for (Object constant : type.getEnumConstants()) {
      if (constant.toString().equals(text)) {
        return constant;
      } else if (((Enum<?>) constant).name().equals("UNKNOWN")) {
        unknown = constant;
      }
    }
    if (unknown == null) {
      throw mustBe("one of " + Arrays.toString(type.getEnumConstants()));
    }
    return unknown;
  }

  private List<Object> elements(Type type) throws IOException {
    expect(in.currentToken() == JsonToken.START_ARRAY, "an array");
    List<Object> elements = new ArrayList<>();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      elements.add(value(type));
    }
    return elements;
  }

  private Map<Object, Object> map(Class<?> keyType, Type valueType) throws IOException {
    expect(in.currentToken() == JsonToken.START_OBJECT, "an object");
    Map<Object, Object> map = new LinkedHashMap<>();
    while (in.nextToken() != JsonToken.END_OBJECT) {
      Object key = scalar(keyType);
      expect(!map.containsKey(key), "given once");
      in.nextToken();
      map.put(key, value(valueType));
    }
    return Collections.unmodifiableMap(map);
  }

  private Object record(Shape shape) throws IOException {
    expect(in.currentToken() == JsonToken.START_OBJECT, "an object");
    @Nullable Object[] values = new Object[shape.keys().size()];
    while (in.nextToken() != JsonToken.END_OBJECT) {
      int index = shape.keys().indexOf(in.currentName());
      in.nextToken();
      if (index < 0) {
        in.skipChildren();
      } else {
        expect(values[index] == null, "given once");
        values[index] = value(shape.types().get(index));
      }
    }
    for (int i = 0; i < values.length; i++) {
      if (values[i] == null) {
        values[i] = EMPTY.get(rawType(shape.types().get(i)));
      }
      if (values[i] == null) {
        throw new InvalidJsonException(
            "%s lacks the key \"%s\".".formatted(place(), shape.keys().get(i)));
      }
    }
    try {
      return shape.constructor().newInstance(values);
    } catch (InvocationTargetException e) {
      // A record that validates its components supplies its own error message.
      throw switch (e.getCause()) {
        case IllegalArgumentException refusal ->
            new InvalidJsonException(String.valueOf(refusal.getMessage()), refusal);
        case RuntimeException other -> other;
        case null, default -> new IllegalStateException(e);
      };
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot call " + shape.constructor(), e);
    }
  }

  private void expect(boolean holds, String what) {
    if (!holds) {
      throw mustBe(what);
    }
  }

  private InvalidJsonException mustBe(String what) {
    return new InvalidJsonException("%s must be %s.".formatted(place(), what));
  }

  private String place() {
    String path = in.getParsingContext().pathAsPointer().toString();
    return path.isEmpty()
        ? "The JSON"
        : "The value at " + path.substring(0, Math.min(path.length(), MAX_PATH_LENGTH));
  }

  private static Class<?> rawType(Type type) {
    return (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
  }

  private static Type argument(Type type, int index) {
    return ((ParameterizedType) type).getActualTypeArguments()[index];
  }
}
