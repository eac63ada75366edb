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

/** Compares the batches of a log with their checksums, its indexes and its leader epochs. */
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

  /** As {@code PartitionLog.verify}. */
  public long verify(long fromOffset, int mostBytes) throws CorruptLogException {
    try {
      return compare(fromOffset, mostBytes);
    } catch (CorruptLogException e) {
      lifecycle.foundCorrupt(e);
      throw e;
    }
  }

  /**
   * How far a walk through a segment came.
   *
   * @param next the offset behind the last good batch
   * @param at the position behind that batch
   * @param problem with the next batch, or null
   * @param lastBad the last unreadable offset; the segment's last one if that is lower
   */
  private record Walked(long next, int at, @Nullable String problem, long lastBad) {
    Walked(long next, int at, @Nullable String problem) {
      this(next, at, problem, Long.MAX_VALUE);
    }
  }

  private long compare(long fromOffset, int mostBytes) throws CorruptLogException {
    // Against truncation and removal of segments. Appends go on behind the batches that are read.
    log.maintenance.lock();
    try {
      LogState now = segments.state();
      long from = Math.max(fromOffset, now.startOffset());
      return lifecycle.isUsable() && from < now.endOffset() ? verify(now, from, mostBytes) : from;
    } finally {
      log.maintenance.unlock();
    }
  }

  private long verify(LogState now, long from, int mostBytes) throws CorruptLogException {
    int index = now.indexOf(from);
    Segment segment = now.segments().get(index);
    int end = now.bytesOf(index);
    long segmentEnd = now.endOffsetOf(index);
    if (!hold(segment, segmentEnd)) {
      return from;
    }
    try {
      return verify(segment, segmentEnd, end, from, mostBytes);
    } finally {
      segment.release();
    }
  }

  private long verify(Segment segment, long segmentEnd, int end, long from, int mostBytes)
      throws CorruptLogException {
    int start = segment.positionAtOrBefore(from);
    Walked walked = walk(segment, start, end, from, mostBytes);
    if (walked.problem == null && walked.next > segmentEnd) {
      walked = new Walked(segment.baseOffset, walked.at, "has offsets of the next segment");
    }
    if (walked.problem != null) {
      long lastBad = Math.min(walked.lastBad, segmentEnd - 1);
      throw new CorruptLogException(
          segment.path(".log"), walked.at, walked.next, lastBad, walked.problem);
    }
    return walked.at == end ? segmentEnd : walked.next;
  }

  /**
   * Whether the segment's file can be opened. Too many open files, for example, are not corruption.
   */
  private static boolean hold(Segment segment, long segmentEnd) throws CorruptLogException {
    try {
      return segment.hold();
    } catch (NoSuchFileException | MalformedFileException e) {
      throw new CorruptLogException(
          segment.path(".log"), 0, segment.baseOffset, segmentEnd - 1, "is gone or was replaced");
    } catch (IOException e) {
      LOG.warn("{} cannot be opened to be checked: {}", segment.path(".log"), e.getMessage());
      return false;
    }
  }

  /**
   * Compares batches from before the node's start with their checksums, before a reader gets them
   * for the first time. Takes no lock unless one is bad.
   *
   * @param fromOffset the offset that the reader asked for
   * @param stop the position up to which the reader has searched or gets batches
   * @param end the position behind the segment's last batch
   * @throws CorruptLogException if the log is corrupt
   */
  void beforeReading(Segment segment, long fromOffset, int stop, int end)
      throws CorruptLogException {
    if (segment.unverified.isEmpty()) {
      return;
    }
    int start = segment.positionAtOrBefore(fromOffset);
    if (segment.unverified.isIn(start, stop)
        && walk(segment, start, end, segment.baseOffset, stop - start).problem != null) {
      // Finds nothing if the segment was truncated or removed meanwhile. The reader notices that.
      var _ = verify(segment.baseOffset, Integer.MAX_VALUE);
    }
  }

  private Walked walk(Segment segment, int start, int end, long from, int mostBytes) {
    NavigableMap<Long, Integer> noted = epochs.byStart();
    BatchCursor cursor =
        new BatchCursor(segment.file, start, end, Math.min(READ_BYTES, Math.max(1, end - start)));
    long next = segment.baseOffset;
    int at = start;
    int checkedFrom = -1;
    try {
      while (at < end) {
        if (!cursor.advance() || !cursor.isPlausible(next) || !isIndexed(segment, cursor)) {
          return new Walked(next, at, "has no batch");
        }
        if (checkedFrom >= 0 && at - checkedFrom >= mostBytes) {
          // The next batch has shown that the last one ends before it.
          break;
        }
        long last = cursor.lastOffset();
        if (last >= from) {
          if (!cursor.crcHolds()) {
            return new Walked(next, at, "does not match its checksum", last);
          }
          if (!EpochCache.isNoted(noted, cursor)) {
            return new Walked(
                next, at, "has a leader epoch that differs from the checkpoint", last);
          }
          checkedFrom = checkedFrom < 0 ? at : checkedFrom;
        }
        at += cursor.size();
        next = last + 1;
      }
    } catch (IOException e) {
      return new Walked(next, at, "cannot be read (%s)".formatted(e.getMessage()));
    }
    if (checkedFrom >= 0) {
      segment.unverified.compared(checkedFrom, at);
    }
    return new Walked(next, at, null);
  }

  /** Whether a batch has the last offset that the index has for its position, if any. */
  private static boolean isIndexed(Segment segment, BatchCursor batch) {
    int indexed = segment.offsetIndex().offsetAt(batch.position());
    return indexed < 0 || segment.baseOffset + indexed == batch.lastOffset();
  }
}
