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

/** Extends {@link ReplicaReads} below the local start of a tiered partition. Thread-safe. */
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

  /** As {@link Replica#read}. */
  ReplicaRead read(Role role, FetchSpec spec) throws IOException {
    try {
      if (spec.fetchOffset() >= log.view().logStartOffset()) {
        return readFromLocalStart(role, spec);
      }
    } catch (OffsetOutOfRangeException e) {
      // Local retention may have passed the offset just now.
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
      // Local retention has removed epochs meanwhile, so the comparison may have missed them.
      read.close();
      return read(role, spec);
    }
    if (mayBeForgotten
        && role instanceof Role.Leader
        && read.divergingEpoch().filter(end -> end.endOffset() <= localStart).isPresent()) {
      return divergedBelow(role, spec, localStart);
    }
    return read.withStart(tiering.startOffset(read.logStartOffset()));
  }

  private ReplicaRead readTiered(Role role, FetchSpec spec) throws IOException {
    if (!(role instanceof Role.Leader)) {
      throw ReplicaErrors.notLeader(log.id());
    }
    ReplicaRead bounds = local.nothing(spec, replication.highWatermark());
    long offset = spec.fetchOffset();
    if (offset < bounds.logStartOffset()) {
      local.checkStill(role);
      throw local.belowStart(offset, bounds.logStartOffset());
    }
    if (spec.lastFetchedEpoch().isPresent()
        && offset > bounds.logStartOffset()
        && (spec.maxBytes() > 0 || spec.atLeastOneBatch())) {
      Optional<ReplicaRead> instead = compareWithTiered(role, spec);
      if (instead.isPresent()) {
        return instead.get();
      }
    }
    return bounds.with(
        tiering.read(offset, spec.maxBytes(), spec.atLeastOneBatch()), Optional.empty());
  }

  /**
   * The log has forgotten the epochs below the local start, so the reader's last batch is compared
   * with the tiered one. Empty if they agree; otherwise the response.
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
        return Optional.of(pending(spec));
      } else if (!TieredReplica.hasOtherEpoch(batch, last, epoch)) {
        return Optional.empty();
      }
    }
    return Optional.of(divergedBelow(role, spec, last));
  }

  /** For a reader that has at most the records below an offset in common with this log. */
  private ReplicaRead divergedBelow(Role role, FetchSpec spec, long offset) throws IOException {
    ReplicaRead bounds = local.nothing(spec, replication.highWatermark());
    Optional<EpochEnd> end =
        tieredEpochs.endOf(spec.lastFetchedEpoch().orElseThrow(), bounds.logStartOffset(), offset);
    local.checkStill(role);
    return end.isPresent() ? bounds.with(LogSlice.EMPTY, end) : pending(spec);
  }

  /** At the end of the log, an empty response would tell the reader that it has caught up. */
  private ReplicaRead pending(FetchSpec spec) {
    long highWatermark = replication.highWatermark();
    if (spec.fetchOffset() >= highWatermark) {
      throw new OffsetNotAvailableException(
          "The leader of %s is reading the reader's last epoch from tiered storage"
              .formatted(log.id().topicPartition()));
    }
    return local.nothing(spec, highWatermark).with(LogSlice.PENDING, Optional.empty());
  }
}
