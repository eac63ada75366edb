package io.barnabas.log.batch;

import io.barnabas.log.settings.LogConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnsupportedForMessageFormatException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * Validates batches before they are appended to a log. The only change that it makes is to correct
 * a header's maximum timestamp and timestamp type.
 */
public final class BatchValidator {
  private static final int MAX_RECORD_ERRORS = 100;

  /** Gzip and zstd decompress a chunk of this size without a further copy. */
  private static final int CHUNK_BYTES = 16 << 10;

  private final TopicPartition partition;
  private final LogConfig config;
  private final Origin origin;
  private final long nowMs;
  private final Optional<RecordCheck> check;

  public BatchValidator(
      TopicPartition partition,
      LogConfig config,
      Origin origin,
      long nowMs,
      Optional<RecordCheck> check) {
    this.check = check;
    this.partition = partition;
    this.config = config;
    this.origin = origin;
    this.nowMs = nowMs;
  }

  /**
   * Validates all batches between the buffer's position and limit.
   *
   * @param buffers lends the memory for decompression
   * @throws ApiException with the error code for the client, if a batch is invalid
   */
  public void validate(ByteBuffer batches, CodecBuffers buffers) {
    int at = batches.position();
    int end = batches.limit();
    if (at == end) {
      throw new InvalidRecordException("No batch was sent for " + partition);
    }
    while (at < end) {
      if (end - at < BatchFormat.HEADER_BYTES) {
        throw new CorruptRecordException("A batch for " + partition + " is truncated");
      }
      if (batches.get(at + BatchFormat.MAGIC) != 2) {
        throw new UnsupportedForMessageFormatException(
            "Only record batches of version 2 are accepted, for " + partition);
      }
      int size = BatchFormat.size(batches, at);
      if (size < BatchFormat.HEADER_BYTES || size > end - at) {
        throw new CorruptRecordException("A batch for " + partition + " has a wrong length");
      }
      validateBatch(batches, at, size, buffers);
      at += size;
    }
  }

  private void validateBatch(ByteBuffer buffer, int at, int size, CodecBuffers buffers) {
    if (origin != Origin.FOLLOWER && size > config.maxMessageBytes()) {
      throw new RecordTooLargeException(
          ("The record batch size in the append to %s is %s bytes which exceeds the maximum"
                  + " configured value of %s.")
              .formatted(partition, size, config.maxMessageBytes()));
    }
    if (!BatchFormat.isChecksumValid(buffer, at)) {
      throw new CorruptRecordException("Record is corrupt in topic-partition " + partition);
    }
    if (origin == Origin.FOLLOWER) {
      return;
    }
    int count = buffer.getInt(at + BatchFormat.COUNT);
    long range = buffer.getInt(at + BatchFormat.LAST_OFFSET_DELTA) + 1L;
    if (range <= 0 || count <= 0 || range != count) {
      throw new InvalidRecordException(
          "A batch of %s offsets says that it has %s records".formatted(range, count));
    }
    if (origin == Origin.CLIENT) {
      validateClientBatch(buffer, at);
    }
    validateRecords(buffer, at, size, count, buffers);
  }

  private static void validateClientBatch(ByteBuffer buffer, int at) {
    if (BatchFormat.baseOffset(buffer, at) != 0) {
      throw new InvalidRecordException(
          "The baseOffset of a record batch should be 0, but it is "
              + BatchFormat.baseOffset(buffer, at));
    }
    if ((BatchFormat.attributes(buffer, at) & BatchFormat.CONTROL) != 0) {
      throw new InvalidRecordException("Clients are not allowed to write control records");
    }
    if (buffer.getLong(at + BatchFormat.PRODUCER_ID) >= 0
        && buffer.getInt(at + BatchFormat.BASE_SEQUENCE) < 0) {
      throw new InvalidRecordException(
          "Invalid sequence number %s in record batch with producerId %s"
              .formatted(
                  buffer.getInt(at + BatchFormat.BASE_SEQUENCE),
                  buffer.getLong(at + BatchFormat.PRODUCER_ID)));
    }
  }

  private void validateRecords(
      ByteBuffer buffer, int at, int size, int count, CodecBuffers buffers) {
    int from = at + BatchFormat.HEADER_BYTES;
    CompressionType type = compression(buffer, at);
    try {
      if (type == CompressionType.NONE) {
        validateEachRecord(new RecordWalker.OfBuffer(buffer, from, at + size), buffer, at, count);
        return;
      }
      ByteBuffer packed = buffer.slice(from, at + size - from);
      ByteBuffer chunk = buffers.get(CHUNK_BYTES);
      try (InputStream stream = Decompression.streamForBulkReads(type, packed, buffers)) {
        validateEachRecord(
            new RecordWalker.OfStream(stream, chunk, config.maxDecompressedMessageBytes()),
            buffer,
            at,
            count);
      } finally {
        buffers.release(chunk);
      }
    } catch (ApiException e) {
      throw e;
    } catch (IOException | RuntimeException | LinkageError e) {
      CodecLibraries.throwIfLibraryFailedToLoad(type, e);
      // Decompressors throw exceptions of any type on bad input. The checksum is correct, so a
      // retry by the producer cannot help.
      throw new InvalidRecordException(
          "A compressed batch for " + partition + " cannot be decompressed: " + e.getMessage());
    }
  }

  private static CompressionType compression(ByteBuffer buffer, int at) {
    int id = BatchFormat.attributes(buffer, at) & BatchFormat.COMPRESSION_MASK;
    if (id > CompressionType.ZSTD.id) {
      throw new InvalidRecordException("Unknown compression type id: " + id);
    }
    return CompressionType.forId(id);
  }

  private void validateEachRecord(RecordWalker records, ByteBuffer buffer, int at, int count)
      throws IOException {
    boolean stamped = (BatchFormat.attributes(buffer, at) & BatchFormat.LOG_APPEND_TIME) != 0;
    long base = buffer.getLong(at + BatchFormat.BASE_TIMESTAMP);
    long max = -1;
    RecordErrors errors = new RecordErrors();
    check.ifPresent(records::setRecordCheck);
    for (int i = 0; i < count; i++) {
      records.advance();
      long timestamp =
          stamped
              ? buffer.getLong(at + BatchFormat.MAX_TIMESTAMP)
              : base + records.timestampDelta();
      max = Math.max(max, timestamp);
      String keyOrOffset = keyOrOffsetError(records, i);
      String time = keyOrOffset == null ? timestampError(stamped, timestamp, i) : null;
      Optional<String> problem = records.recordCheckError();
      if (keyOrOffset != null) {
        errors.add(Errors.INVALID_RECORD, i, keyOrOffset);
      } else if (time != null) {
        errors.add(Errors.INVALID_TIMESTAMP, i, time);
      } else if (problem.isPresent()) {
        errors.addRecordCheckError(i, problem.get());
      }
    }
    if (!records.atEnd()) {
      throw new InvalidRecordException("A batch has bytes after its last record");
    }
    errors.throwIfAny();
    if (!config.logAppendTime()) {
      setCreateTime(buffer, at, max);
    }
  }

  /**
   * Sets a batch header's timestamp type to CreateTime and its maximum timestamp to that of the
   * records. Updates the checksum if either has changed.
   */
  private static void setCreateTime(ByteBuffer buffer, int at, long maxTimestamp) {
    int attributes = BatchFormat.attributes(buffer, at);
    boolean stamped = (attributes & BatchFormat.LOG_APPEND_TIME) != 0;
    if (stamped || maxTimestamp != buffer.getLong(at + BatchFormat.MAX_TIMESTAMP)) {
      int cleared = attributes & ~BatchFormat.LOG_APPEND_TIME;
      buffer.putShort(at + BatchFormat.ATTRIBUTES, (short) cleared);
      buffer.putLong(at + BatchFormat.MAX_TIMESTAMP, maxTimestamp);
      buffer.putInt(at + BatchFormat.CRC, BatchFormat.computeChecksum(buffer, at));
    }
  }

  private @org.jspecify.annotations.Nullable String keyOrOffsetError(
      RecordWalker record, int index) {
    if (record.offsetDelta() != index) {
      return "Record %s of the batch has the relative offset %s"
          .formatted(index, record.offsetDelta());
    }
    if (config.isCompacted() && !record.hasKey()) {
      return "Compacted topic cannot accept message without key in topic partition "
          + partition
          + ".";
    }
    return null;
  }

  private @org.jspecify.annotations.Nullable String timestampError(
      boolean stamped, long timestamp, int index) {
    if (!config.logAppendTime() && timestamp != -1) {
      boolean outOfRange =
          nowMs - timestamp > config.timestampBeforeMaxMs()
              || timestamp - nowMs > config.timestampAfterMaxMs();
      return outOfRange
          ? ("Timestamp %s of message with offset %s is out of range. The timestamp should be at"
                  + " most %s ms before and %s ms after the broker's time %s")
              .formatted(
                  timestamp,
                  index,
                  config.timestampBeforeMaxMs(),
                  config.timestampAfterMaxMs(),
                  nowMs)
          : null;
    }
    return stamped
        ? ("Invalid timestamp type in message %s. Producer should not set timestamp type to"
                + " LogAppendTime.")
            .formatted(index)
        : null;
  }

  /** Collects the errors of a batch's invalid records for the produce response, up to a limit. */
  private static final class RecordErrors {
    private final List<RefusedRecordsException.RecordError> all = new ArrayList<>(0);
    private boolean onlyTimestamps = true;
    private String summary = "One or more records have been rejected";

    /**
     * Adds an error that a {@code RecordCheck} has found. Its text also becomes the batch's error
     * message, because some clients show only that.
     */
    void addRecordCheckError(int index, String problem) {
      add(Errors.INVALID_RECORD, index, problem);
      summary = problem;
    }

    void add(Errors error, int index, String message) {
      onlyTimestamps &= error == Errors.INVALID_TIMESTAMP;
      if (all.size() < MAX_RECORD_ERRORS) {
        all.add(new RefusedRecordsException.RecordError(index, message));
      }
    }

    void throwIfAny() {
      if (all.isEmpty()) {
        return;
      }
      throw new RefusedRecordsException(
          onlyTimestamps ? Errors.INVALID_TIMESTAMP : Errors.INVALID_RECORD,
          onlyTimestamps
              ? "One or more records have been rejected due to invalid timestamp"
              : summary,
          all);
    }
  }
}
