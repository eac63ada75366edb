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
import org.jspecify.annotations.Nullable;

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
  public Optional<OffsetAndTimestamp> findFirstAtOrAfter(long timestampMs) throws IOException {
    return reads.searchConsistently(
        now -> findFirstAtOrAfter(now.segments(), now.startOffset(), timestampMs), found -> {});
  }

  /**
   * Returns the first record with the greatest timestamp below an offset. The result's offset and
   * timestamp are -1 if there is none.
   */
  public OffsetAndTimestamp findMaxTimestamp(long belowOffset) throws IOException {
    return reads.searchConsistently(
        now -> {
          long below = Math.min(belowOffset, now.endOffset());
          return findMaxTimestamp(now.segments(), now.startOffset(), below);
        },
        found -> {});
  }

  /**
   * Returns the first record at or above the offset {@code from} whose timestamp is at least the
   * given one.
   */
  private Optional<OffsetAndTimestamp> findFirstAtOrAfter(
      List<Segment> segments, long from, long timestampMs) throws IOException {
    for (Segment segment : segments) {
      if (segment.maxTimestamp() < timestampMs || !segment.retain()) {
        continue;
      }
      try {
        Optional<OffsetAndTimestamp> found = findInSegment(segment, from, timestampMs);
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
  private OffsetAndTimestamp findMaxTimestamp(List<Segment> segments, long from, long below)
      throws IOException {
    OffsetAndTimestamp found = new OffsetAndTimestamp(-1, -1, Optional.empty());
    for (Segment segment : segments) {
      if (segment.maxTimestamp() > found.timestampMs() && segment.retain()) {
        try {
          found = findMaxTimestampIn(segment, from, below, found);
        } finally {
          segment.release();
        }
      }
    }
    return found;
  }

  private OffsetAndTimestamp findMaxTimestampIn(
      Segment segment, long from, long below, OffsetAndTimestamp before) throws IOException {
    long max = segment.maxTimestamp();
    Optional<OffsetAndTimestamp> likely = findInSegment(segment, from, max);
    if (likely.isPresent() && likely.get().offset() < below) {
      return likely.get();
    }
    // The record with the segment's greatest timestamp is outside the range, so the batches must be
    // scanned.
    OffsetAndTimestamp found = before;
    BatchCursor cursor = segment.findBatch(Math.max(segment.baseOffset, from), segment.size());
    boolean more = cursor != null;
    while (more && cursor != null && cursor.baseOffset() < below) {
      if (cursor.maxTimestamp() > found.timestampMs()) {
        for (RecordBatch batch : readVerifiedBatch(segment, cursor)) {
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
    if (!more) {
      verifyUnlessAtEnd(segment, from, cursor);
    }
    return found;
  }

  private Iterable<? extends RecordBatch> readVerifiedBatch(Segment segment, BatchCursor cursor)
      throws IOException {
    verifyUpTo(segment, cursor.baseOffset(), cursor);
    ByteBuffer whole = cursor.readWholeBatch();
    return whole == null
        ? List.of()
        : MemoryRecords.readableRecords(whole.slice(cursor.bufferIndex(), cursor.size())).batches();
  }

  /**
   * Verifies the checksums of the batches from an offset up to the cursor's batch, unless they are
   * already verified.
   */
  private void verifyUpTo(Segment segment, long fromOffset, BatchCursor cursor)
      throws CorruptLogException {
    int stop = cursor.position() + cursor.size();
    verification.verifyBeforeFirstRead(segment, fromOffset, stop, segment.size());
  }

  private Optional<OffsetAndTimestamp> findInSegment(Segment segment, long from, long timestampMs)
      throws IOException {
    long notBefore = segment.baseOffset + segment.timeIndex().offsetBefore(timestampMs);
    long start = Math.max(notBefore, from);
    BatchCursor cursor = segment.findBatch(start, segment.size());
    boolean more = cursor != null;
    while (more && cursor != null) {
      if (cursor.maxTimestamp() >= timestampMs) {
        for (RecordBatch batch : readVerifiedBatch(segment, cursor)) {
          for (Record record : batch) {
            if (record.timestamp() >= timestampMs && record.offset() >= from) {
              verifyUpTo(segment, start, cursor);
              return Optional.of(
                  new OffsetAndTimestamp(record.offset(), record.timestamp(), epoch(batch)));
            }
          }
        }
      }
      more = cursor.advance();
    }
    verification.verifyBeforeFirstRead(segment, start, segment.size(), segment.size());
    verifyUnlessAtEnd(segment, start, cursor);
    return Optional.empty();
  }

  /** Verifies a segment from an offset on if a corrupt length may have ended its search early. */
  private void verifyUnlessAtEnd(Segment segment, long fromOffset, @Nullable BatchCursor cursor)
      throws CorruptLogException {
    if (cursor == null || !cursor.isAtEnd()) {
      verification.verifyForReader(segment, fromOffset, segment.size(), segment.size());
    }
  }

  private static Optional<Integer> epoch(RecordBatch batch) {
    int epoch = batch.partitionLeaderEpoch();
    return epoch < 0 ? Optional.empty() : Optional.of(epoch);
  }
}
