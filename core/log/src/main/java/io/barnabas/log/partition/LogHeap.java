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

/** Keeps a log's segments and indexes within its heap budgets. Guarded by the log's lock. */
final class LogHeap {
  private static final Logger LOG = LoggerFactory.getLogger(LogHeap.class);

  /** The estimated heap size of a segment's objects, without its index entries. */
  private static final int SEGMENT_BYTES = 1_024;

  /**
   * The number of segments that a log may always have, because retention and compaction could not
   * work with fewer.
   */
  private static final int MIN_SEGMENTS = 16;

  /** The size at which a log still rolls when its segments have exhausted their heap budget. */
  private static final int LARGE_SEGMENT_BYTES = 256 << 20;

  /**
   * The size below which indexes are never thinned, because the saving would not be worth the copy.
   */
  private static final int MIN_INDEX_BYTES = 2 * 1_024;

  /**
   * The total size of unwritten producer snapshots that a log may always keep in memory, however
   * few producers it has.
   */
  private static final int MIN_SNAPSHOT_BYTES = 16 * 1_024;

  /**
   * The maximum distance between the entries of a thinned index. A read may scan that many bytes of
   * a rolled segment to find its first batch.
   */
  private static final int MAX_INDEX_INTERVAL_BYTES = 8 << 20;

  final HeapBudget.Account producers;
  final HeapBudget.Account epochs;
  private final HeapBudget.Account segments;
  private final HeapBudget.Account indexes;
  private final HeapBudget.Account fullIndexes;
  private final Path folder;
  private boolean hasWarned;

  LogHeap(HeapBudgets budgets, Path folder) {
    producers = budgets.producers().openAccount();
    segments = budgets.segments().openAccount();
    indexes = budgets.indexes().openAccount();
    fullIndexes = budgets.fullIndexes().openAccount();
    epochs = budgets.epochs().openAccount();
    this.folder = folder;
  }

  /**
   * Accounts for the heap of the log's segments, and thins the indexes of the active and unsealed
   * segments if they exceed their budget.
   */
  void enforceActiveIndexLimit(LogState state, List<LogSegments.Unsealed> unsealed) {
    segments.setUsedBytes((long) SEGMENT_BYTES * state.segments().size());
    long bytes = state.active().denseIndexBytes();
    for (int i = 0; i < unsealed.size(); i++) {
      bytes += unsealed.get(i).segment().denseIndexBytes();
    }
    if (bytes > MIN_INDEX_BYTES && bytes > indexes.allowedBytes()) {
      state.active().thinIndexes();
      unsealed.forEach(one -> one.segment().thinIndexes());
      bytes = 0;
    }
    indexes.setUsedBytes(bytes);
  }

  /**
   * Accounts for the heap of the thinned indexes, and thins those of rolled segments further if
   * they exceed their budget. It visits every segment, so appends do not call it. It must not run
   * while a segment is being sealed.
   */
  void enforceRolledIndexLimit(LogState state) {
    List<Segment> full = state.segments().subList(0, state.segments().size() - 1);
    long allowedBytes = Math.max(MIN_INDEX_BYTES, fullIndexes.allowedBytes());
    int intervalBytes = OffsetIndex.THIN_INTERVAL_BYTES;
    while (thinIndexBytes(full) > allowedBytes && intervalBytes < MAX_INDEX_INTERVAL_BYTES) {
      intervalBytes *= 2;
      for (Segment segment : full) {
        if (segment.denseIndexBytes() == 0) {
          segment.thinIndexes(intervalBytes);
        }
      }
    }
    fullIndexes.setUsedBytes(thinIndexBytes(state.segments()));
  }

  private static long thinIndexBytes(List<Segment> segments) {
    return segments.stream().mapToLong(Segment::thinIndexBytes).sum();
  }

  /**
   * Returns whether the heap budget allows another segment when the topic's settings call for a
   * roll.
   */
  boolean mayRoll(LogState state, int appendedBytes) {
    int count = state.segments().size();
    if (count < MIN_SEGMENTS
        || (long) SEGMENT_BYTES * count < segments.allowedBytes()
        || state.activeBytes() > LARGE_SEGMENT_BYTES - appendedBytes) {
      return true;
    }
    segments.recordRefusal();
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
   * Drops the producer snapshots that are still waiting to be written, if they use more heap than
   * the producers themselves. A newer snapshot follows, so recovery needs none of them.
   */
  static void dropExcessSnapshots(List<LogSegments.Unsealed> unsealed, long producerBytes) {
    long bytes = 0;
    for (LogSegments.Unsealed one : unsealed) {
      ByteBuffer snapshot = one.producers();
      bytes += snapshot == null ? 0 : snapshot.capacity();
    }
    if (bytes > Math.max(producerBytes, MIN_SNAPSHOT_BYTES)) {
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
