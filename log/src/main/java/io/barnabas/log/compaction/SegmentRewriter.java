package io.barnabas.log.compaction;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.partition.CleaningAbortedException;
import io.barnabas.log.partition.LogParts;
import io.barnabas.log.segment.AbortedTransaction;
import io.barnabas.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Writes the records that stay of some segments into a new one. */
final class SegmentRewriter {
  /** The bytes that are collected before a write. */
  private static final int WRITE_BYTES = 256 * 1024;

  /** A batch of a few records can grow a little, because its base timestamp changes. */
  private static final int SPARE_BYTES = 16 * 1024;

  private final LogParts log;
  private final SegmentReader reader;
  private final CleanedBatches batches;
  private final Segment target;

  /** The aborted transactions of the old segments, by the offsets of their markers. */
  private final Map<Long, AbortedTransaction> aborted = new HashMap<>();

  private ByteBuffer collected = ByteBuffer.allocate(WRITE_BYTES + SPARE_BYTES);

  private SegmentRewriter(
      LogParts log, SegmentReader reader, CleanedBatches batches, Segment target) {
    this.log = log;
    this.reader = reader;
    this.batches = batches;
    this.target = target;
  }

  /**
   * Writes and forces the new segment. The caller must replace the old ones by it or discard it.
   *
   * @param group the old segments, without a gap
   * @throws NotWrittenException if the disk has no room for the new segment, which is removed
   */
  static Segment rewrite(
      LogParts log, SegmentReader reader, CleanedBatches batches, List<Segment> group)
      throws IOException, CleaningAbortedException, UncleanableException {
    Segment target = log.compaction().begin(group);
    boolean written = false;
    try {
      new SegmentRewriter(log, reader, batches, target).all(group);
      target.completeTimeIndex();
      target.file.force();
      target.dirty = false;
      written = true;
      return target;
    } finally {
      if (!written) {
        log.compaction().discard(target);
      }
    }
  }

  private void all(List<Segment> group)
      throws IOException, CleaningAbortedException, UncleanableException {
    Segment last = group.stream().filter(s -> s.size() > 0).toList().getLast();
    group.forEach(s -> s.transactions.all().forEach(one -> aborted.put(one.lastOffset(), one)));
    for (Segment segment : group) {
      batches.knowing(log.compaction().lastOfProducers());
      reader.batches(
          segment,
          (batch, lastOfSegment) -> {
            take(segment, batch, lastOfSegment && segment == last);
            return true;
          });
    }
    write();
  }

  private void take(Segment segment, ByteBuffer batch, boolean last)
      throws IOException, CleaningAbortedException, UncleanableException {
    try {
      collected = batches.clean(batch, last, collected);
    } catch (RuntimeException e) {
      // Decompressors and record parsers throw exceptions of any type.
      throw new UncleanableException(
          "%s has a batch at offset %s of which the records cannot be read"
              .formatted(segment.path(".log"), BatchFormat.baseOffset(batch, 0)),
          e);
    }
    if (batches.endedBatches()) {
      target.noteTransaction(aborted.get(BatchFormat.lastOffset(batch, 0)));
    }
    if (collected.position() >= WRITE_BYTES) {
      write();
    }
  }

  private void write() throws IOException, CleaningAbortedException, UncleanableException {
    collected.flip();
    int bytes = collected.remaining();
    if (bytes > Integer.MAX_VALUE - target.size()) {
      throw new UncleanableException(target.path(".log") + " would get too large", null);
    }
    if (bytes > 0) {
      reader.pay(bytes);
      log.core().directory().room().takeForCopy(bytes);
      target.append(collected, log.core().config().indexIntervalBytes());
    }
    collected =
        collected.capacity() > 2 * WRITE_BYTES
            ? ByteBuffer.allocate(WRITE_BYTES + SPARE_BYTES)
            : collected.clear();
  }
}
