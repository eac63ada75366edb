package io.barnabas.formats.protobuf;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.barnabas.formats.json.JsonOutput;
import io.barnabas.formats.schema.MismatchException;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.Steps;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Turns a message into Protobuf's JSON, with the field names of the schema. A field that cannot be
 * told from its default is written with it, and one that the schema lacks under its number. The
 * library's own messages are not used, because their memory cannot be bounded. For one use.
 */
final class ProtoDecoder {
  /**
   * The steps charged for each decoded value, which bounds the memory for the values of one record.
   */
  private static final int VALUE_STEPS = 8;

  private static final int NANOS = 1_000_000_000;

  /** One occurrence of a field: a number, or bytes. */
  private record Raw(long bits, ByteString bytes) {
    static final Raw ABSENT = new Raw(0, ByteString.EMPTY);
  }

  private final JsonGenerator out;
  private final Steps steps;

  private ProtoDecoder(JsonGenerator out, Steps steps) {
    this.out = out;
    this.steps = steps;
  }

  static String decode(Descriptor type, ByteBuffer payload, int maxCharacters) {
    ByteString bytes = UnsafeByteOperations.unsafeWrap(payload.slice());
    try {
      return JsonOutput.write(
          maxCharacters,
          out -> new ProtoDecoder(out, new Steps(maxCharacters)).decodeMessage(type, bytes, 0));
    } catch (Steps.ExhaustedException e) {
      throw new MismatchException(
          "it has more than %s values".formatted(maxCharacters / VALUE_STEPS));
    }
  }

  /** The occurrences of each field, by its number. */
  private SortedMap<Integer, List<Raw>> readFields(Descriptor type, ByteString bytes)
      throws IOException {
    SortedMap<Integer, List<Raw>> fields = new TreeMap<>();
    IdentityHashMap<OneofDescriptor, Integer> chosen = new IdentityHashMap<>(2);
    CodedInputStream in = bytes.newCodedInput();
    in.enableAliasing(true);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      int number = WireFormat.getTagFieldNumber(tag);
      int wireType = WireFormat.getTagWireType(tag);
      List<Raw> values = fields.computeIfAbsent(number, _ -> new ArrayList<>(1));
      FieldDescriptor field = type.findFieldByNumber(number);
      if (field == null || wireType == ProtoValues.wireType(field)) {
        values.add(readRaw(in, wireType));
      } else if (field.isPackable() && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        CodedInputStream packed = in.readBytes().newCodedInput();
        while (!packed.isAtEnd()) {
          values.add(readRaw(packed, ProtoValues.wireType(field)));
        }
      } else {
        throw new MismatchException("it has another type for " + field.getFullName());
      }
      if (field != null && field.getContainingOneof() != null) {
        Integer other = chosen.put(field.getContainingOneof(), number);
        if (other != null && other != number) {
          fields.remove(other);
        }
      }
    }
    return fields;
  }

  private Raw readRaw(CodedInputStream in, int wireType) throws IOException {
    steps.consume(VALUE_STEPS);
    return switch (wireType) {
      case WireFormat.WIRETYPE_VARINT -> new Raw(in.readInt64(), ByteString.EMPTY);
      case WireFormat.WIRETYPE_FIXED64 -> new Raw(in.readFixed64(), ByteString.EMPTY);
      case WireFormat.WIRETYPE_FIXED32 -> new Raw(in.readFixed32(), ByteString.EMPTY);
      case WireFormat.WIRETYPE_LENGTH_DELIMITED -> new Raw(0, in.readBytes());
      default -> throw new MismatchException("it is malformed, or has a group");
    };
  }

  private void decodeMessage(Descriptor type, ByteString bytes, int outerDepth) throws IOException {
    int depth = SchemaLimits.incrementDepth(outerDepth);
    SortedMap<Integer, List<Raw>> fields = readFields(type, bytes);
    ProtoValues.Shape shape = ProtoValues.shape(type);
    Optional<String> time = formatTime(shape, fields);
    if (time.isPresent()) {
      out.writeString(time.get());
    } else if (shape == ProtoValues.Shape.ONLY_FIELD) {
      decodeField(type.findFieldByNumber(1), fields.getOrDefault(1, List.of()), depth);
    } else if (shape == ProtoValues.Shape.ANY_JSON) {
      // The field 1 stands for null.
      FieldDescriptor set = fields.isEmpty() ? null : type.findFieldByNumber(fields.firstKey());
      if (set == null || set.getNumber() == 1) {
        out.writeNull();
      } else {
        decodeField(set, fields.firstEntry().getValue(), depth);
      }
    } else {
      decodeObject(type, fields, depth);
    }
  }

  /**
   * Formats a Timestamp or Duration message as its JSON string. Returns empty for other messages
   * and for invalid values.
   */
  private static Optional<String> formatTime(
      ProtoValues.Shape shape, Map<Integer, List<Raw>> fields) {
    long seconds = last(fields.getOrDefault(1, List.of())).bits();
    long nanos = last(fields.getOrDefault(2, List.of())).bits();
    boolean isInRange =
        shape == ProtoValues.Shape.TIMESTAMP
            ? ProtoValues.isTimestamp(seconds)
            : seconds >= -ProtoValues.MAX_DURATION_SECONDS
                && seconds <= ProtoValues.MAX_DURATION_SECONDS;
    if (!isInRange || nanos <= -NANOS || nanos >= NANOS) {
      return Optional.empty();
    }
    return switch (shape) {
      case TIMESTAMP -> Optional.of(Instant.ofEpochSecond(seconds, nanos).toString());
      case DURATION -> {
        BigDecimal length = BigDecimal.valueOf(seconds).add(BigDecimal.valueOf(nanos, 9));
        yield Optional.of(length.stripTrailingZeros().toPlainString() + "s");
      }
      default -> Optional.empty();
    };
  }

  private static Raw last(List<Raw> values) {
    return values.isEmpty() ? Raw.ABSENT : values.getLast();
  }

  private void decodeObject(Descriptor type, Map<Integer, List<Raw>> fields, int depth)
      throws IOException {
    steps.consume(type.getFields().size() / 4);
    out.writeStartObject();
    for (FieldDescriptor field : type.getFields()) {
      List<Raw> values = fields.remove(field.getNumber());
      if (values != null || !field.hasPresence()) {
        out.writeFieldName(field.getName());
        decodeField(field, values == null ? List.of() : values, depth);
      }
    }
    for (Map.Entry<Integer, List<Raw>> unknown : fields.entrySet()) {
      out.writeArrayFieldStart(unknown.getKey().toString());
      for (Raw value : unknown.getValue()) {
        if (value.bytes().isEmpty()) {
          out.writeString(Long.toString(value.bits()));
        } else {
          out.writeBinary(value.bytes().toByteArray());
        }
      }
      out.writeEndArray();
    }
    out.writeEndObject();
  }

  private void decodeField(FieldDescriptor field, List<Raw> values, int depth) throws IOException {
    if (ProtoValues.isMap(field)) {
      out.writeStartObject();
      for (Raw value : values) {
        Map<Integer, List<Raw>> entry = readFields(field.getMessageType(), value.bytes());
        out.writeFieldName(
            formatScalar(ProtoValues.key(field), last(entry.getOrDefault(1, List.of()))));
        decodeField(ProtoValues.value(field), entry.getOrDefault(2, List.of()), depth);
      }
      out.writeEndObject();
    } else if (field.isRepeated()) {
      out.writeStartArray();
      for (Raw value : values) {
        decodeSingleValue(field, value, depth);
      }
      out.writeEndArray();
    } else if (values.size() > 1 && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      // The occurrences of one message are merged, as if they were one.
      ByteString joined = ByteString.copyFrom(values.stream().map(Raw::bytes).toList());
      steps.consume(joined.size());
      decodeMessage(field.getMessageType(), ByteString.copyFrom(joined.toByteArray()), depth);
    } else {
      decodeSingleValue(field, last(values), depth);
    }
  }

  private void decodeSingleValue(FieldDescriptor field, Raw value, int depth) throws IOException {
    switch (field.getJavaType()) {
      case MESSAGE -> decodeMessage(field.getMessageType(), value.bytes(), depth);
      case BYTE_STRING -> out.writeBinary(value.bytes().toByteArray());
      case FLOAT -> out.writeNumber(Float.intBitsToFloat((int) value.bits()));
      case DOUBLE -> out.writeNumber(Double.longBitsToDouble(value.bits()));
      case BOOLEAN -> out.writeBoolean(value.bits() != 0);
      case INT -> out.writeNumber(formatScalar(field, value));
      case LONG, STRING -> out.writeString(formatScalar(field, value));
      case ENUM -> {
        EnumValueDescriptor constant = field.getEnumType().findValueByNumber((int) value.bits());
        if (constant == null) {
          out.writeNumber((int) value.bits());
        } else {
          out.writeString(constant.getName());
        }
      }
    }
  }

  /**
   * Formats a value as text. Only for the types that a map's key can have: integers, booleans and
   * strings.
   */
  private static String formatScalar(FieldDescriptor field, Raw value) {
    long bits = value.bits();
    return switch (field.getType()) {
      case STRING -> JsonOutput.decodeUtf8(value.bytes().asReadOnlyByteBuffer());
      case BOOL -> Boolean.toString(bits != 0);
      case INT32, SFIXED32 -> Integer.toString((int) bits);
      case UINT32, FIXED32 -> Integer.toUnsignedString((int) bits);
      case SINT32 -> Integer.toString(CodedInputStream.decodeZigZag32((int) bits));
      case UINT64, FIXED64 -> Long.toUnsignedString(bits);
      case SINT64 -> Long.toString(CodedInputStream.decodeZigZag64(bits));
      default -> Long.toString(bits);
    };
  }
}
