package io.barnabas.formats.protobuf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.barnabas.formats.json.JsonTrees;
import io.barnabas.formats.schema.MismatchException;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.Steps;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Turns Protobuf's JSON into a message. Its bytes are those that generated code writes, so that
 * equal keys are equal in the log: fields are in the order of their numbers, without defaults. For
 * one use.
 */
final class ProtoEncoder {
  /**
   * The base limit on the steps of encoding, to which one is added for each character of the JSON.
   */
  private static final int MAX_STEPS = 200_000;

  private static final int BUFFER_BYTES = 64;

  @FunctionalInterface
  interface Content {
    void writeTo(CodedOutputStream out) throws IOException;
  }

  private final Steps steps;
  private final IdentityHashMap<Descriptor, Map<String, FieldDescriptor>> names =
      new IdentityHashMap<>();

  private ProtoEncoder(Steps steps) {
    this.steps = steps;
  }

  static ByteString encode(Descriptor type, String json) {
    try {
      return new ProtoEncoder(new Steps((long) MAX_STEPS + json.length()))
          .encodeMessage(type, JsonTrees.parseValue(json), "");
    } catch (Steps.ExhaustedException e) {
      throw new MismatchException("it takes too many steps to encode");
    }
  }

  static ByteString toBytes(Content content) {
    ByteString.Output bytes = ByteString.newOutput(BUFFER_BYTES);
    CodedOutputStream out = CodedOutputStream.newInstance(bytes, BUFFER_BYTES);
    try {
      content.writeTo(out);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteString();
  }

  private ByteString encodeMessage(Descriptor type, JsonNode json, String path) {
    return toBytes(out -> {
      switch (ProtoValues.shape(type)) {
        case OBJECT -> encodeObject(type, json, path, out);
        case ONLY_FIELD -> encodeField(type.findFieldByNumber(1), json, path, out);
        case TIMESTAMP -> encodeTimestamp(json, path, out);
        case DURATION -> encodeDuration(json, path, out);
        case ANY_JSON ->
            encodeWithTag(
                type.findFieldByName(kind(json)),
                json.isNull() ? TextNode.valueOf("NULL_VALUE") : json,
                path,
                out);
      }
    });
  }

  private static String kind(JsonNode json) {
    return switch (json.getNodeType()) {
      case OBJECT -> "struct_value";
      case ARRAY -> "list_value";
      case STRING -> "string_value";
      case BOOLEAN -> "bool_value";
      case NUMBER -> "number_value";
      default -> "null_value";
    };
  }

  private static void encodeTimestamp(JsonNode json, String path, CodedOutputStream out)
      throws IOException {
    try {
      Instant time = Instant.parse(json.asText());
      if (!ProtoValues.isTimestamp(time.getEpochSecond())) {
        throw MismatchException.expected(path, "in the years 1 to 9999");
      }
      writeSecondsAndNanos(time.getEpochSecond(), time.getNano(), out);
    } catch (DateTimeException e) {
      throw MismatchException.expected(path, "a time such as \"2026-11-21T13:00:00Z\"");
    }
  }

  private static void encodeDuration(JsonNode json, String path, CodedOutputStream out)
      throws IOException {
    if (!json.asText().matches("-?[0-9]{1,12}(\\.[0-9]{1,9})?s")) {
      throw MismatchException.expected(path, "a duration such as \"1.5s\"");
    }
    BigDecimal seconds = new BigDecimal(json.asText().replace("s", ""));
    if (Math.abs(seconds.longValue()) > ProtoValues.MAX_DURATION_SECONDS) {
      throw MismatchException.expected(path, "at most 10,000 years long");
    }
    writeSecondsAndNanos(
        seconds.longValue(), seconds.remainder(BigDecimal.ONE).movePointRight(9).intValue(), out);
  }

  private static void writeSecondsAndNanos(long seconds, int nanos, CodedOutputStream out)
      throws IOException {
    if (seconds != 0) {
      out.writeInt64(1, seconds);
    }
    if (nanos != 0) {
      out.writeInt32(2, nanos);
    }
  }

  private void encodeObject(Descriptor type, JsonNode json, String path, CodedOutputStream out)
      throws IOException {
    if (!json.isObject()) {
      throw MismatchException.expected(path, "an object");
    }
    steps.consume(type.getFields().size() / 16);
    Map<FieldDescriptor, JsonNode> given = fieldsSetBy(type, json);
    for (FieldDescriptor field : type.getFields()) {
      if (field.isRequired() && !given.containsKey(field)) {
        throw new MismatchException(SchemaLimits.path(path, ".", field.getName()) + " is required");
      }
    }
    for (Map.Entry<FieldDescriptor, JsonNode> each : given.entrySet()) {
      FieldDescriptor field = each.getKey();
      encodeField(field, each.getValue(), SchemaLimits.path(path, ".", field.getName()), out);
    }
  }

  /** The fields that an object sets, in the order of their numbers. */
  private Map<FieldDescriptor, JsonNode> fieldsSetBy(Descriptor type, JsonNode json) {
    Map<FieldDescriptor, JsonNode> given = new TreeMap<>();
    Set<String> taken = new HashSet<>();
    for (Map.Entry<String, JsonNode> each : json.properties()) {
      FieldDescriptor field = names.computeIfAbsent(type, ProtoEncoder::byName).get(each.getKey());
      if (field == null) {
        throw new MismatchException(type.getName() + " has no field " + each.getKey());
      }
      if (!each.getValue().isNull() || takesNull(field)) {
        OneofDescriptor oneof = field.getRealContainingOneof();
        String name = oneof == null ? field.getFullName() : oneof.getFullName();
        if (!taken.add(name)) {
          throw new MismatchException(name + " is set twice");
        }
        given.put(field, each.getValue());
      }
    }
    return given;
  }

  private static boolean takesNull(FieldDescriptor field) {
    return !field.isRepeated()
        && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
        && ProtoValues.shape(field.getMessageType()) == ProtoValues.Shape.ANY_JSON;
  }

  private static Map<String, FieldDescriptor> byName(Descriptor type) {
    Map<String, FieldDescriptor> fields = new HashMap<>();
    type.getFields().forEach(field -> fields.put(field.getJsonName(), field));
    type.getFields().forEach(field -> fields.put(field.getName(), field));
    return fields;
  }

  private void encodeField(FieldDescriptor field, JsonNode json, String path, CodedOutputStream out)
      throws IOException {
    if (ProtoValues.isMap(field)) {
      encodeMapEntries(field, json, path, out);
    } else if (field.isRepeated()) {
      encodeElements(field, json, path, out);
    } else {
      ByteString value = encodeSingleValue(field, json, path);
      if (field.hasPresence() || !isZero(value)) {
        out.writeTag(field.getNumber(), ProtoValues.wireType(field));
        out.writeRawBytes(value);
      }
    }
  }

  /**
   * Returns whether an encoded value consists only of zero bytes, which is how each type's default
   * is encoded.
   */
  private static boolean isZero(ByteString value) {
    return value.size() <= Long.BYTES
        && IntStream.range(0, value.size()).allMatch(i -> value.byteAt(i) == 0);
  }

  private void encodeMapEntries(
      FieldDescriptor field, JsonNode json, String path, CodedOutputStream out) throws IOException {
    if (!json.isObject()) {
      throw MismatchException.expected(path, "an object");
    }
    FieldDescriptor key = ProtoValues.key(field);
    for (Map.Entry<String, JsonNode> each : json.properties()) {
      String below = SchemaLimits.path(path, ".", each.getKey());
      JsonNode name =
          key.getType() == FieldDescriptor.Type.BOOL && each.getKey().matches("true|false")
              ? BooleanNode.valueOf(each.getKey().equals("true"))
              : TextNode.valueOf(each.getKey());
      ByteString entry =
          toBytes(inner -> {
            encodeWithTag(key, name, "the key of " + below, inner);
            encodeWithTag(ProtoValues.value(field), each.getValue(), below, inner);
          });
      out.writeBytes(field.getNumber(), entry);
    }
  }

  private void encodeElements(
      FieldDescriptor field, JsonNode json, String path, CodedOutputStream out) throws IOException {
    if (!json.isArray()) {
      throw MismatchException.expected(path, "an array");
    }
    ByteString.Output packed = ByteString.newOutput(BUFFER_BYTES);
    for (int i = 0; i < json.size(); i++) {
      String below = SchemaLimits.path(path, ".", Integer.toString(i));
      if (field.isPacked()) {
        encodeSingleValue(field, json.get(i), below).writeTo(packed);
      } else {
        encodeWithTag(field, json.get(i), below, out);
      }
    }
    if (packed.size() > 0) {
      out.writeBytes(field.getNumber(), packed.toByteString());
    }
  }

  private void encodeWithTag(
      FieldDescriptor field, JsonNode json, String path, CodedOutputStream out) throws IOException {
    out.writeTag(field.getNumber(), ProtoValues.wireType(field));
    out.writeRawBytes(encodeSingleValue(field, json, path));
  }

  /** Encodes one value of a field, without its tag. */
  private ByteString encodeSingleValue(FieldDescriptor field, JsonNode json, String path) {
    return toBytes(out -> {
      switch (field.getType()) {
        case MESSAGE, GROUP ->
            out.writeBytesNoTag(encodeMessage(field.getMessageType(), json, path));
        case STRING -> out.writeByteArrayNoTag(JsonTrees.readUtf8(json, path));
        case BYTES -> out.writeByteArrayNoTag(JsonTrees.readBase64(json, path));
        case BOOL -> out.writeBoolNoTag(JsonTrees.readBoolean(json, path));
        case ENUM -> out.writeEnumNoTag(enumNumber(field.getEnumType(), json, path));
        case FLOAT -> out.writeFloatNoTag((float) JsonTrees.readFloatingPoint(json, path, 32));
        case DOUBLE -> out.writeDoubleNoTag(JsonTrees.readFloatingPoint(json, path, 64));
        case INT32 -> out.writeInt64NoTag(JsonTrees.readInteger(json, path, 32, true));
        case INT64 -> out.writeInt64NoTag(JsonTrees.readInteger(json, path, 64, true));
        case UINT32 -> out.writeInt64NoTag(JsonTrees.readInteger(json, path, 32, false));
        case UINT64 -> out.writeInt64NoTag(JsonTrees.readInteger(json, path, 64, false));
        case SINT32 -> out.writeSInt64NoTag(JsonTrees.readInteger(json, path, 32, true));
        case SINT64 -> out.writeSInt64NoTag(JsonTrees.readInteger(json, path, 64, true));
        case FIXED32 -> out.writeFixed32NoTag((int) JsonTrees.readInteger(json, path, 32, false));
        case SFIXED32 -> out.writeFixed32NoTag((int) JsonTrees.readInteger(json, path, 32, true));
        case FIXED64 -> out.writeFixed64NoTag(JsonTrees.readInteger(json, path, 64, false));
        case SFIXED64 -> out.writeFixed64NoTag(JsonTrees.readInteger(json, path, 64, true));
      }
    });
  }

  private static int enumNumber(EnumDescriptor type, JsonNode json, String path) {
    if (json.isInt() && (!type.isClosed() || type.findValueByNumber(json.intValue()) != null)) {
      return json.intValue();
    }
    EnumValueDescriptor constant = json.isTextual() ? type.findValueByName(json.asText()) : null;
    if (constant == null) {
      throw MismatchException.expected(
          path,
          "one of "
              + type.getValues().stream().limit(20).map(EnumValueDescriptor::getName).toList());
    }
    return constant.getNumber();
  }
}
