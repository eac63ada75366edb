package io.barnabas.log.batch;

import java.io.InputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Unpacks records that clients have compressed. They may be malformed on purpose. */
public final class Decompression {
  /** Java programs begin with this and two versions. Parts follow, each behind its length. */
  private static final long FRAMED = 0x82534e4150505900L;

  private static final int FRAME_HEAD_BYTES = 16;

  /** Snappy's shortest way to repeat 64 bytes takes 3. */
  private static final int MAX_RATIO = 22;

  private static final int MAX_VARINT_BYTES = 5;

  private Decompression() {}

  /**
   * The bytes that were compressed. The caller must not read all without a limit.
   *
   * @throws RuntimeException or a LinkageError, of any type, if the bytes are malformed; reading
   *     may throw the same
   */
  public static InputStream stream(CompressionType type, ByteBuffer packed) {
    if (type == CompressionType.SNAPPY) {
      checkSnappy(packed.slice());
    }
    return Compression.of(type).build().wrapForInput(packed, (byte) 2, BufferSupplier.NO_CACHING);
  }

  /**
   * The size of the largest block that {@link #stream} holds at once, if the data may choose it
   * freely; otherwise 0.
   */
  public static long largestBlockBytes(CompressionType type, ByteBuffer packed) {
    return type == CompressionType.SNAPPY ? checkSnappy(packed.slice()) : 0;
  }

  /**
   * Snappy's library reserves the memory for all bytes that the data announces before it unpacks
   * any. A few bytes could announce 2 GiB, and end the node for lack of memory.
   *
   * @return the most bytes that a block announces
   */
  private static long checkSnappy(ByteBuffer data) {
    if (data.remaining() < FRAME_HEAD_BYTES || data.getLong(0) != FRAMED) {
      return checkAnnounced(data);
    }
    long largest = 0;
    data.position(FRAME_HEAD_BYTES);
    while (data.remaining() >= Integer.BYTES) {
      int length = data.getInt();
      if (length < 0 || length > data.remaining()) {
        throw new IllegalArgumentException("a block of %s bytes is truncated".formatted(length));
      }
      largest = Math.max(largest, checkAnnounced(data.slice(data.position(), length)));
      data.position(data.position() + length);
    }
    return largest;
  }

  private static long checkAnnounced(ByteBuffer part) {
    long length = 0;
    for (int i = 0; i < Math.min(part.remaining(), MAX_VARINT_BYTES); i++) {
      byte next = part.get(i);
      length |= (next & 0x7fL) << (7 * i);
      if (next >= 0) {
        break;
      }
    }
    if (length > (long) MAX_RATIO * part.remaining()) {
      throw new IllegalArgumentException(
          "%s bytes cannot decompress to %s".formatted(part.remaining(), length));
    }
    return length;
  }
}
