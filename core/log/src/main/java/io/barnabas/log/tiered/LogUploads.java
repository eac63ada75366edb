package io.barnabas.log.tiered;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.partition.LogParts;
import io.barnabas.log.partition.LogState;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.segment.Segment;
import io.barnabas.world.FileRegion;
import java.io.IOException;
import java.util.Optional;

/** Finds the batches of a log that have not been copied to tiered storage yet. Thread-safe. */
public final class LogUploads {
  /** The number of aborted transactions after which an upload ends early, because they use heap. */
  private static final int MAX_ABORTED_TRANSACTIONS = 16_384;

  private static final int VERIFIED_STEP_BYTES = 4 << 20;

  private final LogParts log;

  public LogUploads(LogParts log) {
    this.log = log;
  }

  /**
   * Returns the size of the log from {@code tieredEnd} on, which is not in tiered storage yet. It
   * does not wait for the disk.
   */
  public UploadBacklog backlog(long tieredEnd) {
    LogState now = log.segments().state();
    long from = Math.max(tieredEnd, now.startOffset());
    if (from >= now.endOffset()) {
      return new UploadBacklog(0, 0, 0, -1);
    }
    int first = now.indexOf(from);
    Segment next = now.segments().get(first);
    long bytes = -next.positionAtOrBefore(from);
    for (int i = first; i < now.segments().size(); i++) {
      bytes += now.bytesOf(i);
    }
    int closed = now.segments().size() - 1 - first;
    return new UploadBacklog(
        closed, closed == 0 ? 0 : bytes - now.activeBytes(), bytes, next.maxTimestamp());
  }

  /**
   * Returns the next upload: the batches from {@code tieredEnd} to the end of their segment. Empty
   * unless that segment is rolled and below the last stable offset. The batches are verified first,
   * so that a corrupt copy does not replace the other replicas' intact copies.
   *
   * @throws OffsetOutOfRangeException if the batches are deleted meanwhile
   */
  public Optional<Upload> nextUpload(long tieredEnd, long lastStableOffset) throws IOException {
    LogState now = log.segments().state();
    long from = Math.max(tieredEnd, now.startOffset());
    for (int i = now.indexOf(from);
        i < now.segments().size() - 1 && now.endOffsetOf(i) <= lastStableOffset;
        i++) {
      LogSlice batches =
          log.reads().readWithAborted(from, now.endOffsetOf(i), MAX_ABORTED_TRANSACTIONS);
      if (batches.sizeBytes() > 0) {
        return Optional.of(verifyAndDescribe(from, batches));
      }
    }
    return Optional.empty();
  }

  private Upload verifyAndDescribe(long from, LogSlice batches) throws IOException {
    try {
      FileRegion region = batches.regions().getLast();
      int start = (int) region.position();
      BatchCursor cursor = batches.lastSegment().cursor(start, start + region.length());
      long end = from;
      int lastEpoch = -1;
      int left = region.length();
      while (cursor.advance()) {
        end = cursor.lastOffset() + 1;
        lastEpoch = cursor.leaderEpoch();
        left -= cursor.size();
      }
      verify(from, left == 0 ? end : Long.MAX_VALUE);
      return new Upload(from, end, lastEpoch, batches, log.producers().snapshotAt(end));
    } catch (IOException | RuntimeException e) {
      batches.close();
      throw e;
    }
  }

  private void verify(long from, long end) throws IOException {
    for (long next = from; next < end; ) {
      long reached = log.verification().verify(next, VERIFIED_STEP_BYTES);
      if (reached <= next) {
        throw new IOException(
            "Offset %s of %s cannot be verified".formatted(next, log.context().id));
      }
      next = reached;
    }
  }
}
