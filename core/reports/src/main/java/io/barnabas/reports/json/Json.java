package io.barnabas.reports.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Writes values as JSON on one line, and reads records from JSON.
 *
 * <p>A record becomes an object with its components in their order; {@code isFull} has the key
 * {@code full}. A map becomes an object, too. An empty optional is null. Enums, paths, ids and
 * partitions are their text; an inline partition has the keys {@code topic} and {@code partition}.
 */
public final class Json {
  /**
   * Omits a record component's key from the JSON if its optional is empty, instead of writing null.
   */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface OmitEmpty {}

  /**
   * Writes a record component's own keys directly into the enclosing JSON object. An empty optional
   * writes no keys.
   */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface Inline {}

  /** Excludes a record component from the JSON that is written. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface Ignore {}

  /** Valid JSON on one line, which is written as it is. */
  public record Raw(String text) {}

  /** The maximum size of a JSON text that is read. */
  public static final int MAX_BYTES = 8 << 20;

  private record Property(String key, Method accessor, boolean isInline, boolean omitsEmpty) {}

  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder()
          .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
          .characterEscapes(new Escapes())
          .build();

  private static final ClassValue<List<Property>> PROPERTIES =
      new ClassValue<>() {
        @Override
        protected List<Property> computeValue(Class<?> type) {
          return Arrays.stream(type.getRecordComponents())
              .filter(component -> !component.isAnnotationPresent(Ignore.class))
              .map(Json::property)
              .toList();
        }
      };

  private final JsonGenerator out;
  private final boolean quotesLongs;

  private Json(JsonGenerator out, boolean quotesLongs) {
    this.out = out;
    this.quotesLongs = quotesLongs;
  }

  /**
   * Serializes a value as JSON on one line.
   *
   * @throws IllegalArgumentException if the value contains an unsupported type, or a number that is
   *     not finite
   */
  public static String of(@Nullable Object value) {
    StringWriter text = new StringWriter();
    try {
      write(value, false, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  /** Serializes a value as JSON on one line, encoded in UTF-8. */
  public static byte[] bytesOf(@Nullable Object value) {
    return of(value).getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the longest prefix of the values whose JSON array takes at most {@code maxBytes}. */
  public static <T> List<T> prefixThatFits(Iterable<T> values, int maxBytes) {
    List<T> taken = new ArrayList<>();
    long bytes = 1;
    for (T value : values) {
      bytes += bytesOf(value).length + 1;
      if (bytes > maxBytes) {
        break;
      }
      taken.add(value);
    }
    return List.copyOf(taken);
  }

  /**
   * Reads a record from UTF-8. Unknown keys are skipped, and an unknown name of an enum's constant
   * is {@code UNKNOWN} if the enum has that. A missing optional, collection or boolean is empty or
   * false. A number may be quoted. Generic records, interfaces and inline components cannot be
   * read.
   *
   * @throws InvalidJsonException if the JSON does not fit the record, or exceeds {@link #MAX_BYTES}
   */
  public static <T> T read(byte[] json, Class<T> type) {
    if (json.length > MAX_BYTES) {
      throw new InvalidJsonException("The JSON has more than %s bytes.".formatted(MAX_BYTES));
    }
    return JsonReader.read(json, type);
  }

  /** Parses a record from a JSON string, by the rules of {@link #read(byte[], Class)}. */
  public static <T> T read(String json, Class<T> type) {
    return read(json.getBytes(StandardCharsets.UTF_8), type);
  }

  public static String keyOf(RecordComponent component) {
    String name = component.getName();
    return name.matches("is[A-Z].*")
        ? Character.toLowerCase(name.charAt(2)) + name.substring(3)
        : name;
  }

  /** Writes the JSON of a value in small pieces. Neither flushes nor closes the target. */
  public static void write(@Nullable Object value, boolean quotesLongs, Writer target)
      throws IOException {
    try (JsonGenerator out = FACTORY.createGenerator(target)) {
      out.disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET)
          .disable(JsonGenerator.Feature.FLUSH_PASSED_TO_STREAM);
      new Json(out, quotesLongs).write(value);
    }
  }

  private void write(@Nullable Object value) throws IOException {
    switch (unwrapped(value)) {
      case null -> out.writeNull();
      case String text -> out.writeString(text);
      case Raw raw -> out.writeRawValue(raw.text());
      case Boolean bool -> out.writeBoolean(bool);
      case Short number -> out.writeNumber(number.shortValue());
      case Integer number -> out.writeNumber(number.intValue());
      case Long number when quotesLongs -> out.writeString(number.toString());
      case Long number -> out.writeNumber(number.longValue());
      case Double number when Double.isFinite(number) -> out.writeNumber(number.doubleValue());
      case Enum<?> constant -> out.writeString(constant.toString());
      case Path path -> out.writeString(path.toString());
      case Uuid id -> out.writeString(id.toString());
      case TopicPartition id -> out.writeString(id.toString());
      case Iterable<?> elements -> {
        out.writeStartArray();
        for (Object element : elements) {
          write(element);
        }
        out.writeEndArray();
      }
      case Object object -> {
        out.writeStartObject();
        writeFields(object);
        out.writeEndObject();
      }
    }
  }

  private void writeFields(Object object) throws IOException {
    switch (object) {
      case Record record -> {
        for (Property property : PROPERTIES.get(record.getClass())) {
          writeProperty(property, unwrapped(read(record, property)));
        }
      }
      case Map<?, ?> map -> {
        for (Map.Entry<?, ?> entry : map.entrySet()) {
          out.writeFieldName(String.valueOf(entry.getKey()));
          write(entry.getValue());
        }
      }
      case TopicPartition id -> {
        out.writeStringField("topic", id.topic());
        out.writeNumberField("partition", id.partition());
      }
      default -> throw new IllegalArgumentException("no JSON for " + object.getClass());
    }
  }

  private void writeProperty(Property property, @Nullable Object value) throws IOException {
    if (property.isInline()) {
      if (value != null) {
        writeFields(value);
      }
    } else if (value != null || !property.omitsEmpty()) {
      out.writeFieldName(property.key());
      write(value);
    }
  }

  private static @Nullable Object unwrapped(@Nullable Object value) {
    return switch (value) {
      case Optional<?> optional -> optional.orElse(null);
      case OptionalInt optional -> optional.isPresent() ? optional.getAsInt() : null;
      case OptionalLong optional -> optional.isPresent() ? optional.getAsLong() : null;
      case OptionalDouble optional -> optional.isPresent() ? optional.getAsDouble() : null;
      case null, default -> value;
    };
  }

  private static @Nullable Object read(Record record, Property property) {
    try {
      return property.accessor().invoke(record);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read " + property.accessor(), e);
    }
  }

  private static Property property(RecordComponent component) {
    Method accessor = component.getAccessor();
    accessor.setAccessible(true);
    return new Property(
        keyOf(component),
        accessor,
        component.isAnnotationPresent(Inline.class),
        component.isAnnotationPresent(OmitEmpty.class));
  }

  /** Escapes backspace and form feed by number, as {@code Printable} does. */
  private static final class Escapes extends CharacterEscapes {
    private final int[] ascii = standardAsciiEscapesForJSON();

    Escapes() {
      ascii['\b'] = ESCAPE_STANDARD;
      ascii['\f'] = ESCAPE_STANDARD;
    }

    @Override
    public int[] getEscapeCodesForAscii() {
      return ascii;
    }

    @Override
    public @Nullable SerializableString getEscapeSequence(int letter) {
      return null;
    }
  }
}
