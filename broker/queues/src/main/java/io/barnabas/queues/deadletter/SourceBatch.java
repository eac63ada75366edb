package io.barnabas.queues.deadletter;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.batch.CodecLibraries;
import io.barnabas.log.batch.Decompression;
import io.barnabas.queues.deadletter.RecordCopy.Omission;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decompresses a batch once, as a stream, and keeps only the wanted parts of the wanted records.
 * Kafka's iterators would allocate each record whole. For one thread.
 */
final class SourceBatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SourceBatch.class);

  /**
   * The estimated heap use of one parsed record header, which may take as little as two bytes in
   * the batch.
   */
  private static final int HEADER_OBJECT_BYTES = 192;

  /** The position of the byte in an LZ4 frame that encodes its block size. */
  private static final int LZ4_BLOCK_DESCRIPTOR = 5;

  private final TopicPartition partition;
  private final ByteBuffer bytes;
  private final BufferLimit limit;
  private final boolean withPayload;

  private @Nullable DataInputStream stream;
  private CompressionType codec = CompressionType.NONE;
  private boolean isUnreadable;
  private int remainingRecords;

  /**
   * The offset of the record whose key is next in the stream, or -1 if the stream is between two
   * records.
   */
  private long currentOffset = -1;

  /** The estimated heap use of the fields copied so far from the current record. */
  private long keptBytes;

  private boolean isTooLarge;

  SourceBatch(TopicPartition partition, ByteBuffer bytes, BufferLimit limit, boolean withPayload) {
    this.partition = partition;
    this.bytes = bytes;
    this.limit = limit;
    this.withPayload = withPayload;
  }

  long baseOffset() {
    return BatchFormat.baseOffset(bytes, 0);
  }

  long lastOffset() {
    return BatchFormat.lastOffset(bytes, 0);
  }

  /**
   * Returns a copy of the record at an offset, or empty for a transaction marker. A deleted,
   * unreadable or oversized record yields a copy that says why it is omitted. Offsets must be
   * requested in ascending order.
   */
  Optional<RecordCopy> recordAt(long offset) throws BufferLimit.ExceededException {
    if (offset < baseOffset()) {
      return Optional.of(RecordCopy.omitted(Omission.DELETED));
    }
    if (!isUnreadable) {
      try {
        return read(offset);
      } catch (IOException | RuntimeException | LinkageError e) {
        CodecLibraries.throwIfLibraryFailedToLoad(codec, e);
        // Decompressors throw exceptions of any type on bad input.
        LOG.warn(
            "The batch at offset {} of {} is unreadable, so its dead letters have no key, value or"
                + " headers of their records: {}",
            offset,
            partition,
            e.toString());
        isUnreadable = true;
      }
    }
    return Optional.of(RecordCopy.omitted(Omission.UNREADABLE));
  }

  private Optional<RecordCopy> read(long offset) throws IOException, BufferLimit.ExceededException {
    if (stream == null) {
      RecordBatch batch = MemoryRecords.readableRecords(bytes).firstBatch();
      ByteBuffer packed =
          bytes.slice(BatchFormat.HEADER_BYTES, bytes.limit() - BatchFormat.HEADER_BYTES);
      remainingRecords = batch.countOrNull();
      codec = remainingRecords == 0 ? CompressionType.NONE : batch.compressionType();
      if (!limit.admits(codecBufferBytes(codec, packed))) {
        return Optional.of(RecordCopy.omitted(Omission.TOO_LARGE));
      }

      if (batch.isControlBatch() && offset == batch.baseOffset()) {
        return Optional.empty();
      }
      stream = new DataInputStream(Decompression.stream(codec, packed));
    }
    return Optional.of(seek(stream, offset) ? copy(stream) : RecordCopy.omitted(Omission.DELETED));
  }

  /**
   * Returns the size that each of the decompressor's two buffers needs. LZ4 uses a single block,
   * which is counted as half in each.
   */
  private static long codecBufferBytes(CompressionType codec, ByteBuffer packed) {
    return codec == CompressionType.LZ4
        ? (256L << (2 * ((packed.get(LZ4_BLOCK_DESCRIPTOR) >> 4) & 7))) / 2
        : Decompression.largestBlockBytes(codec, packed);
  }

  /** Moves to the key of the record at an offset. Returns false if the batch lacks the record. */
  private boolean seek(InputStream in, long offset) throws IOException {
    while (currentOffset < offset && remainingRecords > 0) {
      if (currentOffset >= 0) {
        skipFields(in, 2);
        skipFields(in, 2L * ByteUtils.readVarint(in));
      }
      // The length, the attributes and the timestamp.
      ByteUtils.readVarint(in);
      in.skipNBytes(1);
      ByteUtils.readVarlong(in);
      currentOffset = baseOffset() + ByteUtils.readVarint(in);
      remainingRecords--;
    }
    return currentOffset == offset;
  }

  private RecordCopy copy(DataInputStream in) throws IOException, BufferLimit.ExceededException {
    currentOffset = -1;
    keptBytes = 0;
    isTooLarge = false;
    Optional<ByteBuffer> key = Optional.empty();
    Optional<ByteBuffer> value = Optional.empty();
    if (withPayload) {
      key = readField(in, 0);
      value = readField(in, 0);
    } else {
      skipFields(in, 2);
    }
    boolean lacksPayload = isTooLarge;
    isTooLarge = false;
    List<Header> headers = new ArrayList<>();
    for (int left = ByteUtils.readVarint(in); left > 0; left--) {
      Optional<ByteBuffer> name = readField(in, HEADER_OBJECT_BYTES);
      Optional<ByteBuffer> content = readField(in, 0);
      name.ifPresent(kept -> headers.add(new RecordHeader(kept, content.orElse(null))));
    }
    if (isTooLarge) {
      return RecordCopy.omitted(Omission.TOO_LARGE);
    }
    return lacksPayload
        ? RecordCopy.onlyHeaders(headers)
        : new RecordCopy(key, value, headers, Optional.empty());
  }

  /**
   * Reads a length-prefixed record field. Returns empty if the field is null, or if it is skipped
   * because it exceeds the buffer limit.
   */
  private Optional<ByteBuffer> readField(DataInputStream in, int objectBytes)
      throws IOException, BufferLimit.ExceededException {
    int length = ByteUtils.readVarint(in);
    if (length < 0) {
      return Optional.empty();
    }
    if (!limit.admits(keptBytes + length + objectBytes)) {
      isTooLarge = true;
      in.skipNBytes(length);
      return Optional.empty();
    }
    keptBytes += length + objectBytes;
    byte[] content = new byte[length];
    in.readFully(content);
    return Optional.of(ByteBuffer.wrap(content));
  }

  private static void skipFields(InputStream in, long count) throws IOException {
    for (long i = 0; i < count; i++) {
      in.skipNBytes(ByteUtils.readVarint(in));
    }
  }

  @Override
  public void close() {
    Utils.closeQuietly(stream, "a decompressor");
  }
}
