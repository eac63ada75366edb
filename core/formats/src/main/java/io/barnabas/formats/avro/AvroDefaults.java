package io.barnabas.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.Steps;
import java.util.IdentityHashMap;
import java.util.function.BiFunction;
import org.apache.avro.Schema;
import org.apache.avro.Schema.Field;
import org.apache.avro.util.internal.Accessor;

/**
 * Checks the defaults of fields. The library's own check can take exponential time, and accepts
 * defaults on which its reader fails. For one thread.
 */
final class AvroDefaults {
  private final boolean isForReading;
  private final BiFunction<Schema, Field, String> keys;
  private final Steps steps;
  private final IdentityHashMap<Field, Boolean> verdicts = new IdentityHashMap<>();

  private AvroDefaults(boolean isForReading, BiFunction<Schema, Field, String> keys, Steps steps) {
    this.isForReading = isForReading;
    this.keys = keys;
    this.steps = steps;
  }

  /**
   * Accepts the defaults that the specification allows.
   *
   * @param keys gives the key that a record's field has in a default
   */
  static AvroDefaults acceptingValid(BiFunction<Schema, Field, String> keys, Steps steps) {
    return new AvroDefaults(false, keys, steps);
  }

  /** Accepts only the valid defaults that Avro's reader for Java turns into the right value. */
  static AvroDefaults acceptingReadable(Steps steps) {
    return new AvroDefaults(true, (_, field) -> field.name(), steps);
  }

  /**
   * Returns whether a field has a default value that is invalid, or unreadable if this checker
   * tests for that.
   */
  boolean hasWrongDefault(Field field) {
    return field.hasDefaultValue() && !hasRightDefault(field, 0);
  }

  private boolean hasRightDefault(Field field, int depth) {
    // While a default is being checked it counts as wrong, because a default that depends on itself
    // is wrong.
    Boolean known = verdicts.putIfAbsent(field, false);
    if (known != null) {
      return known;
    }
    boolean fits =
        field.hasDefaultValue() && fits(field.schema(), Accessor.defaultValue(field), depth);
    verdicts.put(field, fits);
    return fits;
  }

  private boolean fits(Schema type, JsonNode json, int depth) {
    steps.consume(1);
    return depth <= SchemaLimits.MAX_DEPTH
        && switch (type.getType()) {
          case NULL, BOOLEAN, FLOAT, DOUBLE, STRING, BYTES, FIXED -> isCandidate(type, json);
          case INT -> json.isIntegralNumber() && json.canConvertToInt();
          case LONG -> json.isIntegralNumber() && json.canConvertToLong();
          case ENUM -> json.isTextual() && type.hasEnumSymbol(json.textValue());
          case ARRAY -> json.isArray() && allFit(type.getElementType(), json, depth + 1);
          case MAP -> json.isObject() && allFit(type.getValueType(), json, depth + 1);
          case RECORD -> json.isObject() && fieldsFit(type, json, depth + 1);
          case UNION -> branchFits(type, json, depth);
        }
        && (!isForReading || AvroLogicalTypes.isValue(type, json));
  }

  private boolean allFit(Schema type, JsonNode values, int depth) {
    for (JsonNode value : values) {
      if (!fits(type, value, depth)) {
        return false;
      }
    }
    return true;
  }

  private boolean fieldsFit(Schema type, JsonNode json, int depth) {
    steps.consume(type.getFields().size());
    for (Field field : type.getFields()) {
      JsonNode value = json.get(keys.apply(type, field));
      if (!(value == null ? hasRightDefault(field, depth) : fits(field.schema(), value, depth))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns whether a default value fits a union. The specification allows any branch, but Avro's
   * Java reader tries only the first candidate.
   */
  private boolean branchFits(Schema union, JsonNode json, int depth) {
    for (Schema branch : union.getTypes()) {
      steps.consume(1);
      if (isCandidate(branch, json)) {
        boolean fits = fits(branch, json, depth);
        if (fits || isForReading) {
          return fits;
        }
      }
    }
    return false;
  }

  /** Whether the reader for Java would choose this branch of a union for a default. */
  private static boolean isCandidate(Schema branch, JsonNode json) {
    return switch (branch.getType()) {
      case NULL -> json.isNull();
      case BOOLEAN -> json.isBoolean();
      case INT, LONG, FLOAT, DOUBLE -> json.isNumber();
      case STRING, BYTES, FIXED -> json.isTextual();
      case ENUM, ARRAY, MAP, RECORD, UNION -> true;
    };
  }
}
