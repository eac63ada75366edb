package io.barnabas.log.partition;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.Segment;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Verifies a log's batches against their checksums, the offset indexes and the leader epochs. */
public final class LogVerification {
  private static final Logger LOG = LoggerFactory.getLogger(LogVerification.class);

  private static final int READ_BYTES = 256 * 1024;

  private final LogContext log;
  private final LogSegments segments;
  private final LogLifecycle lifecycle;
  private final LogEpochs epochs;

  LogVerification(LogContext log, LogSegments segments, LogLifecycle lifecycle, LogEpochs epochs) {
    this.log = log;
    this.segments = segments;
    this.lifecycle = lifecycle;
    this.epochs = epochs;
  }

  /**
   * Verifies about {@code maxBytes} of batches from an offset on, and returns the offset at which
   * to continue. A mismatch marks the log as corrupt.
   */
  public long verify(long fromOffset, int maxBytes) throws CorruptLogException {
    try {
      return verifyUnderLock(fromOffset, maxBytes);
    } catch (CorruptLogException e) {
      lifecycle.markCorruptAndReleaseWaiters(e);
      throw e;
    }
  }

  /**
   * The result of verifying a range of a segment.
   *
   * @param next the offset after the last valid batch
   * @param at the file position after that batch
   * @param problem what is wrong with the following batch, or null
   * @param lastBad the last unreadable offset, which the caller limits to the segment's last offset
   */
  private record RangeResult(long next, int at, @Nullable String problem, long lastBad) {
    RangeResult(long next, int at, @Nullable String problem) {
      this(next, at, problem, Long.MAX_VALUE);
    }
  }

  private long verifyUnderLock(long fromOffset, int maxBytes) throws CorruptLogException {
    // The lock prevents truncation and the removal of segments. Appends continue after the batches
    // that are read.
    log.maintenance.lock();
    try {
      LogState now = segments.state();
      long from = Math.max(fromOffset, now.startOffset());
      return lifecycle.isUsable() && from < now.endOffset() ? verify(now, from, maxBytes) : from;
    } finally {
      log.maintenance.unlock();
    }
  }

  private long verify(LogState now, long from, int maxBytes) throws CorruptLogException {
    int index = now.indexOf(from);
    Segment segment = now.segments().get(index);
    int end = now.bytesOf(index);
    long segmentEnd = now.endOffsetOf(index);
    if (!retainSegment(segment, segmentEnd)) {
      return from;
    }
    try {
      return verify(segment, segmentEnd, end, from, maxBytes);
    } finally {
      segment.release();
    }
  }

  private long verify(Segment segment, long segmentEnd, int end, long from, int maxBytes)
      throws CorruptLogException {
    int start = segment.positionAtOrBefore(from);
    RangeResult walked = verifyRange(segment, start, end, from, maxBytes);
    if (walked.problem == null && walked.next > segmentEnd) {
      walked = new RangeResult(segment.baseOffset, walked.at, "has offsets of the next segment");
    }
    if (walked.problem != null) {
      long lastBad = Math.min(walked.lastBad, segmentEnd - 1);
      throw new CorruptLogException(
          segment.path(".log"), walked.at, walked.next, lastBad, walked.problem);
    }
    return walked.at == end ? segmentEnd : walked.next;
  }

  /**
   * Keeps a segment's file open for verification, and returns false if it cannot be opened now. A
   * missing or replaced file is corruption, but too many open files are not.
   */
  private static boolean retainSegment(Segment segment, long segmentEnd)
      throws CorruptLogException {
    try {
      return segment.retain();
    } catch (NoSuchFileException | MalformedFileException e) {
      throw new CorruptLogException(
          segment.path(".log"), 0, segment.baseOffset, segmentEnd - 1, "is gone or was replaced");
    } catch (IOException e) {
      LOG.warn("{} cannot be opened to be checked: {}", segment.path(".log"), e.getMessage());
      return false;
    }
  }

  /**
   * Verifies the checksums of batches that were written before the node started, before a reader
   * gets them for the first time. It takes the maintenance lock only if a batch is bad.
   *
   * @param fromOffset the offset that the reader requested
   * @param stop the position up to which the reader has searched or will get batches
   * @param end the position after the segment's last batch
   * @throws CorruptLogException if the log is corrupt
   */
  void verifyBeforeFirstRead(Segment segment, long fromOffset, int stop, int end)
      throws CorruptLogException {
    if (!segment.unverified.isEmpty()
        && segment.unverified.hasUnverifiedIn(segment.positionAtOrBefore(fromOffset), stop)) {
      verifyForReader(segment, fromOffset, stop, end);
    }
  }

  /**
   * Verifies the batches that a reader has searched, even if they were verified before. A reader
   * calls this before it skips offsets, because a corrupt header looks like a gap that compaction
   * has left. The parameters are those of {@link #verifyBeforeFirstRead}.
   */
  void verifyForReader(Segment segment, long fromOffset, int stop, int end)
      throws CorruptLogException {
    int start = segment.positionAtOrBefore(fromOffset);
    if (verifyRange(segment, start, end, segment.baseOffset, stop - start).problem != null) {
      // This finds nothing if the segment was truncated or removed meanwhile, which the reader then
      // notices itself.
      var _ = verify(segment.baseOffset, Integer.MAX_VALUE);
      // It also finds nothing if another reader has just marked the log as corrupt.
      lifecycle.checkNotCorrupt();
    }
  }

  private RangeResult verifyRange(Segment segment, int start, int end, long from, int maxBytes) {
    NavigableMap<Long, Integer> noted = epochs.epochsByStartOffset();
    BatchCursor cursor =
        new BatchCursor(segment.file, start, end, Math.min(READ_BYTES, Math.max(1, end - start)));
    long next = segment.baseOffset;
    int at = start;
    int checkedFrom = -1;
    try {
      while (at < end) {
        if (!cursor.advance()
            || !cursor.isHeaderPlausible(next)
            || !agreesWithOffsetIndex(segment, cursor)) {
          return new RangeResult(next, at, "has no batch");
        }
        if (checkedFrom >= 0 && at - checkedFrom >= maxBytes) {
          // The header of the next batch has confirmed the offsets of the last verified batch.
          break;
        }
        long last = cursor.lastOffset();
        if (last >= from) {
          if (!cursor.isChecksumValid()) {
            return new RangeResult(next, at, "does not match its checksum", last);
          }
          if (!EpochCache.matchesRecordedEpoch(noted, cursor)) {
            return new RangeResult(
                next, at, "has a leader epoch that differs from the checkpoint", last);
          }
          checkedFrom = checkedFrom < 0 ? at : checkedFrom;
        }
        at += cursor.size();
        next = last + 1;
      }
    } catch (IOException e) {
      return new RangeResult(next, at, "cannot be read (%s)".formatted(e.getMessage()));
    }
    if (checkedFrom >= 0) {
      segment.unverified.compared(checkedFrom, at);
    }
    return new RangeResult(next, at, null);
  }

  /**
   * Returns whether a batch's last offset agrees with the offset index entry for its position. True
   * if there is no such entry.
   */
  private static boolean agreesWithOffsetIndex(Segment segment, BatchCursor batch) {
    int indexed = segment.offsetIndex().offsetAt(batch.position());
    return indexed < 0 || segment.baseOffset + indexed == batch.lastOffset();
  }
}
