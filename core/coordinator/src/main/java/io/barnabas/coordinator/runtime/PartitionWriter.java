package io.barnabas.coordinator.runtime;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.OpenTransaction;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.replica.Acks;
import io.barnabas.replica.AppendTicket;
import io.barnabas.replica.Replica;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Appends a coordinator's records to a partition that this node leads in one leader epoch. */
record PartitionWriter(Replica replica, int leaderEpoch) {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionWriter.class);

  /**
   * Appends records as one batch.
   *
   * @param transaction the transaction in which they are written, if any
   * @return the offset after the last record
   * @throws ApiException if the log refuses them, in which case nothing was appended
   */
  long append(List<CoordinatorRecord> records, Optional<OpenTransaction> transaction, long nowMs) {
    return appendAndGetEndOffset(() -> appendBatch(records, transaction, nowMs));
  }

  private AppendTicket appendBatch(
      List<CoordinatorRecord> records, Optional<OpenTransaction> transaction, long nowMs) {
    SimpleRecord[] simple =
        records.stream()
            .map(each ->
                new SimpleRecord(
                    nowMs, each.key().array(), each.value().map(Bytes::array).orElse(null)))
            .toArray(SimpleRecord[]::new);
    // Kafka's coordinators write no sequences either.
    MemoryRecords batch =
        transaction
            .map(open ->
                MemoryRecords.withTransactionalRecords(
                    Compression.NONE, open.producer().id(), open.producer().epoch(), 0, simple))
            .orElseGet(() -> MemoryRecords.withRecords(Compression.NONE, simple));
    return replica.append(
        batch.buffer(),
        Origin.COORDINATOR,
        Acks.ALL,
        OptionalInt.of(leaderEpoch),
        transaction.flatMap(OpenTransaction::guard));
  }

  /**
   * Appends the marker that commits or aborts a transaction.
   *
   * @return the offset after the marker
   * @throws ApiException if the log refuses it, in which case nothing was appended
   */
  long endTransaction(TransactionEnd end) {
    return appendAndGetEndOffset(() -> replica.endTransaction(end, OptionalInt.of(leaderEpoch)));
  }

  /**
   * Runs an append, and returns the offset after its last record. An unexpected exception that has
   * left the log unchanged becomes an UnknownServerException, so that only these records fail.
   */
  private long appendAndGetEndOffset(Supplier<AppendTicket> append) {
    long before = logEndOffset();
    try {
      return append.get().appended().lastOffset() + 1;
    } catch (ApiException e) {
      throw e;
    } catch (RuntimeException e) {
      if (logEndOffset() != before) {
        throw e;
      }
      LOG.error("A defect: records for {} could not be appended", replica.id(), e);
      throw new UnknownServerException("The records could not be appended", e);
    }
  }

  /**
   * Starts deleting the obsolete records below an offset. If that fails, the next checkpoint
   * deletes them.
   */
  void deleteBefore(long offset) {
    var _ =
        replica
            .deleteRecords(offset)
            .whenComplete((_, failure) -> {
              if (failure != null) {
                LOG.info(
                    "{} may keep its obsolete records until the next checkpoint: {}",
                    replica.id(),
                    failure.getMessage());
              }
            });
  }

  private long logEndOffset() {
    return replica.log().view().logEndOffset();
  }

  /**
   * Returns the offset below which all records are replicated, or -1 if this node no longer leads
   * in this epoch.
   */
  long highWatermark() {
    long highWatermark = replica.highWatermark();
    // Checked after the read: under another leader the high watermark may be higher, with other
    // records below it.
    return isStillLeader() ? highWatermark : -1;
  }

  /**
   * Returns whether this node is still the partition's leader in this epoch, even if it has
   * suspended its leadership.
   */
  boolean isStillLeader() {
    return replica.leadsIn(leaderEpoch);
  }
}
