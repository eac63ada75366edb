package io.barnabas.formats.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;

/**
 * Recognizes the Protobuf fields and messages that have a special form in JSON, such as maps,
 * timestamps and wrappers.
 */
final class ProtoValues {
  static final long MAX_DURATION_SECONDS = 315_576_000_000L;

  /** How JSON shows a message type. */
  enum Shape {
    OBJECT,
    TIMESTAMP,
    DURATION,
    /** The message is shown as the value of its only field: a wrapper, a Struct or a ListValue. */
    ONLY_FIELD,
    /** The message is a google.protobuf.Value, and is shown as whichever field is set. */
    ANY_JSON
  }

  private ProtoValues() {}

  /** Whether these seconds since 1970 are in the years 1 to 9999. */
  static boolean isTimestamp(long seconds) {
    return seconds >= -62_135_596_800L && seconds <= 253_402_300_799L;
  }

  static Shape shape(Descriptor type) {
    return switch (type.getFile().getName()) {
      case "google/protobuf/timestamp.proto" -> Shape.TIMESTAMP;
      case "google/protobuf/duration.proto" -> Shape.DURATION;
      case "google/protobuf/wrappers.proto" -> Shape.ONLY_FIELD;
      case "google/protobuf/struct.proto" ->
          type.getName().equals("Value") ? Shape.ANY_JSON : Shape.ONLY_FIELD;
      default -> Shape.OBJECT;
    };
  }

  /**
   * Returns whether a field is a well-formed map. A schema may mark a message as a map entry
   * although it lacks a valid key and value.
   */
  static boolean isMap(FieldDescriptor field) {
    if (!field.isMapField()) {
      return false;
    }
    FieldDescriptor key = field.getMessageType().findFieldByNumber(1);
    FieldDescriptor value = field.getMessageType().findFieldByNumber(2);
    return key != null
        && value != null
        && !key.isRepeated()
        && !value.isRepeated()
        && switch (key.getJavaType()) {
          case INT, LONG, BOOLEAN, STRING -> true;
          default -> false;
        };
  }

  static FieldDescriptor key(FieldDescriptor map) {
    return map.getMessageType().findFieldByNumber(1);
  }

  static FieldDescriptor value(FieldDescriptor map) {
    return map.getMessageType().findFieldByNumber(2);
  }

  static int wireType(FieldDescriptor field) {
    return field.getLiteType().getWireType();
  }
}
