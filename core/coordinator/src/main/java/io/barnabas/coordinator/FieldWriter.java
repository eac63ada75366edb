package io.barnabas.coordinator;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.metadata.Hash64;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * Writes fields in Kafka's encodings. Methods without "compact" in their names use the older
 * encoding.
 */
public final class FieldWriter {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  public FieldWriter int8(int value) {
    out.write(value);
    return this;
  }

  public FieldWriter int16(int value) {
    out.write(value >>> 8);
    out.write(value);
    return this;
  }

  public FieldWriter int32(int value) {
    return int16(value >>> 16).int16(value);
  }

  public FieldWriter int64(long value) {
    return int32((int) (value >>> 32)).int32((int) value);
  }

  /** Writes a UTF-8 string with a 16-bit length prefix. Throws if it has more than 32767 bytes. */
  public FieldWriter string(String value) {
    byte[] utf8 = value.getBytes(UTF_8);
    if (utf8.length > Short.MAX_VALUE) {
      throw new IllegalArgumentException("a string of " + utf8.length + " bytes");
    }
    int16(utf8.length);
    out.writeBytes(utf8);
    return this;
  }

  /** Writes a nullable string with a 16-bit length prefix, which is -1 for an empty Optional. */
  public FieldWriter nullableString(Optional<String> value) {
    return value.map(this::string).orElseGet(() -> int16(-1));
  }

  public FieldWriter bytes(Bytes value) {
    int32(value.size());
    out.writeBytes(value.array());
    return this;
  }

  /** Writes an unsigned varint, as the compact encoding uses for lengths and tags. */
  public FieldWriter varint(int value) {
    int left = value;
    while ((left & ~0x7f) != 0) {
      out.write((left & 0x7f) | 0x80);
      left >>>= 7;
    }
    out.write(left);
    return this;
  }

  /** Writes a UTF-8 string of any length in the compact encoding. */
  public FieldWriter compactString(String value) {
    byte[] utf8 = value.getBytes(UTF_8);
    varint(utf8.length + 1);
    out.writeBytes(utf8);
    return this;
  }

  /**
   * Writes a nullable string of any length in the compact encoding. An empty Optional is written as
   * null.
   */
  public FieldWriter compactNullableString(Optional<String> value) {
    return value.map(this::compactString).orElseGet(() -> varint(0));
  }

  public FieldWriter compactBytes(Bytes value) {
    varint(value.size() + 1);
    out.writeBytes(value.array());
    return this;
  }

  public FieldWriter compactCount(int count) {
    return varint(count + 1);
  }

  public FieldWriter compactInts(List<Integer> values) {
    compactCount(values.size());
    values.forEach(this::int32);
    return this;
  }

  public FieldWriter uuid(Uuid value) {
    return int64(value.getMostSignificantBits()).int64(value.getLeastSignificantBits());
  }

  /**
   * Writes a section of tagged fields that has exactly one field, with an already encoded value.
   */
  public FieldWriter onlyTagged(int tag, Bytes value) {
    return varint(1).tagged(tag, value);
  }

  /** Writes one tagged field. The caller must have written the number of tagged fields before. */
  public FieldWriter tagged(int tag, Bytes value) {
    varint(tag).varint(value.size());
    out.writeBytes(value.array());
    return this;
  }

  /** Returns a 64-bit hash of all bytes written so far. */
  public long hash() {
    byte[] bytes = out.toByteArray();
    return Hash64.of(bytes, bytes.length);
  }

  public Bytes written() {
    return Bytes.of(out.toByteArray());
  }
}
