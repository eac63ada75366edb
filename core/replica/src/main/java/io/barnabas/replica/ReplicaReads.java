package io.barnabas.replica;

import io.barnabas.log.LogView;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.partition.OffsetAndTimestamp;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LogSlice;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Reads from a replica's log. The callers check that the replica may be read. */
final class ReplicaReads {
  private ReplicaReads() {}

  /** As {@link Replica#read}. */
  static ReplicaRead read(PartitionLog log, FetchSpec spec, long highWatermark) throws IOException {
    LogView view = log.view();
    Optional<EpochEnd> diverging = divergence(log, view, spec);
    long stable = log.lastStableOffset(highWatermark);
    long upTo = end(view, spec, highWatermark, stable);
    LogSlice slice = diverging.isPresent() ? LogSlice.EMPTY : slice(log, spec, upTo);
    return new ReplicaRead(slice, highWatermark, stable, view.logStartOffset(), upTo, diverging);
  }

  /** As {@link Replica#readNothing}. */
  static ReplicaRead nothing(PartitionLog log, FetchSpec spec, long highWatermark) {
    LogView view = log.view();
    long stable = log.lastStableOffset(highWatermark);
    return new ReplicaRead(
        LogSlice.EMPTY,
        highWatermark,
        stable,
        view.logStartOffset(),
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

  /** Reads records. If the read fails or finds nothing, checks the log for damage. */
  private static LogSlice slice(PartitionLog log, FetchSpec spec, long upTo) throws IOException {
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

  /** Checks the records for damage, and closes the read if they are damaged. */
  static void verify(PartitionLog log, FetchSpec spec, ReplicaRead read) throws IOException {
    try {
      log.verify(spec.fetchOffset(), read.records().sizeBytes());
    } catch (IOException e) {
      read.close();
      throw e;
    }
  }

  private static Optional<EpochEnd> divergence(PartitionLog log, LogView view, FetchSpec spec) {
    if (spec.lastFetchedEpoch().isEmpty()) {
      return Optional.empty();
    }
    int epoch = spec.lastFetchedEpoch().getAsInt();
    EpochEnd end = log.endOffsetForEpoch(epoch);
    if (end.epoch() < 0 || end.endOffset() < 0) {
      throw new OffsetOutOfRangeException(
          "%s knows no end of the epoch %s".formatted(log.id().topicPartition(), epoch));
    }
    if (spec.fetchOffset() < view.logStartOffset()) {
      throw new OffsetOutOfRangeException(
          "Offset %s is below the start %s of %s"
              .formatted(spec.fetchOffset(), view.logStartOffset(), log.id().topicPartition()));
    }
    return end.epoch() < epoch || end.endOffset() < spec.fetchOffset()
        ? Optional.of(end)
        : Optional.empty();
  }

  /** As {@link Replica#listOffset}, below an offset. */
  static OffsetAndTimestamp listOffset(
      PartitionLog log, long timestampMs, long upTo, int leaderEpoch) throws IOException {
    OffsetAndTimestamp none = new OffsetAndTimestamp(-1, -1, Optional.empty());
    if (timestampMs == ListOffsetsRequest.LATEST_TIMESTAMP) {
      return at(upTo, leaderEpoch);
    } else if (timestampMs == ListOffsetsRequest.EARLIEST_TIMESTAMP
        || timestampMs == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) {
      long start = log.view().logStartOffset();
      return at(start, log.epochOf(start).value());
    } else if (timestampMs == ListOffsetsRequest.MAX_TIMESTAMP) {
      return log.maxTimestamp(upTo);
    } else if (timestampMs < 0) {
      return none;
    }
    return log.offsetForTimestamp(timestampMs).filter(f -> f.offset() < upTo).orElse(none);
  }

  private static OffsetAndTimestamp at(long offset, int epoch) {
    return new OffsetAndTimestamp(offset, -1, epoch < 0 ? Optional.empty() : Optional.of(epoch));
  }
}
