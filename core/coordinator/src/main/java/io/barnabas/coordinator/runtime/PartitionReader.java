package io.barnabas.coordinator.runtime;

import io.barnabas.replica.FetchSpec;
import io.barnabas.replica.ReadLimit;
import io.barnabas.replica.Replica;
import io.barnabas.replica.ReplicaRead;
import io.barnabas.world.FileRegion;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/** Reads all records of a partition that this node leads, with bounded memory. */
final class PartitionReader {
  private static final long NO_LOG_OF_ITS_OWN = -1;

  private final Replica replica;
  private final int leaderEpoch;
  private final int bufferBytes;
  private final BufferSupplier unpacking = BufferSupplier.create();
  private ByteBuffer buffer;

  PartitionReader(Replica replica, int leaderEpoch, int bufferBytes) {
    this.replica = replica;
    this.leaderEpoch = leaderEpoch;
    this.bufferBytes = bufferBytes;
    buffer = ByteBuffer.allocate(0);
  }

  /**
   * Reads the log from its start to its end. Must run on a platform thread.
   *
   * @param reader is given each record with its batch, including control records; it may throw to
   *     end the read
   * @return the offset after the last record
   * @throws IOException if the log cannot be read. If it is corrupt, its repair has begun
   * @throws org.apache.kafka.common.errors.ApiException if this node does not lead in the reader's
   *     epoch
   */
  long readAll(BiConsumer<RecordBatch, Record> reader) throws IOException {
    long offset = replica.view().logStartOffset();
    while (offset < replica.view().logEndOffset()) {
      offset = readSome(offset, reader);
    }
    return offset;
  }

  private long readSome(long from, BiConsumer<RecordBatch, Record> reader) throws IOException {
    FetchSpec spec =
        new FetchSpec(
            from,
            bufferBytes,
            true,
            OptionalInt.of(leaderEpoch),
            OptionalInt.empty(),
            ReadLimit.LOG_END,
            true,
            NO_LOG_OF_ITS_OWN);
    long next = from;
    for (RecordBatch batch : readBatches(spec)) {
      next = batch.nextOffset();
      readRecords(batch, from, reader);
    }
    if (next <= from) {
      throw new IOException("%s has no record at offset %s".formatted(replica.id(), from));
    }
    return next;
  }

  /**
   * Passes a batch's records from the given offset on to the reader. They are decompressed one at a
   * time, because even a small compressed batch may not fit into memory.
   */
  private void readRecords(RecordBatch batch, long from, BiConsumer<RecordBatch, Record> reader) {
    try (CloseableIterator<Record> records = batch.streamingIterator(unpacking)) {
      while (records.hasNext()) {
        Record record = records.next();
        if (record.offset() >= from) {
          reader.accept(batch, record);
        }
      }
    }
  }

  private List<RecordBatch> readBatches(FetchSpec spec) throws IOException {
    try (ReplicaRead read = replica.read(spec)) {
      replica.log().prefetchAfter(read.records(), spec.maxBytes());
      List<RecordBatch> batches = new ArrayList<>();
      for (RecordBatch batch : MemoryRecords.readableRecords(fill(read)).batches()) {
        batch.ensureValid();
        batches.add(batch);
      }
      return batches;
    } catch (IOException | CorruptRecordException e) {
      replica.log().verifyChecksums(spec.fetchOffset(), spec.maxBytes());
      throw new IOException("%s could not be read".formatted(replica.id()), e);
    }
  }

  private ByteBuffer fill(ReplicaRead read) throws IOException {
    if (buffer.capacity() < read.records().sizeBytes()) {
      buffer = ByteBuffer.allocate(read.records().sizeBytes());
    }
    buffer.clear();
    for (FileRegion region : read.records().regions()) {
      buffer.limit(buffer.position() + region.length());
      if (region.file().read(buffer, region.position()) < region.length()) {
        throw new EOFException("%s ends in the middle of a batch".formatted(replica.id()));
      }
    }
    return buffer.flip();
  }
}
