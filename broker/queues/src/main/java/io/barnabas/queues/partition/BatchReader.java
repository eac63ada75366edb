package io.barnabas.queues.partition;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.net.StoredRecords;
import io.barnabas.queues.window.LogBatch;
import io.barnabas.replica.FetchSpec;
import io.barnabas.replica.ReadLimit;
import io.barnabas.replica.Replica;
import io.barnabas.replica.ReplicaRead;
import io.barnabas.world.FileRegion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reads the log batches that the delivery window requests for one fetch, and collects those from
 * which records were acquired. Only batch headers are read; the records are sent from the segment
 * files to the connection.
 */
final class BatchReader {
  private static final int READ_BYTES = 1 << 20;
  private static final int HEADER_CHUNK_BYTES = 2 << 10;

  /**
   * Limits the log reads of one fetch in one partition, which bounds its work if the available
   * records are scattered or skipped.
   */
  private static final int MAX_READS = 64;

  /**
   * Chooses the offsets to read for one fetch, and acquires records from the batches that are read.
   */
  interface Taker {
    /**
     * Returns the first offset at or after the given one that the fetch may acquire, or
     * Long.MAX_VALUE if there is none.
     */
    long nextOffset(long from);

    /**
     * Acquires records from the log's first batch at or after the offset {@code from}, and returns
     * whether any were acquired.
     */
    boolean acquireFrom(long from, LogBatch batch);
  }

  private final Replica replica;
  private final ReadLimit upTo;
  private final Taker taker;
  private final List<FileRegion> regions = new ArrayList<>();
  private final List<ReplicaRead> reads = new ArrayList<>();
  private int sizeBytes;
  private boolean isPending;

  BatchReader(Replica replica, ReadLimit upTo, Taker taker) {
    this.replica = replica;
    this.upTo = upTo;
    this.taker = taker;
  }

  /**
   * Reads batches and acquires their records, up to the byte limit. The caller must close the
   * returned batches.
   *
   * @throws ApiException if the log cannot be read and nothing was acquired
   */
  StoredRecords read(int leaderEpoch, int maxBytes, boolean atLeastOneBatch) {
    try {
      long next = taker.nextOffset(0);
      while (reads.size() < MAX_READS && next < replica.readableEnd(upTo)) {
        int freeBytes = Math.max(0, maxBytes - sizeBytes);
        ReplicaRead read =
            replica.read(
                new FetchSpec(
                    next,
                    Math.min(freeBytes, READ_BYTES),
                    true,
                    OptionalInt.of(leaderEpoch),
                    OptionalInt.empty(),
                    upTo,
                    true,
                    -1));
        reads.add(read);
        isPending = read.isPending();
        if (isPending) {
          break;
        }
        if (read.records().sizeBytes() > freeBytes && (sizeBytes > 0 || !atLeastOneBatch)) {
          break;
        }
        next = offer(read, next);
      }
      if (!reads.isEmpty()) {
        replica.log().prefetchAfter(reads.getLast().records(), READ_BYTES);
      }
    } catch (RuntimeException e) {
      // Acquired records must reach their member. The next fetch meets the failure again.
      if (sizeBytes == 0 || !(e instanceof ApiException)) {
        release();
        throw e;
      }
    }
    return new StoredRecords(regions, sizeBytes, this::release);
  }

  /**
   * Returns whether the read stopped at records that are still being downloaded from tiered
   * storage.
   */
  boolean isPending() {
    return isPending;
  }

  private void release() {
    reads.forEach(ReplicaRead::close);
  }

  /**
   * Passes a read's batches on for acquisition as long as they continue the wanted offsets, and
   * returns the next offset to read.
   */
  private long offer(ReplicaRead read, long from) {
    if (read.records().regions().isEmpty()) {
      // A log that is being closed reads as empty too, so only a later batch proves a gap.
      throw Errors.REPLICA_NOT_AVAILABLE.exception(
          "%s has no batch at offset %s now.".formatted(replica.id().topicPartition(), from));
    }
    long next = from;
    for (FileRegion region : read.records().regions()) {
      int position = (int) region.position();
      int end = position + region.length();
      BatchCursor cursor = new BatchCursor(region.file(), position, end, HEADER_CHUNK_BYTES);
      for (; position < end; position += cursor.size()) {
        LogBatch batch = nextBatchHeader(cursor, next, read);
        if (taker.acquireFrom(next, batch)) {
          addRegion(new FileRegion(region.file(), position, cursor.size()));
        }
        next = taker.nextOffset(batch.lastOffset() + 1);
        if (next != batch.lastOffset() + 1) {
          return next;
        }
      }
    }
    return next;
  }

  private LogBatch nextBatchHeader(BatchCursor cursor, long from, ReplicaRead read) {
    try {
      if (!cursor.advance()
          || !cursor.isHeaderPlausible(0)
          || cursor.lastOffset() < from
          || cursor.lastOffset() >= read.readableEnd()) {
        replica.log().verifyChecksums(from, 1);
        throw new IOException("no valid batch");
      }
    } catch (IOException e) {
      throw new KafkaStorageException(
          "Offset %s of %s cannot be read.".formatted(from, replica.id().topicPartition()), e);
    }
    ByteBuffer header = cursor.headerBuffer();
    int attributes = BatchFormat.attributes(header, cursor.bufferIndex());
    boolean isDeliverable =
        (attributes & BatchFormat.CONTROL) == 0
            && cursor.size() > BatchFormat.HEADER_BYTES
            && ((attributes & BatchFormat.TRANSACTIONAL) == 0
                || !isAbortedAndSkipped(
                    header.getLong(cursor.bufferIndex() + BatchFormat.PRODUCER_ID),
                    cursor.baseOffset(),
                    read));
    return new LogBatch(
        cursor.baseOffset(), cursor.lastOffset(), cursor.maxTimestamp(), isDeliverable);
  }

  private boolean isAbortedAndSkipped(long producerId, long offset, ReplicaRead read) {
    return upTo == ReadLimit.LAST_STABLE_OFFSET && read.isAborted(producerId, offset);
  }

  private void addRegion(FileRegion batch) {
    sizeBytes += batch.length();
    FileRegion last = regions.isEmpty() ? null : regions.getLast();
    if (last != null
        && last.file().equals(batch.file())
        && last.position() + last.length() == batch.position()) {
      regions.set(
          regions.size() - 1,
          new FileRegion(last.file(), last.position(), last.length() + batch.length()));
    } else {
      regions.add(batch);
    }
  }
}
