package io.barnabas.log.compaction;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.partition.CleaningAbortedException;
import io.barnabas.log.partition.LogParts;
import io.barnabas.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Writes the records that survive compaction from a group of segments into one new segment. */
final class SegmentRewriter {
  private static final int WRITE_BYTES = 256 * 1024;

  /**
   * Extra space in the write buffer. A batch with few records can grow slightly, because its base
   * timestamp changes.
   */
  private static final int SPARE_BYTES = 16 * 1024;

  private final LogParts log;
  private final SegmentReader reader;
  private final CleanedBatches batches;
  private final Segment target;
  private final AbortLookup aborts;

  private ByteBuffer collected = ByteBuffer.allocate(WRITE_BYTES + SPARE_BYTES);

  private SegmentRewriter(
      LogParts log, SegmentReader reader, CleanedBatches batches, Segment target) {
    this.log = log;
    this.reader = reader;
    this.batches = batches;
    this.target = target;
    aborts = new AbortLookup(log);
  }

  /**
   * Writes and fsyncs the compacted segment for a group of old segments. The caller must swap it in
   * or discard it.
   *
   * @param group consecutive old segments
   * @throws NotWrittenException if the disk has no space for the new segment, which is then removed
   */
  static Segment rewrite(
      LogParts log, SegmentReader reader, CleanedBatches batches, List<Segment> group)
      throws IOException, CleaningAbortedException, UncleanableException {
    Segment target = log.compaction().createCleanedSegment(group);
    boolean written = false;
    try {
      new SegmentRewriter(log, reader, batches, target).copyRetainedBatches(group);
      target.completeTimeIndex();
      target.transactions().prepareSave();
      target.fsync();
      written = true;
      return target;
    } finally {
      if (!written) {
        log.compaction().discardCleanedSegment(target);
      }
    }
  }

  private void copyRetainedBatches(List<Segment> group)
      throws IOException, CleaningAbortedException, UncleanableException {
    Segment last = group.stream().filter(s -> s.size() > 0).toList().getLast();
    for (Segment segment : group) {
      batches.beginSegment(segment, log.producers().lastBatchesByProducer());
      reader.forEachBatch(
          segment,
          (batch, lastOfSegment) -> {
            filterBatch(segment, batch, lastOfSegment && segment == last);
            return true;
          });
    }
    writeCollected();
  }

  private void filterBatch(Segment segment, ByteBuffer batch, boolean last)
      throws IOException, CleaningAbortedException, UncleanableException {
    try {
      collected = batches.filterBatch(batch, last, collected);
    } catch (RuntimeException e) {
      // Decompressors and record parsers throw exceptions of any type.
      throw new UncleanableException(
          "%s has a batch at offset %s of which the records cannot be read"
              .formatted(segment.path(".log"), BatchFormat.baseOffset(batch, 0)),
          e);
    }
    if (batches.wasMarkerOfNonEmptyTransaction()) {
      target.addAbortedTransaction(aborts.entryOf(segment, BatchFormat.lastOffset(batch, 0)));
    }
    if (collected.position() >= WRITE_BYTES) {
      writeCollected();
    }
  }

  private void writeCollected() throws IOException, CleaningAbortedException, UncleanableException {
    collected.flip();
    int bytes = collected.remaining();
    if (bytes > Integer.MAX_VALUE - target.size()) {
      throw new UncleanableException(target.path(".log") + " would get too large", null);
    }
    if (bytes > 0) {
      reader.throttle(bytes);
      log.context().directory.spaceGuard().checkSpaceForCompaction(bytes);
      target.append(collected, log.context().config().indexIntervalBytes());
    }
    collected =
        collected.capacity() > 2 * WRITE_BYTES
            ? ByteBuffer.allocate(WRITE_BYTES + SPARE_BYTES)
            : collected.clear();
  }
}
