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
 * Reads for a request that has found the replica in a role that may be read. A change of the role
 * may truncate the log and its epochs at any time. So a response that moves a reader to another
 * offset is given only if the role is still the same afterwards. Thread-safe.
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

  /** Reads as if the partition began at the local start. */
  ReplicaRead readLocal(Role role, FetchSpec spec) throws IOException {
    if (role instanceof Role.Follower) {
      replication.noteReadAsFollower();
    }
    try {
      ReplicaRead read = readLog(spec, replication.highWatermark());
      if (read.divergingEpoch().isPresent()) {
        checkStill(role);
      }
      return read;
    } catch (OffsetOutOfRangeException e) {
      checkStill(role);
      throw e;
    }
  }

  /** As {@link Replica#listOffset}, for the limits that only a leader knows. */
  OffsetAndTimestamp listOffset(Role.Leader role, long timestampMs, ReadLimit limit)
      throws IOException {
    // Asked first, because the high watermark may settle after it was read.
    boolean mayLag = !replication.isSettled();
    long watermark = replication.highWatermark();
    long upTo = limit == ReadLimit.LAST_STABLE_OFFSET ? log.lastStableOffset(watermark) : watermark;
    if (mayLag && mayHaveBeenServed(timestampMs, upTo, role)) {
      throw ReplicaErrors.unsettled(log.id());
    }
    OffsetAndTimestamp found = offsetBelow(timestampMs, upTo, role.leaderEpoch());
    checkStill(role);
    return found;
  }

  /** Whether the previous leader may have given a response at or above this offset. */
  private boolean mayHaveBeenServed(long timestampMs, long upTo, Role role) throws IOException {
    if (timestampMs < 0 && timestampMs != ListOffsetsRequest.MAX_TIMESTAMP) {
      return timestampMs == ListOffsetsRequest.LATEST_TIMESTAMP;
    }
    long end = log.view().logEndOffset();
    return offsetBelow(timestampMs, end, role.leaderEpoch()).offset() >= upTo;
  }

  /** As {@link Replica#endOffsetForEpoch}. */
  EpochEnd endOffsetForEpoch(Role.Leader role, int epoch) {
    EpochEnd end = endOf(epoch);
    checkStill(role);
    return end;
  }

  /** A mirror's log has no epoch of its leader, so a reader may know a later one than the log. */
  private EpochEnd endOf(int epoch) {
    if (!replication.mode().isMirrored() || epoch < 0) {
      return log.endOffsetForEpoch(epoch);
    }
    long logEnd = log.view().logEndOffset();
    int latest = log.latestEpoch().value();
    return latest < 0
        ? new EpochEnd(epoch, logEnd)
        : log.endOffsetForEpoch(Math.min(epoch, latest));
  }

  void checkStill(Role before) {
    Role now = replication.roleAfterChange();
    if (now.leaderEpoch() != before.leaderEpoch()
        || now instanceof Role.Leader != before instanceof Role.Leader) {
      throw ReplicaErrors.notLeader(log.id());
    }
  }

  private ReplicaRead readLog(FetchSpec spec, long highWatermark) throws IOException {
    LogView view = log.view();
    Optional<EpochEnd> diverging = divergence(view, spec);
    long stable = log.lastStableOffset(highWatermark);
    long upTo = end(view, spec, highWatermark, stable);
    LogSlice slice =
        diverging.isPresent() ? LogSlice.EMPTY : slice(spec, beforeUnreadable(spec, upTo));
    return new ReplicaRead(slice, highWatermark, stable, view.logStartOffset(), upTo, diverging);
  }

  /** Ends a read where unreadable offsets begin, so that a consumer's next fetch meets them. */
  private long beforeUnreadable(FetchSpec spec, long upTo) {
    Optional<OffsetRange> next = log.directory().unreadableFrom(log.id(), spec.fetchOffset());
    return next.isPresent() && next.get().fromOffset() > spec.fetchOffset()
        ? Math.min(upTo, next.get().fromOffset())
        : upTo;
  }

  /** As {@link Replica#readForConsumer}. */
  void checkNotLost(long offset) {
    Optional<OffsetRange> next = log.directory().unreadableFrom(log.id(), offset);
    if (next.isPresent()
        && next.get().fromOffset() <= offset
        && offset >= log.view().logStartOffset()) {
      throw new CorruptRecordException(
          "The offsets %s of %s are corrupt. Seek past them, or run 'barnabas cluster accept-loss'"
              .formatted(next.get(), log.id().topicPartition()));
    }
  }

  /** As {@link Replica#readNothing}. */
  ReplicaRead nothing(FetchSpec spec, long highWatermark) {
    LogView view = log.view();
    long stable = log.lastStableOffset(highWatermark);
    return new ReplicaRead(
        LogSlice.EMPTY,
        highWatermark,
        stable,
        prefix.startOffset(view.logStartOffset()),
        end(view, spec, highWatermark, stable),
        Optional.empty());
  }

  private static long end(LogView view, FetchSpec spec, long highWatermark, long stable) {
    return switch (spec.upTo()) {
      case LOG_END -> view.logEndOffset();
      case HIGH_WATERMARK -> highWatermark;
      case LAST_STABLE_OFFSET -> stable;
    };
  }

  /** Reads records. If the read fails or finds nothing, checks the log for corruption. */
  private LogSlice slice(FetchSpec spec, long upTo) throws IOException {
    LogSlice slice;
    try {
      slice =
          spec.upTo() == ReadLimit.LAST_STABLE_OFFSET
              ? log.readCommitted(spec.fetchOffset(), upTo, spec.maxBytes(), spec.atLeastOneBatch())
              : log.read(spec.fetchOffset(), upTo, spec.maxBytes(), spec.atLeastOneBatch());
    } catch (IOException e) {
      log.verify(spec.fetchOffset(), 1);
      throw e;
    }
    if (slice.regions().isEmpty() && !slice.isCut() && spec.fetchOffset() < upTo) {
      log.verify(spec.fetchOffset(), 1);
    }
    return slice;
  }

  /** Checks the records for corruption, and closes the read if they are corrupt. */
  void verify(FetchSpec spec, ReplicaRead read) throws IOException {
    try {
      log.verify(spec.fetchOffset(), read.records().sizeBytes());
    } catch (IOException e) {
      read.close();
      throw e;
    }
  }

  private Optional<EpochEnd> divergence(LogView view, FetchSpec spec) {
    if (spec.lastFetchedEpoch().isEmpty()) {
      return Optional.empty();
    }
    int epoch = spec.lastFetchedEpoch().getAsInt();
    EpochEnd end = endOf(epoch);
    if (end.epoch() < 0 || end.endOffset() < 0) {
      throw new OffsetOutOfRangeException(
          "%s has no end offset for leader epoch %s".formatted(log.id().topicPartition(), epoch));
    }
    if (spec.fetchOffset() < view.logStartOffset()) {
      throw belowStart(spec.fetchOffset(), view.logStartOffset());
    }
    return end.epoch() < epoch || end.endOffset() < spec.fetchOffset()
        ? Optional.of(end)
        : Optional.empty();
  }

  OffsetOutOfRangeException belowStart(long offset, long start) {
    return new OffsetOutOfRangeException(
        "Offset %s is below the log start offset %s of %s"
            .formatted(offset, start, log.id().topicPartition()));
  }

  /** As {@link Replica#listOffset}, below an offset. */
  OffsetAndTimestamp offsetBelow(long timestampMs, long upTo, int leaderEpoch) throws IOException {
    OffsetAndTimestamp none = new OffsetAndTimestamp(-1, -1, Optional.empty());
    if (timestampMs == ListOffsetsRequest.LATEST_TIMESTAMP) {
      return at(upTo, leaderEpoch);
    } else if (timestampMs == ListOffsetsRequest.EARLIEST_TIMESTAMP
        || timestampMs == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) {
      long local = log.view().logStartOffset();
      long start =
          timestampMs == ListOffsetsRequest.EARLIEST_TIMESTAMP ? prefix.startOffset(local) : local;
      return at(start, log.epochOf(start).value());
    } else if (timestampMs == ListOffsetsRequest.MAX_TIMESTAMP) {
      return log.maxTimestamp(upTo);
    } else if (timestampMs < 0) {
      return prefix.boundary(timestampMs).orElse(none);
    }
    return log.offsetForTimestamp(timestampMs).filter(f -> f.offset() < upTo).orElse(none);
  }

  static OffsetAndTimestamp at(long offset, int epoch) {
    return new OffsetAndTimestamp(offset, -1, epoch < 0 ? Optional.empty() : Optional.of(epoch));
  }
}
