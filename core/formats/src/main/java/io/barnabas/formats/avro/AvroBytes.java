package io.barnabas.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.formats.json.JsonTrees;
import io.barnabas.formats.schema.MismatchException;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.OptionalInt;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/** The types bytes and fixed, which may hold a decimal or a UUID. */
final class AvroBytes {
  /**
   * The size of the longest decimal that is printed as a number, since that takes more than linear
   * time. A longer one is shown in base 64.
   */
  static final int MAX_DECIMAL_BYTES = 128;

  private static final int MAX_SCALE = 300;
  private static final int UUID_BYTES = 16;

  private AvroBytes() {}

  /**
   * Returns the scale of a decimal type, or empty if the type is not a decimal or its scale is too
   * large.
   */
  static OptionalInt scale(Schema type) {
    return type.getLogicalType() instanceof LogicalTypes.Decimal it && it.getScale() <= MAX_SCALE
        ? OptionalInt.of(it.getScale())
        : OptionalInt.empty();
  }

  static boolean isUuid(Schema type) {
    return type.getType() == Schema.Type.FIXED
        && type.getFixedSize() == UUID_BYTES
        && "uuid".equals(type.getProp("logicalType"));
  }

  static boolean isUuid(JsonNode json) {
    return json.asText().matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  }

  /**
   * Converts a JSON value to the bytes of an Avro bytes or fixed type, which may be a decimal or a
   * UUID.
   *
   * @throws MismatchException if the value does not fit the type
   */
  static byte[] fromJson(Schema type, JsonNode json, String path) {
    if (scale(type).isPresent()) {
      return decimal(type, json, path);
    }
    return isUuid(type) ? uuid(json, path) : JsonTrees.readBase64(json, path);
  }

  private static byte[] decimal(Schema type, JsonNode json, String path) {
    LogicalTypes.Decimal decimal = (LogicalTypes.Decimal) type.getLogicalType();
    BigInteger unscaled =
        JsonTrees.readNumber(json)
            .filter(it -> it.stripTrailingZeros().scale() <= decimal.getScale())
            .map(it -> it.setScale(decimal.getScale()))
            .filter(it -> it.precision() <= decimal.getPrecision())
            .orElseThrow(() ->
                MismatchException.expected(
                    path,
                    "a decimal with at most %s digits, %s of them after the point"
                        .formatted(decimal.getPrecision(), decimal.getScale())))
            .unscaledValue();
    byte[] digits = unscaled.toByteArray();
    if (type.getType() == Schema.Type.BYTES
        || digits.length >= type.getFixedSize()
        || type.getFixedSize() > MAX_DECIMAL_BYTES) {
      return digits;
    }
    byte[] padded = new byte[type.getFixedSize()];
    Arrays.fill(padded, (byte) (unscaled.signum() < 0 ? -1 : 0));
    System.arraycopy(digits, 0, padded, padded.length - digits.length, digits.length);
    return padded;
  }

  private static byte[] uuid(JsonNode json, String path) {
    if (!isUuid(json)) {
      throw MismatchException.expected(path, "a UUID");
    }
    return HexFormat.of().parseHex(json.asText().replace("-", ""));
  }
}
