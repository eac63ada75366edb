package io.barnabas.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.barnabas.formats.json.JsonTrees;
import io.barnabas.formats.schema.MismatchException;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.Steps;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.avro.Schema;
import org.apache.avro.Schema.Field;
import org.apache.avro.util.internal.Accessor;

/**
 * Turns JSON into Avro's binary encoding. It reads what {@link AvroDecoder} writes. A missing field
 * takes its default, and a union's value that names no branch takes the first that fits without
 * being rounded. For one use.
 */
final class AvroEncoder {
  /**
   * The base limit on the steps of encoding, to which one is added for each character of the JSON.
   * Trying the branches of unions can take many.
   */
  private static final int MAX_STEPS = 200_000;

  /**
   * The path and nesting depth of the value that is being encoded.
   *
   * @param isDefault whether the value is a default from the schema, where bytes are written as
   *     Latin-1
   */
  private record Place(String path, int depth, boolean isDefault) {
    Place below(String name) {
      return new Place(
          SchemaLimits.path(path, ".", name), SchemaLimits.incrementDepth(depth), isDefault);
    }
  }

  /**
   * A growable output buffer with a size limit, whose last bytes can be discarded when a union's
   * branch does not fit.
   */
  private static final class Bytes {
    private final int maxBytes;
    private byte[] bytes = new byte[64];
    private int size;

    Bytes(int maxBytes) {
      this.maxBytes = maxBytes;
    }

    void write(int value) {
      reserve(1);
      bytes[size++] = (byte) value;
    }

    void writeBytes(byte[] more) {
      reserve(more.length);
      System.arraycopy(more, 0, bytes, size, more.length);
      size += more.length;
    }

    private void reserve(int more) {
      if (more > maxBytes - size) {
        throw new MismatchException("it would exceed " + maxBytes + " bytes");
      } else if (more > bytes.length - size) {
        bytes = Arrays.copyOf(bytes, Math.max(size + more, 2 * bytes.length));
      }
    }
  }

  private final Bytes out;
  private final Steps steps;

  private AvroEncoder(int characters) {
    steps = new Steps((long) MAX_STEPS + characters);
    out = new Bytes(SchemaLimits.maxEncodedBytes(characters));
  }

  static byte[] encode(Schema root, String json) {
    JsonNode value = JsonTrees.parseValue(json);
    if (root.getType() == Schema.Type.BYTES) {
      return AvroBytes.fromJson(root, value, "");
    }
    AvroEncoder encoder = new AvroEncoder(json.length());
    try {
      encoder.encodeValue(root, value, new Place("", 0, false));
    } catch (Steps.ExhaustedException e) {
      throw new MismatchException("it takes too many steps: name the branches of its unions");
    }
    return Arrays.copyOf(encoder.out.bytes, encoder.out.size);
  }

  private void encodeValue(Schema type, JsonNode json, Place place) {
    String path = place.path();
    steps.consume(1L + (json.isTextual() ? json.textValue().length() / 32 : 0));
    switch (type.getType()) {
      case NULL -> require(json.isNull(), path, "null");
      case BOOLEAN -> out.write(JsonTrees.readBoolean(json, path) ? 1 : 0);
      case INT, LONG -> writeVarint(integer(type, json, path));
      case FLOAT ->
          writeLittleEndian(
              Float.floatToIntBits((float) JsonTrees.readFloatingPoint(json, path, Float.SIZE)),
              Float.BYTES);
      case DOUBLE ->
          writeLittleEndian(
              Double.doubleToLongBits(JsonTrees.readFloatingPoint(json, path, Double.SIZE)),
              Double.BYTES);
      case STRING -> writeWithLength(JsonTrees.readUtf8(json, path));
      case BYTES -> writeWithLength(bytes(type, json, place));
      case FIXED -> {
        byte[] bytes = bytes(type, json, place);
        require(bytes.length == type.getFixedSize(), path, type.getFixedSize() + " bytes");
        out.writeBytes(bytes);
      }
      case ENUM -> encodeSymbol(type, json, path);
      case RECORD -> encodeFields(type, json, place);
      case ARRAY -> encodeElements(type.getElementType(), json, place);
      case MAP -> encodeEntries(type.getValueType(), json, place);
      case UNION -> encodeUnion(type, json, place);
    }
  }

  private static void require(boolean fits, String path, String kind) {
    if (!fits) {
      throw MismatchException.expected(path, kind);
    }
  }

  private static long integer(Schema type, JsonNode json, String path) {
    Optional<Long> time =
        json.isTextual() && JsonTrees.readNumber(json).isEmpty()
            ? AvroTimes.parse(type, json.textValue(), path)
            : Optional.empty();
    int bits = type.getType() == Schema.Type.INT ? Integer.SIZE : Long.SIZE;
    return time.orElseGet(() -> JsonTrees.readInteger(json, path, bits, true));
  }

  private static byte[] bytes(Schema type, JsonNode json, Place place) {
    return place.isDefault() && json.isTextual()
        ? json.textValue().getBytes(StandardCharsets.ISO_8859_1)
        : AvroBytes.fromJson(type, json, place.path());
  }

  private void encodeSymbol(Schema type, JsonNode json, String path) {
    if (!json.isTextual() || !type.hasEnumSymbol(json.textValue())) {
      throw MismatchException.expected(
          path, "one of " + type.getEnumSymbols().stream().limit(20).toList());
    }
    writeVarint(type.getEnumOrdinal(json.textValue()));
  }

  private void encodeFields(Schema type, JsonNode json, Place place) {
    require(json.isObject(), place.path(), "an object");
    for (Map.Entry<String, JsonNode> given : json.properties()) {
      steps.consume(1);
      if (!place.isDefault() && type.getField(given.getKey()) == null) {
        throw new MismatchException(type.getName() + " has no field " + given.getKey());
      }
    }
    for (Field field : type.getFields()) {
      Place below = place.below(field.name());
      if (json.has(field.name())) {
        encodeValue(field.schema(), json.get(field.name()), below);
      } else if (field.hasDefaultValue()) {
        Place ofDefault = new Place("the default of " + below.path(), below.depth(), true);
        encodeValue(field.schema(), Accessor.defaultValue(field), ofDefault);
      } else {
        throw new MismatchException(below.path() + " is missing, and has no default");
      }
    }
  }

  private void encodeElements(Schema type, JsonNode json, Place place) {
    require(json.isArray(), place.path(), "an array");
    if (!json.isEmpty()) {
      writeVarint(json.size());
    }
    for (int i = 0; i < json.size(); i++) {
      encodeValue(type, json.get(i), place.below(Integer.toString(i)));
    }
    writeVarint(0);
  }

  private void encodeEntries(Schema type, JsonNode json, Place place) {
    require(json.isObject(), place.path(), "an object");
    if (!json.isEmpty()) {
      writeVarint(json.size());
    }
    for (Map.Entry<String, JsonNode> entry : json.properties()) {
      steps.consume(entry.getKey().length() / 32);
      writeWithLength(JsonTrees.readUtf8(TextNode.valueOf(entry.getKey()), place.path()));
      encodeValue(type, entry.getValue(), place.below(entry.getKey()));
    }
    writeVarint(0);
  }

  private record Reading(int branch, JsonNode json) {}

  private void encodeUnion(Schema type, JsonNode json, Place place) {
    int start = out.size;
    List<MismatchException> failures = new ArrayList<>();
    for (Reading reading : candidateBranches(type, json, place)) {
      try {
        writeVarint(reading.branch());
        encodeValue(type.getTypes().get(reading.branch()), reading.json(), place);
        return;
      } catch (MismatchException e) {
        failures.add(e);
        out.size = start;
      }
    }
    throw failures.size() == 1 || (!failures.isEmpty() && !AvroDecoder.namesBranches(type))
        ? failures.getFirst()
        : MismatchException.expected(
            place.path(),
            "one of " + type.getTypes().stream().limit(20).map(Schema::getFullName).toList());
  }

  /** Returns the branches as which a union's JSON value may be encoded, the likeliest first. */
  private List<Reading> candidateBranches(Schema union, JsonNode json, Place place) {
    List<Reading> readings = new ArrayList<>();
    Integer named =
        json.isObject() && json.size() == 1 ? union.getIndexNamed(json.fieldNames().next()) : null;
    if (named == null || !AvroDecoder.namesBranches(union)) {
      steps.consume(union.getTypes().size() / 8);
      for (int i = 0; i < union.getTypes().size(); i++) {
        Schema.Type kind = union.getTypes().get(i).getType();
        if ((kind == Schema.Type.NULL) == json.isNull()) {
          // A quoted number fits a number's branch, too.
          readings.add(kind == Schema.Type.STRING ? 0 : readings.size(), new Reading(i, json));
        }
      }
    }
    // A default belongs to the first branch that fits, even if that one rounds it.
    if (!place.isDefault() && readings.size() > 1) {
      JsonTrees.readNumber(json)
          .ifPresent(number ->
              readings.sort(
                  Comparator.comparing(it -> rounding(union.getTypes().get(it.branch()), number))));
    }
    if (named != null) {
      readings.add(new Reading(named, json.elements().next()));
    }
    return readings;
  }

  /** How much a union's branch would round a number, from the best choice to the worst. */
  private enum Rounding {
    NONE,
    TO_DOUBLE,
    TO_FLOAT
  }

  /**
   * Returns how a type would round a number. A float or a double does not round it if it decodes to
   * the same digits.
   */
  private static Rounding rounding(Schema type, BigDecimal number) {
    return switch (type.getType()) {
      case FLOAT ->
          isSame(number, Float.toString(number.floatValue())) ? Rounding.NONE : Rounding.TO_FLOAT;
      case DOUBLE ->
          isSame(number, Double.toString(number.doubleValue()))
              ? Rounding.NONE
              : Rounding.TO_DOUBLE;
      default -> Rounding.NONE;
    };
  }

  private static boolean isSame(BigDecimal number, String decoded) {
    return !decoded.endsWith("Infinity") && number.compareTo(new BigDecimal(decoded)) == 0;
  }

  private void writeWithLength(byte[] bytes) {
    writeVarint(bytes.length);
    out.writeBytes(bytes);
  }

  private void writeLittleEndian(long bits, int bytes) {
    for (int i = 0; i < bytes; i++) {
      out.write((int) (bits >>> (Byte.SIZE * i)));
    }
  }

  private void writeVarint(long number) {
    long rest = (number << 1) ^ (number >> 63);
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      out.write((int) (rest & 0x7f) | 0x80);
    }
    out.write((int) rest);
  }
}
