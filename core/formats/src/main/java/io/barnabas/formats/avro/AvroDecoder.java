package io.barnabas.formats.avro;

import com.fasterxml.jackson.core.JsonGenerator;
import io.barnabas.formats.json.JsonOutput;
import io.barnabas.formats.schema.MismatchException;
import io.barnabas.formats.schema.SchemaLimits;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import org.apache.avro.Schema;
import org.apache.avro.Schema.Field;

/**
 * Turns Avro's binary encoding into JSON. A union of null and one type is written as its value.
 * Other unions name their branch, as in {@code {"long":1}}. Every value adds to the JSON, whose
 * limit therefore bounds the work, whatever counts the bytes claim. For one use.
 */
final class AvroDecoder {
  private final ByteBuffer in;
  private final JsonGenerator out;

  private AvroDecoder(ByteBuffer in, JsonGenerator out) {
    this.in = in.slice().order(ByteOrder.LITTLE_ENDIAN);
    this.out = out;
  }

  static void decode(Schema root, ByteBuffer payload, JsonGenerator out) throws IOException {
    AvroDecoder decoder = new AvroDecoder(payload, out);
    try {
      if (root.getType() == Schema.Type.BYTES) {
        // Serializers write such a value without its length.
        decoder.decodeBytes(root, payload.remaining());
      } else {
        decoder.decodeValue(root, 0);
      }
    } catch (BufferUnderflowException e) {
      throw new MismatchException("it ends too early");
    }
    if (decoder.in.hasRemaining()) {
      throw new MismatchException("it has bytes after its end");
    }
  }

  /** Whether a union's values are written with the name of their branch. */
  static boolean namesBranches(Schema union) {
    return union.getTypes().size() > (union.getIndexNamed("null") == null ? 1 : 2);
  }

  private void decodeValue(Schema type, int depth) throws IOException {
    switch (type.getType()) {
      case NULL -> out.writeNull();
      case BOOLEAN -> out.writeBoolean(checkIndex(in.get(), 2, "boolean") == 1);
      case INT, LONG -> decodeNumber(type);
      case FLOAT -> out.writeNumber(in.getFloat());
      case DOUBLE -> out.writeNumber(in.getDouble());
      case STRING -> out.writeString(JsonOutput.decodeUtf8(readBytes(readVarint())));
      case BYTES -> decodeBytes(type, readVarint());
      case FIXED -> decodeBytes(type, type.getFixedSize());
      case ENUM -> {
        List<String> symbols = type.getEnumSymbols();
        out.writeString(symbols.get(checkIndex(readVarint(), symbols.size(), "symbol")));
      }
      case RECORD -> decodeFields(type, SchemaLimits.incrementDepth(depth));
      case ARRAY -> {
        out.writeStartArray();
        decodeBlocks(type.getElementType(), false, SchemaLimits.incrementDepth(depth));
        out.writeEndArray();
      }
      case MAP -> {
        out.writeStartObject();
        decodeBlocks(type.getValueType(), true, SchemaLimits.incrementDepth(depth));
        out.writeEndObject();
      }
      case UNION -> decodeUnion(type, depth);
    }
  }

  private void decodeNumber(Schema type) throws IOException {
    long number = readVarint();
    if (type.getType() == Schema.Type.INT && number != (int) number) {
      throw new MismatchException("it has an int of more than 32 bits");
    }
    Optional<String> time = AvroTimes.format(type, number);
    if (time.isPresent()) {
      out.writeString(time.get());
    } else {
      out.writeNumber(number);
    }
  }

  private void decodeBytes(Schema type, long length) throws IOException {
    ByteBuffer bytes = readBytes(length);
    OptionalInt scale = AvroBytes.scale(type);
    if (scale.isPresent() && length > 0 && length <= AvroBytes.MAX_DECIMAL_BYTES) {
      byte[] digits = new byte[bytes.remaining()];
      bytes.get(digits);
      out.writeNumber(new BigDecimal(new BigInteger(digits), scale.getAsInt()).toPlainString());
    } else if (AvroBytes.isUuid(type)) {
      out.writeString(new UUID(bytes.getLong(), bytes.getLong()).toString());
    } else {
      JsonOutput.writeBase64(bytes, out);
    }
  }

  private void decodeFields(Schema type, int depth) throws IOException {
    out.writeStartObject();
    for (Field field : type.getFields()) {
      out.writeFieldName(field.name());
      decodeValue(field.schema(), depth);
    }
    out.writeEndObject();
  }

  private void decodeBlocks(Schema element, boolean hasKeys, int depth) throws IOException {
    for (long count = readVarint(); count != 0; count = readVarint()) {
      if (count < 0) {
        // The size of the block follows, for readers that skip it.
        var _ = readVarint();
        count = -count;
      }
      for (long i = 0; i < count; i++) {
        if (hasKeys) {
          out.writeFieldName(JsonOutput.decodeUtf8(readBytes(readVarint())));
        }
        decodeValue(element, depth);
      }
    }
  }

  private void decodeUnion(Schema type, int depth) throws IOException {
    Schema branch =
        type.getTypes().get(checkIndex(readVarint(), type.getTypes().size(), "union branch"));
    if (branch.getType() == Schema.Type.NULL || !namesBranches(type)) {
      decodeValue(branch, depth);
    } else {
      out.writeStartObject();
      out.writeFieldName(branch.getFullName());
      decodeValue(branch, SchemaLimits.incrementDepth(depth));
      out.writeEndObject();
    }
  }

  private static int checkIndex(long index, int count, String kind) {
    if (index < 0 || index >= count) {
      throw new MismatchException("it has the %s %s, which does not exist".formatted(kind, index));
    }
    return (int) index;
  }

  private ByteBuffer readBytes(long length) {
    if (length < 0 || length > in.remaining()) {
      throw new MismatchException(
          "it claims a length of %s bytes where %s are left".formatted(length, in.remaining()));
    }
    ByteBuffer part = in.slice(in.position(), (int) length);
    in.position(in.position() + (int) length);
    return part;
  }

  private long readVarint() {
    long zigzag = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte next = in.get();
      zigzag |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return (zigzag >>> 1) ^ -(zigzag & 1);
      }
    }
    throw new MismatchException("it has a number of more than 64 bits");
  }
}
