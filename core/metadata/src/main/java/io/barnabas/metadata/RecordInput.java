package io.barnabas.metadata;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;

/**
 * Reads the binary format of {@link RecordOutput}. It never allocates more than the input's bytes
 * can fill, so a corrupt length cannot exhaust the heap.
 */
public final class RecordInput {
  private final ByteBuffer bytes;

  RecordInput(byte[] bytes) {
    this.bytes = ByteBuffer.wrap(bytes);
  }

  /**
   * Deserializes a value with {@code body}, which must consume all of the bytes.
   *
   * @throws UnreadableMetadataException if the bytes are malformed, end too early or have a
   *     remainder
   */
  public static <T> T readAll(byte[] bytes, String what, Function<RecordInput, T> body) {
    RecordInput in = new RecordInput(bytes);
    try {
      T read = body.apply(in);
      if (in.bytes.hasRemaining()) {
        throw new UnreadableMetadataException(
            "%s has %s bytes too many".formatted(what, in.bytes.remaining()));
      }
      return read;
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new UnreadableMetadataException(what + " is corrupt", e);
    }
  }

  /** Reads an unsigned varint between 0 and Integer.MAX_VALUE. */
  public int count() {
    long value = 0;
    for (int shift = 0; shift < 35; shift += 7) {
      int next = bytes.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        if (value > Integer.MAX_VALUE) {
          break;
        }
        return (int) value;
      }
    }
    throw new IllegalArgumentException("A count beyond 2147483647");
  }

  /** Reads an ordinal as an unsigned varint, and returns the enum constant that has it. */
  <E extends Enum<E>> E constant(List<E> constants) {
    int ordinal = count();
    if (ordinal >= constants.size()) {
      throw new IllegalArgumentException("A constant that this release does not know");
    }
    return constants.get(ordinal);
  }

  public int int32() {
    return bytes.getInt();
  }

  public long int64() {
    return bytes.getLong();
  }

  public Uuid uuid() {
    long most = int64();
    return new Uuid(most, int64());
  }

  public byte[] blob() {
    int length = count();
    if (length > bytes.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] value = new byte[length];
    bytes.get(value);
    return value;
  }

  public String string() {
    return new String(blob(), StandardCharsets.UTF_8);
  }

  public Optional<String> optionalString() {
    return optional(RecordInput::string);
  }

  public <T> Optional<T> optional(Function<RecordInput, T> value) {
    return bool() ? Optional.of(value.apply(this)) : Optional.empty();
  }

  public boolean bool() {
    return switch (count()) {
      case 0 -> false;
      case 1 -> true;
      default -> throw new IllegalArgumentException("Neither true nor false");
    };
  }

  public <K, V> Map<K, V> map(Function<RecordInput, K> key, Function<RecordInput, V> value) {
    Map<K, V> map = new LinkedHashMap<>();
    for (int left = count(); left > 0; left--) {
      map.put(key.apply(this), value.apply(this));
    }
    return map;
  }

  public <T> List<T> list(Function<RecordInput, T> each) {
    int count = count();
    List<T> values = new ArrayList<>(Math.min(count, bytes.remaining()));
    for (int i = 0; i < count; i++) {
      values.add(each.apply(this));
    }
    return values;
  }
}
