package io.barnabas.metadata;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.kafka.common.Uuid;

/**
 * Serializes the fields of metadata records into a growing byte array. Numbers are big-endian;
 * counts and lengths are unsigned varints.
 */
public final class RecordOutput {
  private static final int FIRST_SIZE = 128;

  private byte[] bytes = new byte[FIRST_SIZE];
  private int length;

  public byte[] toByteArray() {
    return Arrays.copyOf(bytes, length);
  }

  void clear() {
    length = 0;
  }

  /** The {@link Hash64} of the written bytes. */
  public long hash() {
    return Hash64.of(bytes, length);
  }

  private void write(int value) {
    if (length == bytes.length) {
      bytes = Arrays.copyOf(bytes, 2 * length);
    }
    bytes[length++] = (byte) value;
  }

  private void writeAll(byte[] values, int count) {
    if (count > bytes.length - length) {
      bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, Math.addExact(length, count)));
    }
    System.arraycopy(values, 0, bytes, length, count);
    length += count;
  }

  public void count(int value) {
    int rest = value;
    while ((rest & ~0x7f) != 0) {
      write((rest & 0x7f) | 0x80);
      rest >>>= 7;
    }
    write(rest);
  }

  public void int32(int value) {
    for (int shift = 24; shift >= 0; shift -= 8) {
      write(value >>> shift);
    }
  }

  public void int64(long value) {
    int32((int) (value >>> 32));
    int32((int) value);
  }

  public void uuid(Uuid id) {
    int64(id.getMostSignificantBits());
    int64(id.getLeastSignificantBits());
  }

  public void blob(byte[] value) {
    count(value.length);
    writeAll(value, value.length);
  }

  /** Writes the content of another output as a length-prefixed byte array. */
  public void blob(RecordOutput value) {
    count(value.length);
    writeAll(value.bytes, value.length);
  }

  public void string(String value) {
    blob(value.getBytes(StandardCharsets.UTF_8));
  }

  public void optionalString(Optional<String> value) {
    optional(value, RecordOutput::string);
  }

  public <T> void optional(Optional<T> value, BiConsumer<RecordOutput, T> each) {
    bool(value.isPresent());
    value.ifPresent(there -> each.accept(this, there));
  }

  public void bool(boolean value) {
    count(value ? 1 : 0);
  }

  @SuppressWarnings("EnumOrdinal") // Tests pin the ordinals.
  void constant(Enum<?> value) {
    count(value.ordinal());
  }

  /** Writes the number of entries, followed by each key and value in the map's iteration order. */
  public <K, V> void map(
      Map<K, V> map, BiConsumer<RecordOutput, K> key, BiConsumer<RecordOutput, V> value) {
    count(map.size());
    for (Map.Entry<K, V> entry : map.entrySet()) {
      key.accept(this, entry.getKey());
      value.accept(this, entry.getValue());
    }
  }

  public <T> void list(List<T> values, BiConsumer<RecordOutput, T> each) {
    count(values.size());
    values.forEach(value -> each.accept(this, value));
  }
}
