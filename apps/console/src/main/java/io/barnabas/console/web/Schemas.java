package io.barnabas.console.web;

import io.barnabas.reports.json.Json;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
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

/** The JSON Schema of what {@link Json} writes or reads for a Java type. */
final class Schemas {
  /**
   * Where a record appears in the API. The same record has a different JSON Schema as a result, a
   * download line or an input.
   */
  enum Use {
    RESULT(""),
    /** A line of a download, whose 64-bit numbers are numbers. */
    LINE("Line"),
    /** A request's input, in which keys that have a default may be missing. */
    INPUT("Input");

    private final String suffix;

    Use(String suffix) {
      this.suffix = suffix;
    }
  }

  private static final Map<Class<?>, Class<?>> OPTIONAL_NUMBERS =
      Map.of(
          OptionalInt.class,
          int.class,
          OptionalLong.class,
          long.class,
          OptionalDouble.class,
          double.class);
  private static final Set<Class<?>> TEXTS =
      Set.of(String.class, Path.class, Uuid.class, TopicPartition.class);
  private static final Set<Class<?>> INTEGERS =
      Set.of(int.class, Integer.class, short.class, Short.class);

  private final Use use;
  private final Map<String, Object> components;
  private final Map<Class<?>, String> names = new HashMap<>();

  /**
   * The keys of one object.
   *
   * @param others the schemas of the values of inline maps, whose keys are not known
   */
  private record Keys(Map<String, Object> schemas, List<String> required, Set<Object> others) {}

  /**
   * Creates a generator of schemas for one use.
   *
   * @param components receives the schemas of records, by name
   */
  Schemas(Use use, Map<String, Object> components) {
    this.use = use;
    this.components = components;
  }

  /** A JSON object of keys and values in turn, which keeps their order. */
  static Map<String, Object> object(Object... keysAndValues) {
    Map<String, Object> object = new LinkedHashMap<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      object.put((String) keysAndValues[i], keysAndValues[i + 1]);
    }
    return object;
  }

  Object of(Type type) {
    Class<?> raw = raw(type);
    if (isOptional(raw)) {
      return orNull(of(unwrapOptional(type)));
    } else if (Iterable.class.isAssignableFrom(raw) && raw != Path.class) {
      return object("type", "array", "items", of(argument(type, 0)));
    } else if (Map.class.isAssignableFrom(raw)) {
      return object("type", "object", "additionalProperties", of(argument(type, 1)));
    } else if (raw.isEnum()) {
      List<String> constants = Arrays.stream(raw.getEnumConstants()).map(Object::toString).toList();
      return object("type", "string", "enum", constants);
    } else if (raw == Json.Raw.class) {
      return Map.of();
    } else if (raw.isRecord()) {
      return Map.of("$ref", "#/components/schemas/" + name(raw));
    } else if (raw.isSealed()) {
      return Map.of("anyOf", Arrays.stream(raw.getPermittedSubclasses()).map(this::of).toList());
    }
    return scalar(raw);
  }

  private Object scalar(Class<?> type) {
    if (TEXTS.contains(type)) {
      return Map.of("type", "string");
    } else if (INTEGERS.contains(type)) {
      return object("type", "integer", "format", "int32");
    } else if (type == long.class || type == Long.class) {
      return use == Use.LINE
          ? object("type", "integer", "format", "int64")
          : object("type", "string", "format", "int64", "pattern", "^-?[0-9]+$");
    } else if (type == double.class || type == Double.class) {
      return Map.of("type", "number");
    } else if (type == boolean.class || type == Boolean.class) {
      return Map.of("type", "boolean");
    } else if (type == Object.class) {
      return Map.of();
    }
    throw new IllegalArgumentException("no JSON for " + type);
  }

  /**
   * Returns a record's name among the OpenAPI components, and generates its schema on first use.
   * Records with the same name get a numeric suffix.
   */
  private String name(Class<?> record) {
    String known = names.get(record);
    if (known != null) {
      return known;
    }
    String plain = record.getName().replaceAll(".*\\.|Endpoints\\$|\\$", "") + use.suffix;
    String name = plain;
    for (int number = 2; components.containsKey(name); number++) {
      name = plain + number;
    }
    names.put(record, name);
    // Reserve the name first, because the record may contain itself.
    components.put(name, Map.of());
    components.put(name, ofComponents(List.of(record.getRecordComponents())));
    return name;
  }

  /** An object with these components of a record. */
  Object ofComponents(List<RecordComponent> all) {
    Keys keys = new Keys(new LinkedHashMap<>(), new ArrayList<>(), new LinkedHashSet<>());
    add(all, true, keys);
    Map<String, Object> schema =
        object("type", "object", "properties", keys.schemas(), "required", keys.required());
    if (!keys.others().isEmpty()) {
      schema.put("additionalProperties", Map.of("anyOf", keys.others()));
    }
    return schema;
  }

  private void add(List<RecordComponent> all, boolean isPresent, Keys keys) {
    for (RecordComponent each : all) {
      Type type = each.getGenericType();
      if (each.isAnnotationPresent(Json.Inline.class)) {
        addInline(unwrapOptional(type), isPresent && !isOptional(each.getType()), keys);
      } else if (!each.isAnnotationPresent(Json.Ignore.class)) {
        boolean isNullable = each.getAnnotatedType().isAnnotationPresent(Nullable.class);
        Object schema = isNullable ? orNull(of(type)) : of(type);
        add(Json.keyOf(each), schema, isPresent && isRequired(each), keys);
      }
    }
  }

  private void addInline(Type inline, boolean isPresent, Keys keys) {
    Class<?> type = raw(inline);
    if (Map.class.isAssignableFrom(type)) {
      // Java's types do not say whether a map holds null.
      keys.others().add(orNull(of(argument(inline, 1))));
    } else if (type == TopicPartition.class) {
      add("topic", of(String.class), isPresent, keys);
      add("partition", of(int.class), isPresent, keys);
    } else if (type.isRecord()) {
      add(List.of(type.getRecordComponents()), isPresent, keys);
    } else if (type.isSealed()) {
      Arrays.stream(type.getPermittedSubclasses()).forEach(each -> addInline(each, false, keys));
    }
  }

  private static void add(String key, Object schema, boolean isRequired, Keys keys) {
    keys.schemas()
        .merge(
            key, schema, (old, now) -> old.equals(now) ? old : Map.of("anyOf", List.of(old, now)));
    if (isRequired) {
      keys.required().add(key);
    }
  }

  boolean isRequired(RecordComponent component) {
    Class<?> type = component.getType();
    return use == Use.INPUT
        ? !isOptional(type)
            && !List.of(List.class, Set.class, Map.class, boolean.class).contains(type)
        : !component.isAnnotationPresent(Json.OmitEmpty.class);
  }

  private static Object orNull(Object schema) {
    return Map.of("anyOf", List.of(schema, Map.of("type", "null")));
  }

  private static boolean isOptional(Class<?> type) {
    return type == Optional.class || OPTIONAL_NUMBERS.containsKey(type);
  }

  /** The type inside an optional; any other type itself. */
  private static Type unwrapOptional(Type type) {
    Class<?> number = OPTIONAL_NUMBERS.get(raw(type));
    return number != null ? number : raw(type) == Optional.class ? argument(type, 0) : type;
  }

  /**
   * Returns the raw class of a generic type, or {@code Object} for a type variable or a wildcard.
   */
  static Class<?> raw(Type type) {
    return switch (type) {
      case Class<?> plain -> plain;
      case ParameterizedType generic -> (Class<?>) generic.getRawType();
      default -> Object.class;
    };
  }

  private static Type argument(Type type, int index) {
    return ((ParameterizedType) type).getActualTypeArguments()[index];
  }
}
