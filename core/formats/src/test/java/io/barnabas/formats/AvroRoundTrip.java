package io.barnabas.formats;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import org.apache.avro.Conversions;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes.Decimal;
import org.apache.avro.Schema;
import org.apache.avro.data.TimeConversions;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericFixed;
import org.apache.avro.generic.IndexedRecord;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.Utf8;
import org.jspecify.annotations.Nullable;

/** Writes random values with one schema, and has Apache Avro read them with another. */
final class AvroRoundTrip {
  private static final int VALUES = 12;
  private static final int MAX_DEPTH = 12;

  /**
   * Avro 1.12.2 refuses a collection if the rest of the input is shorter than its elements would be
   * in the reader's schema, not the writer's. That defect also fails on a new field with a default,
   * so no verdict could avoid it.
   */
  private static final int PADDING_BYTES = 200;

  /** What bytes and strings hold, unless they have a logical type. No decimal has these bytes. */
  private static final byte[] PLAIN = "xxxx".getBytes(US_ASCII);

  /** Writing has met an empty union, or a record that contains itself too often. */
  private static final class NoValueException extends Exception {}

  private final SplittableRandom random;

  /** The decimals that were written, by their digits. */
  private final Map<BigInteger, BigDecimal> decimals = new HashMap<>();

  AvroRoundTrip(SplittableRandom random) {
    this.random = random;
  }

  /**
   * Reads each value with both of the library's implementations, and converts logical types as
   * generated classes do. Throws if a value cannot be read, or if a decimal changes.
   */
  void check(Schema reader, Schema writer) throws IOException {
    List<GenericDatumReader<Object>> readers =
        List.of(
            new GenericDatumReader<>(writer, reader, model(true)),
            new GenericDatumReader<>(writer, reader, model(false)));
    for (int i = 0; i < VALUES; i++) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      try {
        write(writer, EncoderFactory.get().directBinaryEncoder(bytes, null), 0);
      } catch (NoValueException e) {
        continue;
      }
      bytes.write(new byte[PADDING_BYTES]);
      for (GenericDatumReader<Object> each : readers) {
        BinaryDecoder in = DecoderFactory.get().binaryDecoder(bytes.toByteArray(), null);
        requireNoRawDecimal(each.read(null, in));
        assertThat(in.inputStream().available()).as("unread bytes").isEqualTo(PADDING_BYTES);
      }
    }
  }

  private GenericData model(boolean isFast) {
    GenericData model = new GenericData().setFastReaderEnabled(isFast);
    model.addLogicalTypeConversion(new Conversions.UUIDConversion());
    model.addLogicalTypeConversion(new TimeConversions.DateConversion());
    model.addLogicalTypeConversion(new TimeConversions.TimeMillisConversion());
    model.addLogicalTypeConversion(new TimeConversions.TimeMicrosConversion());
    model.addLogicalTypeConversion(new TimeConversions.TimestampMillisConversion());
    model.addLogicalTypeConversion(
        new Conversions.DecimalConversion() {
          @Override
          public BigDecimal fromBytes(ByteBuffer value, Schema schema, LogicalType type) {
            return unchanged(super.fromBytes(value, schema, type), (Decimal) type);
          }

          @Override
          public BigDecimal fromFixed(GenericFixed value, Schema schema, LogicalType type) {
            return unchanged(super.fromFixed(value, schema, type), (Decimal) type);
          }
        });
    return model;
  }

  /** A decimal whose digits were not written is a default. */
  private BigDecimal unchanged(BigDecimal read, Decimal type) {
    assertThat(read.unscaledValue()).as("a decimal's digits").isNotEqualTo(new BigInteger(PLAIN));
    if (decimals.containsKey(read.unscaledValue())) {
      assertThat(read).isEqualTo(decimals.get(read.unscaledValue()));
      assertThat(read.precision()).as("precision").isLessThanOrEqualTo(type.getPrecision());
    }
    return read;
  }

  private void requireNoRawDecimal(@Nullable Object value) {
    switch (value) {
      case IndexedRecord it ->
          it.getSchema().getFields().forEach(field -> requireNoRawDecimal(it.get(field.pos())));
      case List<?> it -> it.forEach(this::requireNoRawDecimal);
      case Map<?, ?> it -> it.values().forEach(this::requireNoRawDecimal);
      case GenericFixed it -> requireNoDecimal(it.bytes(), it.bytes().length);
      case ByteBuffer it -> {
        byte[] bytes = new byte[it.remaining()];
        it.duplicate().get(bytes);
        requireNoDecimal(bytes, bytes.length);
      }
      case Utf8 it -> requireNoDecimal(it.getBytes(), it.getByteLength());
      case null, default -> {}
    }
  }

  private void requireNoDecimal(byte[] bytes, int length) {
    if (length > 0) {
      assertThat(decimals.get(new BigInteger(bytes, 0, length))).as("plain bytes").isNull();
    }
  }

  private void write(Schema type, Encoder out, int depth) throws IOException, NoValueException {
    if (depth > MAX_DEPTH) {
      throw new NoValueException();
    }
    boolean isPlain = type.getLogicalType() == null;
    switch (type.getType()) {
      case NULL -> out.writeNull();
      case BOOLEAN -> out.writeBoolean(random.nextBoolean());
      case INT -> out.writeInt(isPlain ? random.nextInt() : random.nextInt(86_400_000));
      case LONG -> out.writeLong(isPlain ? random.nextLong() : random.nextLong(86_400_000_000L));
      case FLOAT -> out.writeFloat(random.nextFloat());
      case DOUBLE -> out.writeDouble(random.nextDouble());
      case STRING -> out.writeBytes(isPlain ? PLAIN : new UUID(1, 2).toString().getBytes(US_ASCII));
      case BYTES -> out.writeBytes(bytes(type));
      case FIXED -> out.writeFixed(bytes(type));
      case ENUM -> out.writeEnum(random.nextInt(type.getEnumSymbols().size()));
      case RECORD -> {
        for (Schema.Field field : type.getFields()) {
          write(field.schema(), out, depth + 1);
        }
      }
      case ARRAY, MAP -> writeElements(type, out, depth);
      case UNION -> {
        if (type.getTypes().isEmpty()) {
          throw new NoValueException();
        }
        int branch = random.nextInt(type.getTypes().size());
        out.writeIndex(branch);
        write(type.getTypes().get(branch), out, depth);
      }
    }
  }

  private void writeElements(Schema type, Encoder out, int depth)
      throws IOException, NoValueException {
    if (random.nextInt(4) != 0) {
      out.writeLong(1);
      boolean isMap = type.getType() == Schema.Type.MAP;
      if (isMap) {
        out.writeString("key");
      }
      write(isMap ? type.getValueType() : type.getElementType(), out, depth + 1);
    }
    out.writeLong(0);
  }

  /** Four bytes. A decimal has all the digits of its precision, and differs from all others. */
  private byte[] bytes(Schema type) {
    if (!(type.getLogicalType() instanceof Decimal decimal)) {
      return PLAIN;
    }
    int limit = BigInteger.TEN.pow(decimal.getPrecision()).intValueExact();
    // No default is negative.
    BigDecimal value = BigDecimal.valueOf(-random.nextInt(limit / 10, limit), decimal.getScale());
    return decimals.putIfAbsent(value.unscaledValue(), value) == null
        ? ByteBuffer.allocate(Integer.BYTES).putInt(value.unscaledValue().intValue()).array()
        : bytes(type);
  }
}
