package io.barnabas.log.batch;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.GZIPInputStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferInputStream;

/** Decompresses records from clients, with protection against data that is malformed on purpose. */
public final class Decompression {
  /**
   * The magic number of snappy-java's framing. Two version numbers follow it, and then blocks that
   * are each preceded by their length.
   */
  private static final long SNAPPY_FRAME_MAGIC = 0x82534e4150505900L;

  private static final int FRAME_HEAD_BYTES = 16;

  /**
   * The highest possible compression ratio of snappy, which needs at least 3 bytes to repeat 64
   * bytes.
   */
  private static final int MAX_RATIO = 22;

  private static final int MAX_VARINT_BYTES = 5;

  // The bounds for the buffer through which gzip reads the compressed bytes.
  private static final int MIN_GZIP_BYTES = 1 << 10;
  private static final int MAX_GZIP_BYTES = 8 << 10;

  private Decompression() {}

  /**
   * Returns a stream of the decompressed bytes. The caller must limit how much it reads.
   *
   * @throws RuntimeException of any type, or a LinkageError, if the data is malformed. Reading the
   *     stream may throw the same
   */
  public static InputStream stream(CompressionType type, ByteBuffer packed) {
    return stream(type, packed, BufferSupplier.NO_CACHING);
  }

  /**
   * As {@link #stream(CompressionType, ByteBuffer)}, for a caller that reads large chunks. The
   * stream borrows its buffers until it is closed.
   */
  static InputStream streamForBulkReads(
      CompressionType type, ByteBuffer packed, CodecBuffers buffers) throws IOException {
    if (type != CompressionType.GZIP) {
      return stream(type, packed, buffers);
    }
    // The JDK allocates this buffer for each stream, and Kafka's codec always asks for 8 KiB.
    int inputBytes = Math.clamp(packed.remaining() / 4, MIN_GZIP_BYTES, MAX_GZIP_BYTES);
    return new GZIPInputStream(new ByteBufferInputStream(packed), inputBytes);
  }

  private static InputStream stream(
      CompressionType type, ByteBuffer packed, BufferSupplier buffers) {
    if (type == CompressionType.SNAPPY) {
      checkSnappyBlockSizes(packed.slice());
    }
    return Compression.of(type).build().wrapForInput(packed, (byte) 2, buffers);
  }

  /**
   * Returns the decompressed size of the largest snappy block, which {@link #stream} holds in
   * memory at once. Returns 0 for other codecs, whose data cannot choose that size freely.
   */
  public static long largestBlockBytes(CompressionType type, ByteBuffer packed) {
    return type == CompressionType.SNAPPY ? checkSnappyBlockSizes(packed.slice()) : 0;
  }

  /**
   * Checks that no snappy block declares an impossible decompressed size. The library allocates the
   * declared size before it decompresses, so a few bytes could declare 2 GiB and exhaust the node's
   * memory.
   *
   * @return the largest size in bytes that a block declares
   */
  private static long checkSnappyBlockSizes(ByteBuffer data) {
    if (data.remaining() < FRAME_HEAD_BYTES || data.getLong(0) != SNAPPY_FRAME_MAGIC) {
      return checkDeclaredSize(data);
    }
    long largest = 0;
    data.position(FRAME_HEAD_BYTES);
    while (data.remaining() >= Integer.BYTES) {
      int length = data.getInt();
      if (length < 0 || length > data.remaining()) {
        throw new IllegalArgumentException("a block of %s bytes is truncated".formatted(length));
      }
      largest = Math.max(largest, checkDeclaredSize(data.slice(data.position(), length)));
      data.position(data.position() + length);
    }
    return largest;
  }

  private static long checkDeclaredSize(ByteBuffer part) {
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
