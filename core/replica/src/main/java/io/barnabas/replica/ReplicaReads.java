package io.barnabas.replica;

import io.barnabas.log.LogView;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.partition.OffsetAndTimestamp;
import io.barnabas.log.recovery.OffsetRange;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.replica.isr.Role;
import io.barnabas.replica.remote.RemotePrefix;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Reads records and offsets from a replica's local log, after the caller has checked the replica's
 * role. A role change can truncate the log and its leader epochs at any time. So a response that
 * sends the reader to another offset is given only if the role is unchanged after the read.
 * Thread-safe.
 */
final class ReplicaReads {
  private final PartitionLog log;
  private final ReplicationState replication;
  private final RemotePrefix prefix;

  ReplicaReads(PartitionLog log, ReplicationState replication, RemotePrefix prefix) {
    this.log = log;
    this.replication = replication;
    this.prefix = prefix;
  }

  /** Reads from the local log only, as if the partition had no records in tiered storage. */
  ReplicaRead readLocal(Role role, FetchSpec spec) throws IOException {
    if (role instanceof Role.Follower) {
      replication.noteReadAsFollower();
    }
    try {
      ReplicaRead read = readLog(spec, replication.highWatermark());
      if (read.divergingEpoch().isPresent()) {
        checkRoleUnchanged(role);
      }
      return read;
    } catch (OffsetOutOfRangeException e) {
      checkRoleUnchanged(role);
      throw e;
    }
  }

  /**
   * Looks up an offset below the high watermark or the last stable offset, for a consumer's
   * ListOffsets request. A new leader refuses while its response could be lower than one that the
   * previous leader has given.
   */
  OffsetAndTimestamp listOffset(Role.Leader role, long timestampMs, ReadLimit limit)
      throws IOException {
    // This is checked before the high watermark is read, because the high watermark may catch up in
    // between.
    boolean mayLag = !replication.hasHighWatermarkReachedEpochStart();
    long watermark = replication.highWatermark();
    long upTo = limit == ReadLimit.LAST_STABLE_OFFSET ? log.lastStableOffset(watermark) : watermark;
    if (mayLag && mayHaveBeenServed(timestampMs, upTo, role)) {
      throw ReplicaErrors.highWatermarkNotKnownYet(log.id());
    }
    OffsetAndTimestamp found = findOffsetBelow(timestampMs, upTo, role.leaderEpoch());
    checkRoleUnchanged(role);
    return found;
  }

  /**
   * Whether the previous leader may have responded to this lookup with an offset at or above {@code
   * upTo}.
   */
  private boolean mayHaveBeenServed(long timestampMs, long upTo, Role role) throws IOException {
    if (timestampMs < 0 && timestampMs != ListOffsetsRequest.MAX_TIMESTAMP) {
      return timestampMs == ListOffsetsRequest.LATEST_TIMESTAMP;
    }
    long end = log.view().logEndOffset();
    return findOffsetBelow(timestampMs, end, role.leaderEpoch()).offset() >= upTo;
  }

  /**
   * Returns the offset at which a leader epoch ends in this log, and throws if the role has changed
   * meanwhile.
   */
  EpochEnd endOffsetForEpoch(Role.Leader role, int epoch) {
    EpochEnd end = findEpochEnd(epoch);
    checkRoleUnchanged(role);
    return end;
  }

  /**
   * Returns the offset at which a leader epoch ends in this log. A mirror's log contains only the
   * source's epochs, so a reader may ask for a later epoch than the log has; it then gets the end
   * of the log's last epoch.
   */
  private EpochEnd findEpochEnd(int epoch) {
    if (!replication.mode().isMirrored() || epoch < 0) {
      return log.endOffsetForEpoch(epoch);
    }
    long logEnd = log.view().logEndOffset();
    int latest = log.latestEpoch().value();
    return latest < 0
        ? new EpochEnd(epoch, logEnd)
        : log.endOffsetForEpoch(Math.min(epoch, latest));
  }

  void checkRoleUnchanged(Role before) {
    Role now = replication.roleAfterChange();
    if (now.leaderEpoch() != before.leaderEpoch()
        || now instanceof Role.Leader != before instanceof Role.Leader) {
      throw ReplicaErrors.notLeader(log.id());
    }
  }

  private ReplicaRead readLog(FetchSpec spec, long highWatermark) throws IOException {
    LogView view = log.view();
    Optional<EpochEnd> diverging = findDivergingEpoch(view, spec);
    long stable = log.lastStableOffset(highWatermark);
    long upTo = readableEndOffset(view, spec, highWatermark, stable);
    LogSlice slice =
        diverging.isPresent()
            ? LogSlice.EMPTY
            : readBatches(spec, endBeforeLostOffsets(spec, upTo));
    return new ReplicaRead(slice, highWatermark, stable, view.logStartOffset(), upTo, diverging);
  }

  /**
   * Lowers a read's end offset to the start of the next range of lost records, so that a consumer's
   * next fetch begins there and gets an error.
   */
  private long endBeforeLostOffsets(FetchSpec spec, long upTo) throws IOException {
    Optional<OffsetRange> next = log.directory().nextUnacceptedLoss(log.id(), spec.fetchOffset());
    return next.isPresent() && !hasReached(spec.fetchOffset(), next.get())
        ? Math.min(upTo, next.get().fromOffset())
        : upTo;
  }

  /**
   * Throws CORRUPT_MESSAGE if the next record from this offset on is lost, and no operator has
   * accepted the loss.
   */
  void checkNotLost(long offset) throws IOException {
    Optional<OffsetRange> next = log.directory().nextUnacceptedLoss(log.id(), offset);
    if (next.isPresent() && hasReached(offset, next.get())) {
      throw new CorruptRecordException(
          "The offsets %s of %s are corrupt. Seek past them, or run 'barnabas cluster accept-loss'"
              .formatted(next.get(), log.id().topicPartition()));
    }
  }

  /**
   * Whether the local log has no batch between a reader's offset and a loss. A compacted log need
   * not have a batch that ends where the loss begins.
   */
  private boolean hasReached(long offset, OffsetRange loss) throws IOException {
    LogView view = log.view();
    if (offset < view.logStartOffset()) {
      return false;
    } else if (offset >= loss.fromOffset()) {
      return true;
    } else if (loss.fromOffset() > view.logEndOffset()) {
      return false;
    }
    try (LogSlice before = log.read(offset, loss.fromOffset(), 1, /* atLeastOneBatch= */ true)) {
      return before.regions().isEmpty();
    }
  }

  /** Returns a result with the partition's current offsets and no records. */
  ReplicaRead offsetsOnly(FetchSpec spec, long highWatermark) {
    LogView view = log.view();
    long stable = log.lastStableOffset(highWatermark);
    return new ReplicaRead(
        LogSlice.EMPTY,
        highWatermark,
        stable,
        prefix.startOffset(view.logStartOffset()),
        readableEndOffset(view, spec, highWatermark, stable),
        Optional.empty());
  }

  private static long readableEndOffset(
      LogView view, FetchSpec spec, long highWatermark, long stable) {
    return switch (spec.limit()) {
      case LOG_END -> view.logEndOffset();
      case HIGH_WATERMARK -> highWatermark;
      case LAST_STABLE_OFFSET -> stable;
    };
  }

  /**
   * Reads batches from the log. If the read fails, or finds nothing where records should be, it
   * checks the log for corruption.
   */
  private LogSlice readBatches(FetchSpec spec, long upTo) throws IOException {
    LogSlice slice;
    try {
      slice =
          spec.limit() == ReadLimit.LAST_STABLE_OFFSET
              ? log.readCommitted(spec.fetchOffset(), upTo, spec.maxBytes(), spec.atLeastOneBatch())
              : log.read(spec.fetchOffset(), upTo, spec.maxBytes(), spec.atLeastOneBatch());
    } catch (IOException e) {
      log.verifyChecksums(spec.fetchOffset(), 1);
      throw e;
    }
    if (slice.regions().isEmpty() && !slice.isCut() && spec.fetchOffset() < upTo) {
      log.verifyChecksums(spec.fetchOffset(), 1);
    }
    return slice;
  }

  /**
   * Checks the batches of a read for corruption. If they are corrupt, it closes the read and
   * throws.
   */
  void verify(FetchSpec spec, ReplicaRead read) throws IOException {
    try {
      log.verifyChecksums(spec.fetchOffset(), read.records().sizeBytes());
    } catch (IOException e) {
      read.close();
      throw e;
    }
  }

  private Optional<EpochEnd> findDivergingEpoch(LogView view, FetchSpec spec) {
    if (spec.lastFetchedEpoch().isEmpty()) {
      return Optional.empty();
    }
    int epoch = spec.lastFetchedEpoch().getAsInt();
    EpochEnd end = findEpochEnd(epoch);
    if (end.epoch() < 0 || end.endOffset() < 0) {
      throw new OffsetOutOfRangeException(
          "%s has no end offset for leader epoch %s".formatted(log.id().topicPartition(), epoch));
    }
    if (spec.fetchOffset() < view.logStartOffset()) {
      throw belowLogStartError(spec.fetchOffset(), view.logStartOffset());
    }
    return end.epoch() < epoch || end.endOffset() < spec.fetchOffset()
        ? Optional.of(end)
        : Optional.empty();
  }

  OffsetOutOfRangeException belowLogStartError(long offset, long start) {
    return new OffsetOutOfRangeException(
        "Offset %s is below the log start offset %s of %s"
            .formatted(offset, start, log.id().topicPartition()));
  }

  /**
   * Looks up the offset for a timestamp, or for a special value of ListOffsets, among the records
   * below {@code upTo}.
   */
  OffsetAndTimestamp findOffsetBelow(long timestampMs, long upTo, int leaderEpoch)
      throws IOException {
    OffsetAndTimestamp none = new OffsetAndTimestamp(-1, -1, Optional.empty());
    if (timestampMs == ListOffsetsRequest.LATEST_TIMESTAMP) {
      return offsetWithoutTimestamp(upTo, leaderEpoch);
    } else if (timestampMs == ListOffsetsRequest.EARLIEST_TIMESTAMP
        || timestampMs == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) {
      long local = log.view().logStartOffset();
      long start =
          timestampMs == ListOffsetsRequest.EARLIEST_TIMESTAMP ? prefix.startOffset(local) : local;
      return offsetWithoutTimestamp(start, log.epochOf(start).value());
    } else if (timestampMs == ListOffsetsRequest.MAX_TIMESTAMP) {
      return log.maxTimestamp(upTo);
    } else if (timestampMs < 0) {
      return prefix.tieredBoundaryOffset(timestampMs).orElse(none);
    }
    return log.offsetForTimestamp(timestampMs).filter(f -> f.offset() < upTo).orElse(none);
  }

  static OffsetAndTimestamp offsetWithoutTimestamp(long offset, int epoch) {
    return new OffsetAndTimestamp(offset, -1, epoch < 0 ? Optional.empty() : Optional.of(epoch));
  }
}
