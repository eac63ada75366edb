package io.barnabas.log.partition;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Finds records by their timestamps. */
public final class TimeSearch {
  private final LogReads reads;
  private final LogVerification verification;

  TimeSearch(LogReads reads, LogVerification verification) {
    this.reads = reads;
    this.verification = verification;
  }

  /**
   * Returns the log's first record whose timestamp is at least the given one, or empty if there is
   * none.
   */
  public Optional<OffsetAndTimestamp> first(long timestampMs) throws IOException {
    return reads.inOneState(
        now -> first(now.segments(), now.startOffset(), timestampMs), found -> {});
  }

  /**
   * Returns the first record with the greatest timestamp below an offset. The result's offset and
   * timestamp are -1 if there is none.
   */
  public OffsetAndTimestamp greatest(long belowOffset) throws IOException {
    return reads.inOneState(
        now -> {
          long below = Math.min(belowOffset, now.endOffset());
          return greatest(now.segments(), now.startOffset(), below);
        },
        found -> {});
  }

  /**
   * Returns the first record at or above the offset {@code from} whose timestamp is at least the
   * given one.
   */
  private Optional<OffsetAndTimestamp> first(List<Segment> segments, long from, long timestampMs)
      throws IOException {
    for (Segment segment : segments) {
      if (segment.maxTimestamp() < timestampMs || !segment.hold()) {
        continue;
      }
      try {
        Optional<OffsetAndTimestamp> found = inSegment(segment, from, timestampMs);
        if (found.isPresent()) {
          return found;
        }
      } finally {
        segment.release();
      }
    }
    return Optional.empty();
  }

  /** Returns the first record with the greatest timestamp in an offset range. */
  private OffsetAndTimestamp greatest(List<Segment> segments, long from, long below)
      throws IOException {
    OffsetAndTimestamp found = new OffsetAndTimestamp(-1, -1, Optional.empty());
    for (Segment segment : segments) {
      if (segment.maxTimestamp() > found.timestampMs() && segment.hold()) {
        try {
          found = greatestIn(segment, from, below, found);
        } finally {
          segment.release();
        }
      }
    }
    return found;
  }

  private OffsetAndTimestamp greatestIn(
      Segment segment, long from, long below, OffsetAndTimestamp before) throws IOException {
    long max = segment.maxTimestamp();
    Optional<OffsetAndTimestamp> likely = inSegment(segment, from, max);
    if (likely.isPresent() && likely.get().offset() < below) {
      return likely.get();
    }
    // The record with the segment's greatest timestamp is outside the range, so the batches must be
    // scanned.
    OffsetAndTimestamp found = before;
    BatchCursor cursor = segment.find(Math.max(segment.baseOffset, from), segment.size());
    boolean more = cursor != null;
    while (more && cursor != null && cursor.baseOffset() < below) {
      if (cursor.maxTimestamp() > found.timestampMs()) {
        for (RecordBatch batch : batches(segment, cursor)) {
          for (Record record : batch) {
            if (record.timestamp() > found.timestampMs()
                && record.offset() >= from
                && record.offset() < below) {
              found = new OffsetAndTimestamp(record.offset(), record.timestamp(), epoch(batch));
            }
          }
        }
      }
      more = cursor.advance();
    }
    return found;
  }

  private Iterable<? extends RecordBatch> batches(Segment segment, BatchCursor cursor)
      throws IOException {
    checkUpTo(segment, cursor.baseOffset(), cursor);
    ByteBuffer whole = cursor.whole();
    return whole == null
        ? List.of()
        : MemoryRecords.readableRecords(whole.slice(cursor.at(), cursor.size())).batches();
  }

  /**
   * Verifies the checksums of the batches from an offset up to the cursor's batch, unless they are
   * already verified.
   */
  private void checkUpTo(Segment segment, long fromOffset, BatchCursor cursor)
      throws CorruptLogException {
    int stop = cursor.position() + cursor.size();
    verification.beforeReading(segment, fromOffset, stop, segment.size());
  }

  private Optional<OffsetAndTimestamp> inSegment(Segment segment, long from, long timestampMs)
      throws IOException {
    long notBefore = segment.baseOffset + segment.timeIndex().offsetBefore(timestampMs);
    long start = Math.max(notBefore, from);
    BatchCursor cursor = segment.find(start, segment.size());
    boolean more = cursor != null;
    while (more && cursor != null) {
      if (cursor.maxTimestamp() >= timestampMs) {
        for (RecordBatch batch : batches(segment, cursor)) {
          for (Record record : batch) {
            if (record.timestamp() >= timestampMs && record.offset() >= from) {
              checkUpTo(segment, start, cursor);
              return Optional.of(
                  new OffsetAndTimestamp(record.offset(), record.timestamp(), epoch(batch)));
            }
          }
        }
      }
      more = cursor.advance();
    }
    verification.beforeReading(segment, start, segment.size(), segment.size());
    return Optional.empty();
  }

  private static Optional<Integer> epoch(RecordBatch batch) {
    int epoch = batch.partitionLeaderEpoch();
    return epoch < 0 ? Optional.empty() : Optional.of(epoch);
  }
}
