package io.barnabas.log.compaction;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.partition.CleaningAbortedException;
import io.barnabas.log.partition.LogParts;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads a log's segments for the cleaner, within its rate limit. It takes no lock: the log checks
 * for truncated or removed segments before it accepts the compaction's result.
 */
final class SegmentReader {

  private final LogParts log;
  private final CleanerThrottle pace;

  SegmentReader(LogParts log, CleanerThrottle pace) {
    this.log = log;
    this.pace = pace;
  }

  /** A callback for each batch of a segment, of which only the header has been read. */
  interface Headers {
    void accept(BatchCursor batch)
        throws IOException, CleaningAbortedException, UncleanableException;
  }

  /** A callback for each complete batch of a segment, whose checksum has been verified. */
  interface Batches {
    /**
     * Processes the next batch of a segment.
     *
     * @param last whether this is the segment's last batch
     * @return whether to continue with the next batch
     */
    boolean accept(ByteBuffer batch, boolean last)
        throws IOException, CleaningAbortedException, UncleanableException;
  }

  private interface Reading {
    boolean step(BatchCursor batch)
        throws IOException, CleaningAbortedException, UncleanableException;
  }

  /** Passes the header of each batch that a segment currently has to a callback. */
  void forEachHeader(Segment segment, Headers headers)
      throws IOException, CleaningAbortedException, UncleanableException {
    int size = segment.size();
    read(
        segment,
        segment.cursor(0, size),
        size,
        batch -> {
          throttle(BatchFormat.HEADER_BYTES);
          headers.accept(batch);
          return true;
        });
  }

  /** Passes each batch of a rolled segment to a callback, after verifying its checksum. */
  void forEachBatch(Segment segment, Batches batches)
      throws IOException, CleaningAbortedException, UncleanableException {
    int size = segment.size();
    read(
        segment,
        segment.scanningCursor(0),
        size,
        batch -> {
          throttle(batch.size());
          ByteBuffer whole = batch.readWholeBatch();
          if (whole == null || !BatchFormat.isChecksumValid(whole, batch.bufferIndex())) {
            throw unreadableBatchException(segment, batch.baseOffset());
          }
          boolean last = batch.position() + batch.size() == size;
          return batches.accept(whole.slice(batch.bufferIndex(), batch.size()), last);
        });
  }

  private void read(Segment segment, BatchCursor cursor, int size, Reading reading)
      throws IOException, CleaningAbortedException, UncleanableException {
    retainSegment(segment);
    try {
      long next = segment.baseOffset;
      int at = 0;
      boolean more = true;
      while (more && at < size) {
        if (!advance(segment, cursor, next) || !cursor.isHeaderPlausible(next)) {
          throw unreadableBatchException(segment, next);
        }
        at += cursor.size();
        next = cursor.lastOffset() + 1;
        more = reading.step(cursor);
      }
    } finally {
      segment.release();
    }
  }

  private static void retainSegment(Segment segment) throws CleaningAbortedException {
    try {
      if (!segment.retain()) {
        throw new CleaningAbortedException("a segment was removed");
      }
    } catch (IOException e) {
      throw new CleaningAbortedException("a segment cannot be opened", e);
    }
  }

  private boolean advance(Segment segment, BatchCursor cursor, long next)
      throws IOException, CleaningAbortedException {
    try {
      return cursor.advance();
    } catch (IOException e) {
      verify(segment, next, Integer.MAX_VALUE);
      throw new CleaningAbortedException("a read has failed", e);
    }
  }

  /**
   * Sleeps as long as the cleaner's rate limit requires for these bytes. Aborts the compaction if
   * the log has been closed.
   */
  void throttle(long bytes) throws CleaningAbortedException {
    pace.throttle(bytes);
    if (!log.lifecycle().isUsable()) {
      throw new CleaningAbortedException("the log was closed");
    }
  }

  /**
   * Asks the log to verify a batch that could not be read. If the log finds no corruption, returns
   * the exception that marks it as uncleanable.
   *
   * @throws CorruptLogException if the log is corrupt
   */
  private UncleanableException unreadableBatchException(Segment segment, long offset)
      throws CorruptLogException, CleaningAbortedException {
    verify(segment, offset, 1);
    return new UncleanableException(
        segment.path(".log") + " is not readable from offset " + offset + " on", null);
  }

  private void verify(Segment segment, long offset, int maxBytes)
      throws CorruptLogException, CleaningAbortedException {
    if (!log.lifecycle().isUsable()
        || log.segments().state().segments().stream().noneMatch(s -> s == segment)) {
      throw new CleaningAbortedException("a segment was truncated or removed");
    }
    var _ = log.verification().verify(offset, maxBytes);
  }
}
