package io.barnabas.admin.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Writes values as JSON on one line.
 *
 * <p>A record becomes an object with its components in their order; {@code isFull} has the key
 * {@code full}. A map becomes an object, too. An empty optional is null. Enums, paths, ids and
 * partitions are their text; an inline partition has the keys {@code topic} and {@code partition}.
 */
public final class Json {
  /** The component's key is absent, not null, if the optional is empty. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface OmitEmpty {}

  /** The component's own keys take its place. An empty optional has none. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface Inline {}

  /** The component is not written. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface Ignore {}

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

  private Json() {}

  /**
   * The JSON of a value.
   *
   * @throws IllegalArgumentException if the value has a part of another type, or an infinite number
   */
  public static String of(@Nullable Object value) {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = FACTORY.createGenerator(text)) {
      write(out, value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  private static void write(JsonGenerator out, @Nullable Object value) throws IOException {
    switch (unwrapped(value)) {
      case null -> out.writeNull();
      case String text -> out.writeString(text);
      case Boolean bool -> out.writeBoolean(bool);
      case Short number -> out.writeNumber(number.shortValue());
      case Integer number -> out.writeNumber(number.intValue());
      case Long number -> out.writeNumber(number.longValue());
      case Double number when Double.isFinite(number) -> out.writeNumber(number.doubleValue());
      case Enum<?> constant -> out.writeString(constant.toString());
      case Path path -> out.writeString(path.toString());
      case Uuid id -> out.writeString(id.toString());
      case TopicPartition id -> out.writeString(id.toString());
      case Iterable<?> elements -> {
        out.writeStartArray();
        for (Object element : elements) {
          write(out, element);
        }
        out.writeEndArray();
      }
      case Object object -> {
        out.writeStartObject();
        writeFields(out, object);
        out.writeEndObject();
      }
    }
  }

  private static void writeFields(JsonGenerator out, Object object) throws IOException {
    switch (object) {
      case Record record -> {
        for (Property property : PROPERTIES.get(record.getClass())) {
          writeProperty(out, property, unwrapped(read(record, property)));
        }
      }
      case Map<?, ?> map -> {
        for (Map.Entry<?, ?> entry : map.entrySet()) {
          out.writeFieldName(String.valueOf(entry.getKey()));
          write(out, entry.getValue());
        }
      }
      case TopicPartition id -> {
        out.writeStringField("topic", id.topic());
        out.writeNumberField("partition", id.partition());
      }
      default -> throw new IllegalArgumentException("no JSON for " + object.getClass());
    }
  }

  private static void writeProperty(JsonGenerator out, Property property, @Nullable Object value)
      throws IOException {
    if (property.isInline()) {
      if (value != null) {
        writeFields(out, value);
      }
    } else if (value != null || !property.omitsEmpty()) {
      out.writeFieldName(property.key());
      write(out, value);
    }
  }

  private static @Nullable Object unwrapped(@Nullable Object value) {
    return switch (value) {
      case Optional<?> optional -> optional.orElse(null);
      case OptionalInt optional -> optional.isPresent() ? optional.getAsInt() : null;
      case OptionalLong optional -> optional.isPresent() ? optional.getAsLong() : null;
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
    String name = component.getName();
    boolean hasPrefix = name.matches("is[A-Z].*");
    Method accessor = component.getAccessor();
    accessor.setAccessible(true);
    return new Property(
        hasPrefix ? Character.toLowerCase(name.charAt(2)) + name.substring(3) : name,
        accessor,
        component.isAnnotationPresent(Inline.class),
        component.isAnnotationPresent(OmitEmpty.class));
  }

  /** Escapes backspace and form feed by number, as {@link io.barnabas.world.Printable} does. */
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
