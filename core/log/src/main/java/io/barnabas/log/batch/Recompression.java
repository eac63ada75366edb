package io.barnabas.log.batch;

import io.barnabas.log.settings.LogConfig;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/**
 * Recompresses batches if the topic's {@code compression.type} differs from the producer's codec.
 * The records' bytes are streamed unchanged from one codec to the other.
 */
public final class Recompression {
  private static final int CHUNK_BYTES = 8 * 1024;

  /**
   * The highest zstd level that is used. At this level zstd needs about 16 MiB outside the heap for
   * each batch, and at level 22 it needs 800 MiB.
   */
  private static final int MAX_ZSTD_LEVEL = 9;

  private final TopicPartition partition;
  private final Compression codec;
  private final CompressionType wanted;
  private final int maxBatchBytes;

  private Recompression(TopicPartition partition, Compression codec, int maxBatchBytes) {
    this.partition = partition;
    this.codec = codec;
    wanted = codec.type();
    this.maxBatchBytes = maxBatchBytes;
  }

  /**
   * Returns the batches compressed with the topic's codec, or the same buffer if no batch has to
   * change.
   *
   * @param batches batches that have passed the {@link BatchValidator}
   * @throws RecordTooLargeException if a recompressed batch exceeds {@code max.message.bytes}
   */
  public static ByteBuffer recompressIfNeeded(
      ByteBuffer batches, LogConfig config, TopicPartition partition) throws IOException {
    CompressionType wanted = config.targetCompression();
    if (wanted == null || !anyNeedsRecompression(batches, wanted)) {
      return batches;
    }
    Compression codec = codec(wanted, config.compressionLevel());
    return new Recompression(partition, codec, config.maxMessageBytes()).recompressAll(batches);
  }

  private static Compression codec(CompressionType type, OptionalInt level) {
    // Barnabas accepts gzip's level 0, which Kafka's codec refuses. For zstd, 0 is the default.
    int chosen = level.orElse(0);
    if (chosen == 0) {
      return Compression.of(type).build();
    }
    return switch (type) {
      case GZIP -> Compression.gzip().level(chosen).build();
      case LZ4 -> Compression.lz4().level(chosen).build();
      case ZSTD -> Compression.zstd().level(Math.min(chosen, MAX_ZSTD_LEVEL)).build();
      case NONE, SNAPPY -> Compression.of(type).build();
    };
  }

  private static boolean anyNeedsRecompression(ByteBuffer batches, CompressionType wanted) {
    int end = batches.limit();
    for (int at = batches.position(); at < end; at += BatchFormat.size(batches, at)) {
      if (needsRecompression(batches, at, wanted)) {
        return true;
      }
    }
    return false;
  }

  private static boolean needsRecompression(ByteBuffer buffer, int at, CompressionType wanted) {
    int attributes = BatchFormat.attributes(buffer, at);
    boolean control = (attributes & BatchFormat.CONTROL) != 0;
    return !control && (attributes & BatchFormat.COMPRESSION_MASK) != wanted.id;
  }

  private ByteBuffer recompressAll(ByteBuffer batches) throws IOException {
    ByteBufferOutputStream out = new ByteBufferOutputStream(2 * batches.remaining());
    int end = batches.limit();
    for (int at = batches.position(); at < end; at += BatchFormat.size(batches, at)) {
      int start = out.position();
      if (needsRecompression(batches, at, wanted)) {
        out.write(batches.slice(at, BatchFormat.HEADER_BYTES));
        recompressRecords(batches, at, out, start);
        updateHeader(out, start);
      } else {
        out.write(batches.slice(at, BatchFormat.size(batches, at)));
      }
    }
    return out.buffer().flip();
  }

  private void recompressRecords(ByteBuffer batches, int at, ByteBufferOutputStream out, int start)
      throws IOException {
    int from = at + BatchFormat.HEADER_BYTES;
    ByteBuffer packed =
        batches.slice(from, BatchFormat.size(batches, at) - BatchFormat.HEADER_BYTES);
    int attributes = BatchFormat.attributes(batches, at);
    CompressionType used = CompressionType.forId(attributes & BatchFormat.COMPRESSION_MASK);
    byte[] chunk = new byte[CHUNK_BYTES];
    try (InputStream in =
            Compression.of(used).build().wrapForInput(packed, (byte) 2, BufferSupplier.NO_CACHING);
        OutputStream target = codec.wrapForOutput(out, (byte) 2)) {
      for (int n = in.read(chunk); n > 0; n = in.read(chunk)) {
        target.write(chunk, 0, n);
        checkSize(out.position() - start);
      }
    } catch (RuntimeException | LinkageError e) {
      // Only the topic's codec can have failed to load: the validator has already used the
      // producer's.
      CodecLibraries.throwIfLibraryFailedToLoad(wanted, e);
      throw e;
    }
    checkSize(out.position() - start);
  }

  private void checkSize(int bytes) {
    if (bytes > maxBatchBytes) {
      throw new RecordTooLargeException(
          ("The record batch in the append to %s has more than %s bytes, which is the maximum"
                  + " configured value, when it is compressed as the topic's compression.type says")
              .formatted(partition, maxBatchBytes));
    }
  }

  private void updateHeader(ByteBufferOutputStream out, int start) {
    ByteBuffer buffer = out.buffer();
    int attributes =
        (BatchFormat.attributes(buffer, start) & ~BatchFormat.COMPRESSION_MASK) | wanted.id;
    buffer.putShort(start + BatchFormat.ATTRIBUTES, (short) attributes);
    buffer.putInt(start + BatchFormat.LENGTH, out.position() - start - BatchFormat.LOG_OVERHEAD);
    // The checksum covers bytes beyond the buffer's limit.
    ByteBuffer written = buffer.duplicate().clear();
    buffer.putInt(start + BatchFormat.CRC, BatchFormat.computeChecksum(written, start));
  }
}
