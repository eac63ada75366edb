package io.barnabas.queues.deadletter;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.world.Clock;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/** Packs dead letters into batches, and sends each batch when it is full. For one thread. */
final class DeadLetterBatches {
  private final Clock clock;
  private final int fullBytes;
  private final Consumer<MemoryRecords> sender;

  private @Nullable MemoryRecordsBuilder batch;
  private int batchBytes;
  private long timestampMs;
  private long lastOffset;
  private OptionalLong lastDoneOffset = OptionalLong.empty();

  /**
   * Creates an empty batcher.
   *
   * @param fullBytes the batch size limit, which only a batch with a single dead letter may exceed
   * @param sender sends a batch, and returns when it is acknowledged
   */
  DeadLetterBatches(Clock clock, int fullBytes, Consumer<MemoryRecords> sender) {
    this.clock = clock;
    this.fullBytes = fullBytes;
    this.sender = sender;
  }

  /** The size of a dead letter at this position in its batch. */
  static int sizeBytes(int index, SimpleRecord letter) {
    return DefaultRecord.sizeInBytes(index, 0, letter.key(), letter.value(), letter.headers());
  }

  /** Adds the dead letter for a source offset. */
  void add(long offset, SimpleRecord letter) {
    if (batch != null && batchBytes + sizeBytes(batch.numRecords(), letter) > fullBytes) {
      flush();
    }
    if (batch == null) {
      batchBytes = BatchFormat.HEADER_BYTES;
      // With the source's timestamp, retention could delete a dead letter at once.
      timestampMs = clock.wallTimeMillis();
      ByteBuffer buffer =
          ByteBuffer.allocate(Math.max(fullBytes, batchBytes + sizeBytes(0, letter)));
      batch = MemoryRecords.builder(buffer, Compression.NONE, TimestampType.CREATE_TIME, 0);
    }
    batchBytes += sizeBytes(batch.numRecords(), letter);
    batch.append(timestampMs, letter.key(), letter.value(), letter.headers());
    lastOffset = offset;
  }

  /** Marks a source offset as handled without adding a dead letter for it. */
  void skip(long offset) {
    lastOffset = offset;
  }

  /** Sends the remaining dead letters, and returns the last offset that was added or skipped. */
  long flush() {
    if (batch != null) {
      sender.accept(batch.build());
      batch = null;
    }
    lastDoneOffset = OptionalLong.of(lastOffset);
    return lastOffset;
  }

  /** The source offset up to which all dead letters are acknowledged. */
  OptionalLong lastDoneOffset() {
    return lastDoneOffset;
  }
}
