package io.barnabas.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes.Decimal;
import org.apache.avro.Schema;

/**
 * What logical types add to schema resolution. A reader applies its own logical type to the bytes
 * or the number that it has read, whatever the writer's was.
 */
final class AvroLogicalTypes {
  private AvroLogicalTypes() {}

  /**
   * Returns the name of a type's logical type, or "" if it has none, or one that readers ignore
   * because it is invalid.
   */
  static String name(Schema type) {
    LogicalType logical = type.getLogicalType();
    return logical == null ? "" : logical.getName();
  }

  /** Whether each value of the writer's type is one of the reader's, with the same meaning. */
  static boolean keepsMeaning(Schema reader, Schema writer) {
    if (reader.getLogicalType() instanceof Decimal read
        && writer.getLogicalType() instanceof Decimal written) {
      return read.getScale() == written.getScale() && read.getPrecision() >= written.getPrecision();
    } else if (writer.getLogicalType() == null) {
      return takesAnyValue(reader);
    } else if (reader.getLogicalType() == null) {
      // A time is still the same number, but a decimal would lose its scale.
      return !name(writer).endsWith("decimal");
    }
    return name(reader).equals(name(writer));
  }

  private static boolean takesAnyValue(Schema type) {
    return switch (name(type)) {
      case "decimal", "big-decimal", "time-millis", "time-micros" -> false;
      case "uuid" -> type.getType() == Schema.Type.FIXED;
      default -> true;
    };
  }

  /** Whether a default that fits the underlying type is known to be a value of the logical type. */
  static boolean isValue(Schema type, JsonNode json) {
    return takesAnyValue(type)
        || switch (name(type)) {
          case "decimal" -> type.getType() == Schema.Type.FIXED || !json.asText().isEmpty();
          case "uuid" -> AvroBytes.isUuid(json);
          default -> AvroTimes.format(type, json.longValue()).isPresent();
        };
  }

  /** The type as a message names it, such as "bytes with decimal(9, 2)". */
  static String describe(Schema type) {
    return type.getFullName()
        + switch (type.getLogicalType()) {
          case null -> "";
          case Decimal it -> " with decimal(%s, %s)".formatted(it.getPrecision(), it.getScale());
          default -> " with " + name(type);
        };
  }
}
