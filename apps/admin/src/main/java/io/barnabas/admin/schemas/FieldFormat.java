package io.barnabas.admin.schemas;

import io.barnabas.admin.units.Amounts;
import io.barnabas.formats.schema.MismatchException;
import io.barnabas.reports.json.Json;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Locale;
import java.util.UUID;

/** How a key or a value is read or written; named as on the command line. */
public enum FieldFormat {
  /** The bytes are read and written unchanged. */
  BYTES(0),
  /** The bytes are converted to and from JSON with a schema of the registry. */
  SCHEMA(0),
  /**
   * A 16-bit integer. It and the other numbers are big-endian, as Kafka's serializers write them.
   */
  SHORT(Short.BYTES),
  INT(Integer.BYTES),
  LONG(Long.BYTES),
  FLOAT(Float.BYTES),
  DOUBLE(Double.BYTES),
  /** A UUID, stored as 16 bytes. */
  UUID(2 * Long.BYTES);

  private final int bytes;

  FieldFormat(int bytes) {
    this.bytes = bytes;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Decodes the bytes of a number or a UUID to JSON.
   *
   * @throws MismatchException if the field does not have the format's size
   */
  String decode(byte[] field) {
    if (field.length != bytes) {
      throw new MismatchException(
          "it has %s, not %s".formatted(Amounts.count(field.length, "byte"), bytes));
    }
    ByteBuffer in = ByteBuffer.wrap(field);
    String text =
        switch (this) {
          case SHORT, INT, LONG -> new BigInteger(field).toString();
          case FLOAT -> Float.toString(in.getFloat());
          case DOUBLE -> Double.toString(in.getDouble());
          case UUID -> new java.util.UUID(in.getLong(), in.getLong()).toString();
          case BYTES, SCHEMA -> throw new IllegalStateException(this + " has no size");
        };
    return this == UUID || !Character.isDigit(text.charAt(text.length() - 1))
        ? Json.of(text)
        : text;
  }

  /**
   * Encodes the text of a number or a UUID to bytes.
   *
   * @throws MismatchException if the text is malformed or out of range
   */
  byte[] encode(String given) {
    String text = given.strip();
    ByteBuffer out = ByteBuffer.allocate(bytes);
    try {
      switch (this) {
        case SHORT -> out.putShort(Short.parseShort(text));
        case INT -> out.putInt(Integer.parseInt(text));
        case LONG -> out.putLong(Long.parseLong(text));
        case FLOAT -> out.putFloat((float) inRange(Float.parseFloat(text), text));
        case DOUBLE -> out.putDouble(inRange(Double.parseDouble(text), text));
        case UUID -> out.put(uuid(text));
        case BYTES, SCHEMA -> throw new IllegalStateException(this + " has no size");
      }
    } catch (IllegalArgumentException e) {
      throw new MismatchException("it is no " + this);
    }
    return out.array();
  }

  private static double inRange(double number, String text) {
    if (Double.isInfinite(number) && !text.endsWith("Infinity")) {
      throw new NumberFormatException();
    }
    return number;
  }

  private static byte[] uuid(String text) {
    if (!text.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}")) {
      throw new IllegalArgumentException();
    }
    return HexFormat.of().parseHex(text.replace("-", ""));
  }
}
