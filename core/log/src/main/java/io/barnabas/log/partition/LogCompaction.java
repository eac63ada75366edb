package io.barnabas.log.partition;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.SegmentFiles;
import io.barnabas.log.segment.SegmentSwap;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log's side of compaction: it finds the segments that can be compacted, and replaces old
 * segments with those that the cleaner has written.
 */
public final class LogCompaction {
  private static final Logger LOG = LoggerFactory.getLogger(LogCompaction.class);

  private final LogContext log;
  private final LogSegments segments;
  private final LogLifecycle lifecycle;
  private final LogProducers producers;
  private final LogFlushes flushes;
  private final LogMaintenance maintenance;

  /**
   * The copies of this log that moves are writing in other data directories. The copy of a
   * cancelled move may still be open beside that of the next move. Written under the maintenance
   * lock.
   */
  private volatile List<LogLifecycle> copies = List.of();

  private volatile LongSupplier compactedEndOfOtherReplicas = () -> Long.MAX_VALUE;

  /**
   * The log end offset at the last explicit request for compaction. Dirty records below it are
   * overdue, whatever their age.
   */
  private volatile long requestedEnd;

  LogCompaction(
      LogContext log,
      LogSegments segments,
      LogLifecycle lifecycle,
      LogProducers producers,
      LogFlushes flushes,
      LogMaintenance maintenance) {
    this.log = log;
    this.segments = segments;
    this.lifecycle = lifecycle;
    this.producers = producers;
    this.flushes = flushes;
    this.maintenance = maintenance;
  }

  /**
   * Records that the log is being copied to another data directory, which suspends compaction while
   * the copy is usable.
   */
  public void suspendWhileCopiedTo(LogLifecycle other) {
    if (copies.contains(other)) {
      return;
    }
    // The lock ensures that no swap of segments is in progress.
    log.maintenance.lock();
    try {
      copies =
          Stream.concat(copies.stream().filter(LogLifecycle::isUsable), Stream.of(other)).toList();
    } finally {
      log.maintenance.unlock();
    }
  }

  /**
   * Returns whether the log is being copied to another data directory, or is such a copy. Neither
   * is compacted, because a tombstone could be removed before it is copied, and the deleted key
   * would reappear.
   */
  public boolean isMoving() {
    return copies.stream().anyMatch(LogLifecycle::isUsable) || log.isFutureLog();
  }

  /**
   * Throws if a repair has skipped records whose loss is not accepted yet. Compaction cannot be
   * undone, and would decide without the missing records, such as transaction markers.
   */
  public void checkNoUnacceptedLoss() throws CleaningAbortedException {
    if (log.directory.setAsideFolders().hasUnacceptedSkip(log.id)) {
      throw new CleaningAbortedException(
          "it has lost records",
          new IOException(
              "compaction waits for 'barnabas cluster accept-loss %s:%s'"
                  .formatted(log.id.topic(), log.id.partition())));
    }
  }

  /**
   * Rolls the active segment and makes all records due for compaction. Returns the log end offset,
   * up to which the log will be compacted.
   */
  public long requestCompaction() throws IOException {
    log.lock.lock();
    try {
      if (lifecycle.isUsable() && segments.state().activeBytes() > 0) {
        segments.roll(log.nowMs(), producers);
        maintenance.scheduleSealing();
      }
      requestedEnd = segments.state().endOffset();
      return requestedEnd;
    } finally {
      log.lock.unlock();
    }
  }

  /**
   * Returns the range of the log that can be compacted now, judging by its segments and the cleaner
   * checkpoint.
   */
  public CleanableRange cleanableRange() throws IOException {
    LogState now = segments.state();
    long firstDirty = firstDirtyOffset(now);
    LogConfig config = log.config();
    long earliestMs =
        config.maxCompactionLagMs() == Long.MAX_VALUE
            ? Long.MAX_VALUE
            : earliestDirtyTimestamp(now, firstDirty);
    if (firstDirty < requestedEnd) {
      earliestMs = Long.MIN_VALUE;
    }
    return CleanableRange.of(now, firstDirty, stableEndOffset(), config, log.nowMs(), earliestMs);
  }

  /**
   * Estimates the range that can be compacted, without waiting for a lock or the disk. Unlike
   * {@link #cleanableRange}, it may notice too late that {@code max.compaction.lag.ms} has passed.
   */
  public CleanableRange estimateCleanableRange(LogState now, long lastStableOffset) {
    long firstDirty = firstDirtyOffset(now);
    long earliestMs =
        now.segments().subList(now.indexOf(firstDirty), now.segments().size() - 1).stream()
            .mapToLong(
                each -> each.firstTimestamp() > 0 ? each.firstTimestamp() : each.maxTimestamp())
            .filter(timestamp -> timestamp > 0)
            .min()
            .orElse(Long.MAX_VALUE);
    return CleanableRange.of(
        now, firstDirty, lastStableOffset, log.config(), log.nowMs(), earliestMs);
  }

  public long compactedEnd() {
    return firstDirtyOffset(segments.state());
  }

  private long firstDirtyOffset(LogState now) {
    OptionalLong known =
        log.directory.files().cleanerCheckpoint().firstDirtyOffset(log.id.topicPartition());
    return CleanableRange.firstDirty(now, known);
  }

  /**
   * Sets the supplier of the offset below which all other replicas have been compacted. Tombstones
   * and transaction markers are kept from that offset on.
   */
  public void watchCompactedEndOfOtherReplicas(LongSupplier offset) {
    compactedEndOfOtherReplicas = offset;
  }

  /**
   * Returns the offset below which all other replicas have been compacted. They may still need the
   * tombstones and markers from that offset on.
   */
  public long compactedEndOfOtherReplicas() {
    return compactedEndOfOtherReplicas.getAsLong();
  }

  /** Returns the offset below which all records are replicated and no transaction is open. */
  private long stableEndOffset() {
    return Math.min(segments.replicatedEnd(), producers.firstOpenTransactionOffset());
  }

  /**
   * Returns the earliest timestamp among the first batches of the rolled, dirty segments, or {@code
   * Long.MAX_VALUE} if there is none.
   */
  private static long earliestDirtyTimestamp(LogState now, long firstDirty) throws IOException {
    List<Segment> segments = now.segments();
    long earliest = Long.MAX_VALUE;
    for (Segment segment : segments.subList(now.indexOf(firstDirty), segments.size() - 1)) {
      if (segment.retain()) {
        try {
          BatchCursor first = segment.cursor(0, segment.size());
          if (first.advance() && first.maxTimestamp() > 0) {
            earliest = Math.min(earliest, first.maxTimestamp());
          }
        } finally {
          segment.release();
        }
      }
    }
    return earliest;
  }

  /**
   * Fsyncs the log, and writes its indexes, producer snapshots, leader epochs and checkpoint. After
   * compaction, recovery could no longer rebuild those from the batches.
   *
   * @return the recovery point, below which all of that is durable
   */
  public long flushAndCheckpoint() throws IOException {
    maintenance.sealRolledSegments();
    flushes.flush();
    flushes.lockAndSaveEpochs();
    long durable = flushes.recoveryPoint();
    log.directory.checkpoint();
    return durable;
  }

  public long truncationCount() {
    return log.queryUnderLock(flushes::truncationCount);
  }

  /**
   * Creates the empty {@code .cleaned} segment that will replace a group of segments.
   *
   * @param group the consecutive segments to replace
   * @throws NotWrittenException if the file cannot be created
   */
  public Segment createCleanedSegment(List<Segment> group)
      throws IOException, CleaningAbortedException {
    // The lock keeps the folder from being renamed meanwhile.
    log.maintenance.lock();
    try {
      if (!lifecycle.isUsable()) {
        throw new CleaningAbortedException("the log was closed");
      }
      long base = group.getFirst().baseOffset;
      Path file = log.folder.resolve(Segment.name(base, SegmentSwap.CLEANED));
      log.disk.delete(file);
      try {
        return new Segment(
            log.disk, log.folder, base, group.getLast().createdMs(), SegmentSwap.CLEANED);
      } catch (DiskFullException | TooManyFilesException e) {
        throw new NotWrittenException(file, e);
      }
    } finally {
      log.maintenance.unlock();
    }
  }

  /** Deletes a compacted segment from {@link #createCleanedSegment} that will not be swapped in. */
  public void discardCleanedSegment(Segment cleaned) throws IOException {
    cleaned.retire();
    log.maintenance.lock();
    try {
      // The folder of a closed log may belong to another log by now. Recovery removes the file in
      // that case.
      if (lifecycle.isUsable()) {
        log.disk.delete(cleaned.path(SegmentSwap.CLEANED));
        log.disk.delete(cleaned.path(SegmentSwap.CLEANED_TRANSACTIONS));
      }
    } finally {
      log.maintenance.unlock();
    }
  }

  /**
   * Replaces old segments by their compacted segment, on disk and for readers.
   *
   * @param truncationsBefore the log's truncation count before the old segments were read
   * @throws CleaningAbortedException if the log has changed since, so that the old segments must
   *     stay. The caller then discards the new segment
   */
  public void replaceSegments(List<Segment> old, Segment cleaned, long truncationsBefore)
      throws IOException, CleaningAbortedException {
    log.maintenance.lock();
    try {
      checkUnchanged(old, truncationsBefore);
      List<Segment> held = retainSegments(old);
      try {
        flushes.journal().invalidateEntriesBefore(baseOffsetAfter(old));
        SegmentSwap.swapFiles(log.disk, log.folder, cleaned, old);
        log.lock.lock();
        try {
          segments.replace(old, cleaned);
        } finally {
          log.lock.unlock();
        }
        cleaned.file.enableIdleClosing(log.directory.openFiles());
        old.forEach(Segment::retire);
      } finally {
        held.forEach(Segment::release);
      }
      finishReplacement(old, cleaned);
    } finally {
      log.maintenance.unlock();
    }
  }

  /**
   * Keeps the old segments' files open during a swap. A reader that reopened one by its name would
   * get the new file.
   */
  private static List<Segment> retainSegments(List<Segment> old)
      throws IOException, CleaningAbortedException {
    List<Segment> held = new ArrayList<>();
    try {
      for (Segment segment : old) {
        if (!segment.retain()) {
          throw new CleaningAbortedException("a segment was removed");
        }
        held.add(segment);
      }
      return held;
    } catch (IOException | CleaningAbortedException e) {
      held.forEach(Segment::release);
      throw e;
    }
  }

  private void checkUnchanged(List<Segment> old, long truncationsBefore)
      throws CleaningAbortedException {
    log.lock.lock();
    try {
      if (!lifecycle.isUsable()
          || flushes.truncationCount() != truncationsBefore
          || segments.state().indexOfRolledSegments(old) < 0) {
        throw new CleaningAbortedException(
            "the log was truncated or closed, or the old segments are gone");
      }
      if (isMoving()) {
        throw new CleaningAbortedException("the log is copied to another directory");
      }
    } finally {
      log.lock.unlock();
    }
  }

  /** Returns the base offset of the segment that follows the given segments. */
  private long baseOffsetAfter(List<Segment> old) {
    LogState now = log.queryUnderLock(segments::state);
    return now.segments().get(now.indexOfRolledSegments(old) + old.size()).baseOffset;
  }

  /**
   * Writes the compacted segment's indexes, and removes the replaced segments' files. After a
   * crash, recovery completes that.
   */
  private void finishReplacement(List<Segment> old, Segment cleaned) throws IOException {
    maintenance.sealRolledSegments();
    TreeSet<Long> merged = new TreeSet<>();
    old.forEach(segment -> merged.add(segment.baseOffset));
    merged.remove(cleaned.baseOffset);
    for (long base : merged) {
      log.disk.delete(log.folder.resolve(Segment.name(base, ".snapshot")));
    }
    log.directory.schedule(
        log.config().fileDeleteDelayMs(),
        () -> {
          for (Segment segment : old) {
            SegmentFiles.removeDeleted(log.disk, log.folder, segment.baseOffset);
          }
        });
  }

  public void recordCompactedEnd(long offset, long truncationsBefore)
      throws IOException, CleaningAbortedException {
    log.maintenance.lock();
    try {
      // After a truncation, the offsets may hold new records that have not been compacted.
      if (!lifecycle.isUsable() || truncationCount() != truncationsBefore) {
        throw new CleaningAbortedException("the log was truncated or closed");
      }
      log.directory.files().cleanerCheckpoint().recordCompactedEnd(log.id.topicPartition(), offset);
    } catch (NotWrittenException e) {
      LOG.warn(
          "The progress of compaction is not saved, so a crash would repeat some of it: {}",
          e.getMessage());
    } finally {
      log.maintenance.unlock();
    }
  }
}
