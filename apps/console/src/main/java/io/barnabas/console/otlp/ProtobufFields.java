package io.barnabas.console.otlp;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.kafka.common.InvalidRecordException;

/**
 * The fields of a protobuf message, one after the other. Keeps none of them, so that a short
 * message cannot take much memory. For one thread.
 */
final class ProtobufFields {
  private static final int WIRE_TYPE_BITS = 3;
  private static final int MAX_SHIFT = 63;

  private final ByteBuffer message;
  private int number;
  private long value;
  private int contentAt;
  private int contentBytes;

  ProtobufFields(ByteBuffer message) {
    this.message = message.slice().order(ByteOrder.LITTLE_ENDIAN);
  }

  /**
   * Goes to the next field.
   *
   * @return false at the end
   * @throws InvalidRecordException if the message is malformed
   */
  boolean next() {
    if (!message.hasRemaining()) {
      return false;
    }
    long tag = varint();
    number = (int) (tag >>> WIRE_TYPE_BITS);
    value = 0;
    contentBytes = 0;
    switch ((int) tag & ((1 << WIRE_TYPE_BITS) - 1)) {
      case 0 -> value = varint();
      case 1 -> value = requireRemaining(Long.BYTES).getLong();
      case 2 -> takeContent();
      case 5 -> value = requireRemaining(Integer.BYTES).getInt();
      default -> throw new InvalidRecordException("a field has no known type");
    }
    return true;
  }

  private void takeContent() {
    long length = varint();
    requireRemaining(length);
    contentAt = message.position();
    contentBytes = (int) length;
    message.position(contentAt + contentBytes);
  }

  private ByteBuffer requireRemaining(long bytes) {
    if (bytes < 0 || bytes > message.remaining()) {
      throw new InvalidRecordException("a field is truncated");
    }
    return message;
  }

  private long varint() {
    long result = 0;
    for (int shift = 0; shift <= MAX_SHIFT; shift += 7) {
      byte next = requireRemaining(1).get();
      result |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return result;
      }
    }
    throw new InvalidRecordException("a number is too long");
  }

  int number() {
    return number;
  }

  /** Returns the current field's integer value, or 0 if the field is length-delimited. */
  long value() {
    return value;
  }

  /** The value of a field with a number of type double. */
  double decimal() {
    return Double.longBitsToDouble(value);
  }

  /**
   * Returns the bytes of the current length-delimited field, or an empty buffer for a numeric
   * field.
   */
  ByteBuffer content() {
    return message.slice(contentAt, contentBytes);
  }

  /** Decodes the current field as UTF-8 text, truncated to the given number of bytes. */
  String text(int maxBytes) {
    return UTF_8.decode(message.slice(contentAt, Math.min(contentBytes, maxBytes))).toString();
  }
}
