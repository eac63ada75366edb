package io.barnabas.log.compaction;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.partition.CleanableRange;
import io.barnabas.log.partition.CleaningAbortedException;
import io.barnabas.log.partition.LogCompaction;
import io.barnabas.log.partition.LogParts;
import io.barnabas.log.partition.LogState;
import io.barnabas.log.segment.OffsetIndex;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.TimeIndex;
import io.barnabas.log.settings.CleanerOptions;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.world.heap.HeapAllowance;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One compaction pass over a log. It first maps each key in the dirty segments to its newest
 * offset, until the map is full. It then rewrites all segments up to that point without the records
 * that have newer ones.
 */
public final class CleaningPass {
  private static final Logger LOG = LoggerFactory.getLogger(CleaningPass.class);

  /**
   * The minimum memory limit for the retained records of one batch, however small the dedupe buffer
   * is.
   */
  private static final long MIN_BATCH_BYTES = 16 << 20;

  private final LogParts log;
  private final LogCompaction compaction;
  private final CleanerOptions options;
  private final SegmentReader reader;
  private final BufferSupplier buffers = BufferSupplier.create();
  private final long truncations;
  private final LogConfig config;

  private CleaningPass(LogParts log, CleanerOptions options, CleanerThrottle throttle) {
    this.log = log;
    compaction = log.compaction();
    this.options = options;
    reader = new SegmentReader(log, throttle);
    truncations = compaction.truncationCount();
    config = log.context().config();
  }

  /**
   * Compacts a log once, which removes the records whose key has a newer record. Must run on a
   * platform thread.
   *
   * @return whether there was anything to compact
   */
  public static boolean run(LogParts log, CleanerOptions options, CleanerThrottle throttle)
      throws IOException, CleaningAbortedException, UncleanableException {
    return new CleaningPass(log, options, throttle).run();
  }

  private boolean run() throws IOException, CleaningAbortedException, UncleanableException {
    compaction.checkNoUnacceptedLoss();
    CleanableRange cleanable = compaction.cleanableRange();
    long durable = compaction.flushAndCheckpoint();
    LogState state = log.segments().state();
    // A crash or a new leader can still remove transaction markers above this offset.
    long kept = Math.min(durable, log.segments().replicatedEnd());
    TransactionOutcomes transactions =
        TransactionOutcomes.read(
            reader, new AbortLookup(log), state.segments(), cleanable.firstDirty(), kept);
    long limit = Math.min(Math.min(cleanable.upTo(), kept), transactions.firstUndecidedOffset());
    long upTo = CleanableRange.baseOffsetOfSegmentAt(state, limit);
    // Retention may have removed segments meanwhile.
    if (upTo <= Math.max(cleanable.firstDirty(), state.segments().getFirst().baseOffset)) {
      return false;
    }
    long from = cleanable.firstDirty();
    HeapAllowance heap = log.context().directory.world().heap().of(LogDeclarations.COMPACTION_MAPS);
    long wanted = OffsetMap.bytes(options.dedupeBufferBytes(), options.loadFactor(), upTo - from);
    long taken = heap.takeUpTo(wanted);
    long end;
    try {
      OffsetMap newest = OffsetMap.of(taken, options.loadFactor(), upTo - from, from);
      buildOffsetMap(state, from, upTo, transactions, newest);
      end = newest.latestOffset() + 1;
      if (end <= from && taken < wanted) {
        heap.recordRefusal();
        throw new CleaningAbortedException(
            "the keys of one batch do not fit", new IOException("the heap is full"));
      } else if (end <= from) {
        throw new UncleanableException(
            "The keys of one batch at offset %s do not fit into log.cleaner.dedupe.buffer.size"
                .formatted(end),
            null);
      }
      rewriteSegments(state, newest, end, transactions);
    } finally {
      heap.add(-taken);
    }
    compaction.recordCompactedEnd(end, truncations);
    return true;
  }

  /**
   * Fills the offset map with the newest offset of each key between two offsets, and stops early if
   * the map is full.
   */
  private void buildOffsetMap(
      LogState state, long from, long upTo, TransactionOutcomes transactions, OffsetMap map)
      throws IOException, CleaningAbortedException, UncleanableException {
    CleanedTransactions seen = new CleanedTransactions(transactions);
    boolean room = true;
    for (int i = state.indexOf(from); room && state.segments().get(i).baseOffset < upTo; i++) {
      Segment segment = state.segments().get(i);
      seen.beginSegment(segment);
      boolean[] full = new boolean[1];
      reader.forEachBatch(
          segment,
          (batch, last) -> {
            full[0] = !addKeysToMap(segment, batch, from, map, seen);
            return !full[0];
          });
      room = !full[0];
      if (room) {
        map.updateLatestOffset(state.segments().get(i + 1).baseOffset - 1);
      }
    }
  }

  /**
   * Adds a batch's keys to the offset map, unless it is aborted or a control batch. Returns false
   * if the map is full.
   */
  private boolean addKeysToMap(
      Segment segment, ByteBuffer batch, long from, OffsetMap map, CleanedTransactions seen)
      throws UncleanableException {
    try {
      boolean room = true;
      for (RecordBatch one : MemoryRecords.readableRecords(batch).batches()) {
        if (one.isControlBatch()) {
          seen.endsEmptyTransaction(one);
        } else if (!seen.isAborted(one)) {
          room = room && addKeysToMap(one, from, map);
        }
        if (room && one.lastOffset() >= from) {
          map.updateLatestOffset(one.lastOffset());
        }
      }
      return room;
    } catch (RuntimeException | LinkageError e) {
      // Decompressors and record parsers throw exceptions of any type.
      throw new UncleanableException(
          "%s has a batch at offset %s of which the records cannot be read"
              .formatted(segment.path(".log"), BatchFormat.baseOffset(batch, 0)),
          e);
    }
  }

  private boolean addKeysToMap(RecordBatch batch, long from, OffsetMap map) {
    try (CloseableIterator<Record> records = batch.streamingIterator(buffers)) {
      boolean room = true;
      while (room && records.hasNext()) {
        Record record = records.next();
        if (record.hasKey() && record.offset() >= from) {
          room = map.put(record.key(), record.offset());
        }
      }
      return room;
    }
  }

  private void rewriteSegments(
      LogState state, OffsetMap newest, long end, TransactionOutcomes transactions)
      throws IOException, CleaningAbortedException, UncleanableException {
    CleanedBatches batches =
        new CleanedBatches(
            newest,
            new CleanedTransactions(transactions),
            new CleanedBatches.Expiry(
                log.context().nowMs(),
                config.deleteRetentionMs(),
                compaction.compactedEndOfOtherReplicas(),
                compaction.compactedEnd()),
            Math.max(MIN_BATCH_BYTES, options.dedupeBufferBytes()));
    long before = 0;
    long after = 0;
    for (List<Segment> group : groupSegments(state, end)) {
      Segment cleaned = SegmentRewriter.rewrite(log, reader, batches, group);
      boolean done = false;
      try {
        compaction.replaceSegments(group, cleaned, truncations);
        done = true;
      } finally {
        if (!done && log.segments().state().segments().stream().noneMatch(s -> s == cleaned)) {
          compaction.discardCleanedSegment(cleaned);
        }
      }
      before += group.stream().mapToLong(Segment::size).sum();
      after += cleaned.size();
    }
    LOG.info(
        "{} is compacted below offset {}, from {} to {} bytes",
        log.context().id.topicPartition(),
        end,
        before,
        after);
  }

  /**
   * Divides the segments below an offset into groups that are each merged into one segment. A group
   * respects the limits on a segment's size, index size and offset range.
   */
  private List<List<Segment>> groupSegments(LogState state, long end) {
    List<List<Segment>> groups = new ArrayList<>();
    List<Segment> group = new ArrayList<>();
    long bytes = 0;
    long offsetEntries = 0;
    long timeEntries = 0;
    for (int i = 0; state.segments().get(i).baseOffset < end; i++) {
      Segment segment = state.segments().get(i);
      bytes += segment.size();
      offsetEntries += segment.offsetIndex().fileEntries();
      timeEntries += segment.timeIndex().fileEntries();
      long lastOffset = state.segments().get(i + 1).baseOffset - 1;
      boolean fits =
          bytes <= config.segmentBytes()
              && offsetEntries * OffsetIndex.ENTRY_BYTES <= config.segmentIndexBytes()
              && timeEntries * TimeIndex.ENTRY_BYTES <= config.segmentIndexBytes();
      if (!group.isEmpty()
          && (!fits || lastOffset - group.getFirst().baseOffset > Integer.MAX_VALUE)) {
        groups.add(group);
        group = new ArrayList<>();
        bytes = segment.size();
        offsetEntries = segment.offsetIndex().fileEntries();
        timeEntries = segment.timeIndex().fileEntries();
      }
      group.add(segment);
    }
    if (!group.isEmpty()) {
      groups.add(group);
    }
    groups.removeIf(one -> one.stream().allMatch(segment -> segment.size() == 0));
    return groups;
  }
}
