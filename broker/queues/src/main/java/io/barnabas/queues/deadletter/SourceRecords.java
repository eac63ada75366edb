package io.barnabas.queues.deadletter;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.queues.deadletter.RecordCopy.Omission;
import io.barnabas.replica.FetchSpec;
import io.barnabas.replica.ReadLimit;
import io.barnabas.replica.Replica;
import io.barnabas.replica.ReplicaRead;
import io.barnabas.world.FileRegion;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Finds a leader's records at ascending offsets. Holds one batch at a time. For one thread. */
final class SourceRecords implements AutoCloseable {
  private final Replica replica;
  private final BufferLimit limit;
  private final boolean withPayload;
  private @Nullable SourceBatch batch;
  private SourceTransaction transaction = SourceTransaction.UNKNOWN;

  SourceRecords(Replica replica, BufferLimit limit, boolean withPayload) {
    this.replica = replica;
    this.limit = limit;
    this.withPayload = withPayload;
  }

  /**
   * Reads the record at an offset from the log, or returns empty for a transaction marker. A disk
   * failure throws an ApiException instead of omitting the record, because the next leader can
   * still read it.
   */
  Optional<RecordCopy> recordAt(long offset) throws BufferLimit.ExceededException {
    if (batch != null && offset <= batch.lastOffset()) {
      return batch.recordAt(offset);
    }
    close();
    // A new leader's high watermark may be below records that the previous one has delivered.
    ReadLimit upTo =
        offset < replica.readableEnd(ReadLimit.LAST_STABLE_OFFSET)
            ? ReadLimit.LAST_STABLE_OFFSET
            : ReadLimit.LOG_END;
    FetchSpec oneBatch =
        new FetchSpec(offset, 1, true, OptionalInt.empty(), OptionalInt.empty(), upTo, true, -1);
    try (ReplicaRead read = replica.read(oneBatch)) {
      if (offset >= read.readableEnd()) {
        return Optional.of(RecordCopy.omitted(Omission.DELETED));
      }
      if (read.isPending()) {
        throw new OffsetNotAvailableException(
            "Offset %s of %s has not arrived from tiered storage yet."
                .formatted(offset, replica.id().topicPartition()));
      }
      if (read.records().regions().isEmpty()) {
        // The log may be closing. Only a later batch proves a gap.
        throw Errors.REPLICA_NOT_AVAILABLE.exception(
            "%s has no batch at offset %s now.".formatted(replica.id().topicPartition(), offset));
      }
      FileRegion region = read.records().regions().getFirst();
      if (!limit.admits(region.length())) {
        return Optional.of(RecordCopy.omitted(Omission.TOO_LARGE));
      }
      ByteBuffer bytes = ByteBuffer.allocate(region.length());
      if (region.file().read(bytes, region.position()) < region.length()) {
        throw new EOFException("The segment was truncated");
      }
      if (!BatchFormat.isChecksumValid(bytes.flip(), 0)) {
        // The check makes the partition move to a replica that has the batch intact.
        replica.log().verifyChecksums(offset, 1);
        throw new IOException("The batch has a wrong checksum");
      }
      batch = new SourceBatch(replica.id().topicPartition(), bytes, limit, withPayload);
      transaction = SourceTransaction.of(bytes, read, upTo);
      return batch.recordAt(offset);
    } catch (OffsetOutOfRangeException e) {
      return Optional.of(RecordCopy.omitted(Omission.DELETED));
    } catch (IOException e) {
      throw new KafkaStorageException(
          "Offset %s of %s cannot be read for its dead letter. Check the leader's disk."
              .formatted(offset, replica.id().topicPartition()),
          e);
    }
  }

  /**
   * Returns the transaction state of the record at this offset, which {@link #recordAt} must have
   * just returned.
   */
  SourceTransaction transactionAt(long offset) {
    return batch == null || offset < batch.baseOffset() ? SourceTransaction.UNKNOWN : transaction;
  }

  @Override
  public void close() {
    if (batch != null) {
      batch.close();
      batch = null;
    }
  }
}
