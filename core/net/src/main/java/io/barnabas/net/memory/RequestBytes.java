package io.barnabas.net.memory;

import io.barnabas.net.NetworkDeclarations;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.kafka.common.protocol.Readable;

/**
 * Supplies a request's bytes to Kafka's generated parsers. The byte buffers and records in a parsed
 * message are slices of the receive buffer.
 *
 * <p>Bounds the memory that a request can make the parsers allocate: each object needs at least one
 * read, and the number of reads is limited. The bytes of strings and arrays are limited too, by a
 * share of the heap. With a heap of 1 GiB, a fetch of 250,000 partitions still passes. Any invalid
 * input throws a {@code RuntimeException}. That includes invalid UTF-8, because a response could
 * not repeat such a name.
 */
public final class RequestBytes implements Readable {
  /** The maximum heap that parsing one request may allocate. */
  public static final long MAX_HEAP_BYTES = NetworkDeclarations.REQUESTS.bytes();

  /** An upper estimate of the heap that the parser allocates for each value that it reads. */
  static final int READ_BYTES = 40;

  public static final int MAX_READS = readsWithin(MAX_HEAP_BYTES);

  private static final int VARINT_BITS = 35;
  private static final int VARLONG_BITS = 70;

  private final ByteBuffer bytes;
  private final long maxHeapBytes;
  private final int maxReads;
  private int readsLeft;
  private long copiedBytes;

  /**
   * Reads from the buffer's position to its limit. The caller must not use the buffer meanwhile.
   */
  public RequestBytes(ByteBuffer bytes) {
    this(bytes, MAX_HEAP_BYTES);
  }

  /**
   * Reads from the buffer's position to its limit, and fails if parsing would allocate more than
   * the given heap.
   */
  public RequestBytes(ByteBuffer bytes, long maxHeapBytes) {
    this.bytes = bytes;
    this.maxHeapBytes = maxHeapBytes;
    maxReads = readsWithin(maxHeapBytes);
    readsLeft = maxReads;
  }

  private static int readsWithin(long heapBytes) {
    return (int) Math.min(2_000_000, heapBytes / READ_BYTES);
  }

  private void countRead() {
    if (--readsLeft < 0) {
      throw new IllegalArgumentException("more than " + maxReads + " values");
    }
  }

  /** Returns an upper estimate of the heap used by everything that was parsed so far. */
  public long heapBytes() {
    return (long) (maxReads - readsLeft) * READ_BYTES + copiedBytes;
  }

  private void countCopy(int length) {
    copiedBytes += length;
    if (heapBytes() > maxHeapBytes) {
      throw new IllegalArgumentException(
          "more than the %s MiB of the heap that a request may take".formatted(maxHeapBytes >> 20));
    }
  }

  @Override
  public byte readByte() {
    countRead();
    return bytes.get();
  }

  @Override
  public short readShort() {
    countRead();
    return bytes.getShort();
  }

  @Override
  public int readInt() {
    countRead();
    return bytes.getInt();
  }

  @Override
  public long readLong() {
    countRead();
    return bytes.getLong();
  }

  @Override
  public double readDouble() {
    countRead();
    return bytes.getDouble();
  }

  @Override
  public byte[] readArray(int length) {
    countRead();
    checkLength(length);
    countCopy(length);
    byte[] array = new byte[length];
    bytes.get(array);
    return array;
  }

  @Override
  public ByteBuffer readByteBuffer(int length) {
    countRead();
    checkLength(length);
    ByteBuffer slice = bytes.slice(bytes.position(), length);
    bytes.position(bytes.position() + length);
    return slice;
  }

  @Override
  public String readString(int length) {
    byte[] utf8 = readArray(length);
    // The length is counted a second time, because a String may need two bytes for each character.
    countCopy(length);
    String text = new String(utf8, StandardCharsets.UTF_8);
    // Decoding replaces invalid bytes by U+FFFD. Searching for that is quick, and valid text rarely
    // has it.
    if (text.indexOf('\uFFFD') >= 0
        && !Arrays.equals(text.getBytes(StandardCharsets.UTF_8), utf8)) {
      throw new IllegalArgumentException("text that is not UTF-8");
    }
    return text;
  }

  public void skip(int length) {
    countRead();
    checkLength(length);
    bytes.position(bytes.position() + length);
  }

  private void checkLength(int length) {
    if (length < 0 || length > bytes.remaining()) {
      throw new IllegalArgumentException(
          "a length of %s where %s bytes are left".formatted(length, bytes.remaining()));
    }
  }

  @Override
  public int readUnsignedVarint() {
    countRead();
    byte first = bytes.get();
    return first >= 0 ? first : (int) readLongVarint(first, VARINT_BITS);
  }

  @Override
  public int readVarint() {
    int value = readUnsignedVarint();
    return (value >>> 1) ^ -(value & 1);
  }

  @Override
  public long readVarlong() {
    countRead();
    byte first = bytes.get();
    long value = first >= 0 ? first : readLongVarint(first, VARLONG_BITS);
    return (value >>> 1) ^ -(value & 1);
  }

  private long readLongVarint(byte first, int maxBits) {
    long value = first & 0x7f;
    for (int shift = 7; shift < maxBits; shift += 7) {
      byte next = bytes.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new IllegalArgumentException("a number that does not end");
  }

  /**
   * Returns the remaining bytes, but at most the number of values that may still be read. Kafka's
   * parsers reject arrays with more elements than this.
   */
  @Override
  public int remaining() {
    return Math.min(bytes.remaining(), readsLeft);
  }

  @Override
  public Readable slice() {
    RequestBytes slice = new RequestBytes(bytes.slice(), maxHeapBytes);
    slice.readsLeft = readsLeft;
    slice.copiedBytes = copiedBytes;
    return slice;
  }
}
