package io.barnabas.coordinator;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/**
 * Reads fields of a message, in the compact encoding or the one before it. Throws a {@link
 * RuntimeException} if the bytes end too early.
 */
public final class FieldReader {
  private final ByteBufferAccessor in;
  private final boolean compact;

  /**
   * Of these bytes.
   *
   * @param compactFrom the first version of the message in the compact encoding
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

  /** A text that must not be missing. */
  public String string() {
    return optional().orElseThrow(() -> new IllegalArgumentException("a string is missing"));
  }

  /** A text; empty if it is missing. */
  public Optional<String> optional() {
    int length = compact ? length(0) : in.readShort();
    return length < 0 ? Optional.empty() : Optional.of(in.readString(length));
  }

  /** Bytes that must not be missing. */
  public Bytes bytes() {
    int length = compact ? length(0) : in.readInt();
    if (length < 0) {
      throw new IllegalArgumentException("bytes are missing");
    }
    return Bytes.of(in.readArray(length));
  }

  /** How many elements follow; 0 if the array is missing. */
  public int countIfAny() {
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

  /** An array of ints; empty if it is missing. */
  public List<Integer> ints() {
    return IntStream.range(0, countIfAny()).mapToObj(_ -> int32()).toList();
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

  /** Reads all tagged fields, and returns the one with this tag. */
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
