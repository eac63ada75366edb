package io.barnabas.coordinator;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/**
 * Reads the fields of a message in Kafka's compact encoding or its older, non-compact one. Throws a
 * {@link RuntimeException} if the bytes end too early.
 */
public final class FieldReader {
  private final ByteBufferAccessor in;
  private final boolean compact;

  /**
   * Creates a reader for a message of the given version.
   *
   * @param compactFrom the first version of the message that uses the compact encoding
   */
  public FieldReader(ByteBuffer bytes, int version, int compactFrom) {
    in = new ByteBufferAccessor(bytes);
    compact = version >= compactFrom;
  }

  public int int8() {
    return in.readByte();
  }

  public short int16() {
    return in.readShort();
  }

  public int int32() {
    return in.readInt();
  }

  public long int64() {
    return in.readLong();
  }

  public Uuid uuid() {
    return new Uuid(in.readLong(), in.readLong());
  }

  private int length(int before) {
    return compact ? in.readUnsignedVarint() - 1 : before;
  }

  /** Reads a string, and throws if it is null. */
  public String string() {
    return nullableString().orElseThrow(() -> new IllegalArgumentException("a string is missing"));
  }

  /** Reads a nullable string; empty if it is null. */
  public Optional<String> nullableString() {
    int length = compact ? length(0) : in.readShort();
    return length < 0 ? Optional.empty() : Optional.of(in.readString(length));
  }

  /** Reads a length-prefixed byte array, and throws if it is null. */
  public Bytes bytes() {
    int length = compact ? length(0) : in.readInt();
    if (length < 0) {
      throw new IllegalArgumentException("bytes are missing");
    }
    return Bytes.of(in.readArray(length));
  }

  /**
   * Reads the length of an array, which is the number of elements that follow; 0 if the array is
   * null.
   */
  public int nullableArrayLength() {
    int count = compact ? length(0) : in.readInt();
    if (count > in.remaining()) {
      throw new IllegalArgumentException("not a number of elements: " + count);
    }
    return Math.max(0, count);
  }

  public int count() {
    int count = compact ? length(0) : in.readInt();
    if (count < 0 || count > in.remaining()) {
      throw new IllegalArgumentException("not a number of elements: " + count);
    }
    return count;
  }

  /** Reads an array of 32-bit integers; the list is empty if the array is null. */
  public List<Integer> ints() {
    return IntStream.range(0, nullableArrayLength()).mapToObj(_ -> int32()).toList();
  }

  /** Passes each tagged field to the reader. Only the compact encoding has tagged fields. */
  public void tagged(Tagged reader) {
    if (!compact) {
      return;
    }
    int fields = in.readUnsignedVarint();
    for (int i = 0; i < fields; i++) {
      int tag = in.readUnsignedVarint();
      int length = in.readUnsignedVarint();
      reader.field(tag, ByteBuffer.wrap(in.readArray(length)));
    }
  }

  /**
   * Reads all tagged fields, and returns a reader for the value of the field with this tag; empty
   * if there is no such field.
   */
  public Optional<FieldReader> tagged(int wanted) {
    List<FieldReader> found = new ArrayList<>();
    tagged((tag, value) -> {
      if (tag == wanted) {
        found.add(new FieldReader(value, 0, 0));
      }
    });
    return found.stream().findFirst();
  }

  public void skipTagged() {
    tagged((tag, value) -> {});
  }

  @FunctionalInterface
  public interface Tagged {
    void field(int tag, ByteBuffer value);
  }
}
