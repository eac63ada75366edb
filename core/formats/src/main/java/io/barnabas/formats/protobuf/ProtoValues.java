package io.barnabas.formats.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;

/** The fields and messages that JSON shows in a shape of their own. */
final class ProtoValues {
  static final long MAX_DURATION_SECONDS = 315_576_000_000L;

  /** How JSON shows a message type. */
  enum Shape {
    OBJECT,
    TIMESTAMP,
    DURATION,
    /** As its only field: a wrapper, a Struct or a ListValue. */
    ONLY_FIELD,
    /** As the field that is set: a Value. */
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

  /** A schema may also call a message an entry that is none. */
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
