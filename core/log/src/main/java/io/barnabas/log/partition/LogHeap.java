package io.barnabas.log.partition;

import io.barnabas.log.directory.HeapBudgets;
import io.barnabas.log.disk.HeapBudget;
import io.barnabas.log.segment.OffsetIndex;
import io.barnabas.log.segment.Segment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a log's segments within its part of the heap. Used under the log's lock. */
final class LogHeap {
  private static final Logger LOG = LoggerFactory.getLogger(LogHeap.class);

  /** The objects of a segment, without the entries of its indexes. */
  private static final int SEGMENT_BYTES = 1_024;

  /** Any log may have so many segments, or retention and compaction could not work. */
  private static final int LEAST_SEGMENTS = 16;

  /** A log with too many segments begins a new one only at this size. */
  private static final int LARGE_SEGMENT_BYTES = 256 << 20;

  /** Indexes with less to gain are not worth a copy. */
  private static final int LEAST_INDEX_BYTES = 2 * 1_024;

  /** Snapshots of so many bytes may wait for the disk, however few producers a log has. */
  private static final int LEAST_SNAPSHOT_BYTES = 16 * 1_024;

  /** A read scans up to so many bytes of a full segment for its first batch. */
  private static final int WIDEST_INTERVAL_BYTES = 8 << 20;

  final HeapBudget.Account producers;
  final HeapBudget.Account epochs;
  private final HeapBudget.Account segments;
  private final HeapBudget.Account indexes;
  private final HeapBudget.Account fullIndexes;
  private final Path folder;
  private boolean hasWarned;

  LogHeap(HeapBudgets budgets, Path folder) {
    producers = budgets.producers().open();
    segments = budgets.segments().open();
    indexes = budgets.indexes().open();
    fullIndexes = budgets.fullIndexes().open();
    epochs = budgets.epochs().open();
    this.folder = folder;
  }

  /** Counts the segments, and thins their indexes if those take too much. */
  void limit(LogState state, List<LogSegments.Unsealed> unsealed) {
    segments.set((long) SEGMENT_BYTES * state.segments().size());
    long bytes = state.active().denseIndexBytes();
    for (int i = 0; i < unsealed.size(); i++) {
      bytes += unsealed.get(i).segment().denseIndexBytes();
    }
    if (bytes > LEAST_INDEX_BYTES && bytes > indexes.allowedBytes()) {
      state.active().thinIndexes();
      unsealed.forEach(one -> one.segment().thinIndexes());
      bytes = 0;
    }
    indexes.set(bytes);
  }

  /**
   * Counts the thinned indexes, and thins those of full segments further if they take too much.
   * Visits every segment, so it is not for appends. No segment may be being sealed.
   */
  void limitFullIndexes(LogState state) {
    List<Segment> full = state.segments().subList(0, state.segments().size() - 1);
    long allowedBytes = Math.max(LEAST_INDEX_BYTES, fullIndexes.allowedBytes());
    int intervalBytes = OffsetIndex.THIN_INTERVAL_BYTES;
    while (thinIndexBytes(full) > allowedBytes && intervalBytes < WIDEST_INTERVAL_BYTES) {
      intervalBytes *= 2;
      for (Segment segment : full) {
        if (segment.denseIndexBytes() == 0) {
          segment.thinIndexes(intervalBytes);
        }
      }
    }
    fullIndexes.set(thinIndexBytes(state.segments()));
  }

  private static long thinIndexBytes(List<Segment> segments) {
    return segments.stream().mapToLong(Segment::thinIndexBytes).sum();
  }

  /** Whether a segment that is full by its topic's settings may be followed by a new one. */
  boolean mayRoll(LogState state, int appendedBytes) {
    int count = state.segments().size();
    if (count < LEAST_SEGMENTS
        || (long) SEGMENT_BYTES * count < segments.allowedBytes()
        || state.activeBytes() > LARGE_SEGMENT_BYTES - appendedBytes) {
      return true;
    }
    segments.refused();
    if (!hasWarned) {
      hasWarned = true;
      LOG.warn(
          "{} has {} segments, which fill its part of the heap. Its segments now grow to {} MiB,"
              + " which delays retention and compaction. Raise segment.ms, segment.bytes or the"
              + " heap size",
          folder,
          count,
          LARGE_SEGMENT_BYTES >> 20);
    }
    return false;
  }

  /**
   * Drops the producer snapshots that still wait for the disk, if they take more than the producers
   * themselves. A newer one follows, so a restart needs none of them.
   */
  static void limitSnapshots(List<LogSegments.Unsealed> unsealed, long producerBytes) {
    long bytes = 0;
    for (LogSegments.Unsealed one : unsealed) {
      ByteBuffer snapshot = one.producers();
      bytes += snapshot == null ? 0 : snapshot.capacity();
    }
    if (bytes > Math.max(producerBytes, LEAST_SNAPSHOT_BYTES)) {
      unsealed.replaceAll(one -> new LogSegments.Unsealed(one.segment(), one.nextOffset(), null));
    }
  }

  void close() {
    producers.close();
    segments.close();
    indexes.close();
    fullIndexes.close();
    epochs.close();
  }
}
