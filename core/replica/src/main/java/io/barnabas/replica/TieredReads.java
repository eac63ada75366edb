package io.barnabas.replica;

import io.barnabas.log.PartitionLog;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.replica.isr.Role;
import io.barnabas.replica.remote.TieredEpochs;
import io.barnabas.replica.remote.TieredRange;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;

/**
 * Reads a tiered partition: from the local log at and above its start offset, and from tiered
 * storage below it. Thread-safe.
 */
final class TieredReads {
  private final PartitionLog log;
  private final ReplicationState replication;
  private final ReplicaReads local;
  private final TieredReplica tiering;
  private final TieredEpochs tieredEpochs;

  TieredReads(
      PartitionLog log, ReplicationState replication, ReplicaReads local, TieredReplica tiering) {
    this.log = log;
    this.replication = replication;
    this.local = local;
    this.tiering = tiering;
    tieredEpochs = new TieredEpochs(offset -> tiering.read(offset, 1, true));
  }

  /**
   * Reads records for a consumer, from the local log or from tiered storage, whichever has the
   * fetch offset.
   */
  ReplicaRead read(Role role, FetchSpec spec) throws IOException {
    try {
      if (spec.fetchOffset() >= log.view().logStartOffset()) {
        return readFromLocalStart(role, spec);
      }
    } catch (OffsetOutOfRangeException e) {
      // Local retention may have deleted the offset just now, and then it is read from tiered
      // storage.
      if (spec.fetchOffset() >= log.view().logStartOffset()) {
        throw e;
      }
    }
    return readTiered(role, spec);
  }

  private ReplicaRead readFromLocalStart(Role role, FetchSpec spec) throws IOException {
    long localStart = log.view().logStartOffset();
    int epoch = spec.lastFetchedEpoch().orElse(-1);
    boolean mayBeForgotten = epoch >= 0 && tiering.startOffset(localStart) < localStart;
    if (mayBeForgotten
        && spec.fetchOffset() == localStart
        && epoch != log.epochOf(localStart).value()) {
      Optional<ReplicaRead> instead = compareWithTiered(role, spec);
      if (instead.isPresent()) {
        return instead.get();
      }
    }
    ReplicaRead read = local.readLocal(role, spec);
    if (epoch >= 0 && log.view().logStartOffset() != localStart) {
      // Local retention has removed leader epochs during the read, so the check for divergence may
      // be wrong. The read is repeated.
      read.close();
      return read(role, spec);
    }
    if (mayBeForgotten
        && role instanceof Role.Leader
        && read.divergingEpoch().filter(end -> end.endOffset() <= localStart).isPresent()) {
      return divergenceResultBelow(role, spec, localStart);
    }
    return read.withLogStartOffset(tiering.startOffset(read.logStartOffset()));
  }

  private ReplicaRead readTiered(Role role, FetchSpec spec) throws IOException {
    if (!(role instanceof Role.Leader)) {
      throw ReplicaErrors.notLeader(log.id());
    }
    ReplicaRead bounds = local.offsetsOnly(spec, replication.highWatermark());
    long offset = spec.fetchOffset();
    if (offset < bounds.logStartOffset()) {
      local.checkRoleUnchanged(role);
      throw local.belowLogStartError(offset, bounds.logStartOffset());
    }
    if (spec.lastFetchedEpoch().isPresent()
        && offset > bounds.logStartOffset()
        && (spec.maxBytes() > 0 || spec.atLeastOneBatch())) {
      Optional<ReplicaRead> instead = compareWithTiered(role, spec);
      if (instead.isPresent()) {
        return instead.get();
      }
    }
    return bounds.withRecords(
        tiering.read(offset, spec.maxBytes(), spec.atLeastOneBatch()), Optional.empty());
  }

  /**
   * Checks whether the reader's log diverges from this one, by comparing the epoch of its last
   * record with the tiered batch at that offset. The local log no longer has the epochs below its
   * start. Returns empty if they agree, and otherwise the result to send instead of records.
   */
  private Optional<ReplicaRead> compareWithTiered(Role role, FetchSpec spec) throws IOException {
    if (!(role instanceof Role.Leader)) {
      throw ReplicaErrors.notLeader(log.id());
    }
    int epoch = spec.lastFetchedEpoch().orElseThrow();
    long last = spec.fetchOffset() - 1;
    TieredRange range = tiering.range();
    if (range.endOffset() == spec.fetchOffset() && range.lastEpoch() == epoch) {
      return Optional.empty();
    }
    try (LogSlice batch = tiering.read(last, 1, true)) {
      if (batch == LogSlice.PENDING) {
        return Optional.of(pendingResult(spec));
      } else if (!TieredReplica.hasOtherEpoch(batch, last, epoch)) {
        return Optional.empty();
      }
    }
    return Optional.of(divergenceResultBelow(role, spec, last));
  }

  /**
   * Builds the result for a reader whose log diverges from this one at or below the given offset.
   * It searches tiered storage for the end of the reader's last epoch, and is pending until that
   * search has finished.
   */
  private ReplicaRead divergenceResultBelow(Role role, FetchSpec spec, long offset)
      throws IOException {
    ReplicaRead bounds = local.offsetsOnly(spec, replication.highWatermark());
    Optional<EpochEnd> end =
        tieredEpochs.findEpochEnd(
            spec.lastFetchedEpoch().orElseThrow(), bounds.logStartOffset(), offset);
    local.checkRoleUnchanged(role);
    return end.isPresent() ? bounds.withRecords(LogSlice.EMPTY, end) : pendingResult(spec);
  }

  /**
   * Returns a result that makes the fetch wait for a download. At the high watermark it throws a
   * retriable error instead, because an empty response would tell the reader that it has caught up.
   */
  private ReplicaRead pendingResult(FetchSpec spec) {
    long highWatermark = replication.highWatermark();
    if (spec.fetchOffset() >= highWatermark) {
      throw new OffsetNotAvailableException(
          "The leader of %s is reading the reader's last epoch from tiered storage"
              .formatted(log.id().topicPartition()));
    }
    return local.offsetsOnly(spec, highWatermark).withRecords(LogSlice.PENDING, Optional.empty());
  }
}
