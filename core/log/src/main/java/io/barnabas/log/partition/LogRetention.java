package io.barnabas.log.partition;

import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.SegmentFiles;
import io.barnabas.log.settings.LocalRetention;
import io.barnabas.log.settings.LogConfig;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;

/** Raises a log's start offset, on request or by retention, and removes the segments below it. */
public final class LogRetention implements RetentionLimits {
  private final LogContext log;
  private final LogSegments segments;
  private final LogLifecycle lifecycle;
  private final LogEpochs epochs;
  private final LogProducers producers;
  private final LogFlushes flushes;
  private final LogMaintenance maintenance;
  private volatile Supplier<OptionalLong> tieredEnd = () -> OptionalLong.of(0);
  private volatile BooleanSupplier isPostponed = () -> false;

  // The log's lock guards the following fields.
  private long lastSeenEnd = -1;
  private OptionalLong timedRollMs = OptionalLong.empty();

  LogRetention(
      LogContext log,
      LogSegments segments,
      LogLifecycle lifecycle,
      LogEpochs epochs,
      LogProducers producers,
      LogFlushes flushes,
      LogMaintenance maintenance) {
    this.log = log;
    this.segments = segments;
    this.lifecycle = lifecycle;
    this.epochs = epochs;
    this.producers = producers;
    this.flushes = flushes;
    this.maintenance = maintenance;
  }

  @Override
  public void watchTieredEnd(Supplier<OptionalLong> end) {
    tieredEnd = end;
  }

  @Override
  public void postponeIf(BooleanSupplier condition) {
    isPostponed = condition;
  }

  /**
   * Raises the log start offset in memory, and returns the result. Throws if the offset is above
   * the acknowledged end.
   */
  public long raiseStartTo(long offset) {
    log.lock.lock();
    try {
      lifecycle.checkUsable();
      if (offset > flushes.acknowledgedEnd()) {
        throw new OffsetOutOfRangeException("Offset " + offset + " is above the end of " + log.id);
      }
      return raiseStart(offset);
    } finally {
      log.lock.unlock();
    }
  }

  private long raiseStart(long offset) {
    if (segments.raiseStart(offset)) {
      epochs.truncateFromStart(offset);
    }
    return segments.state().startOffset();
  }

  /**
   * Raises the log start offset as far as the retention settings allow, and expires idle producers.
   * Returns whether segments may now be removable.
   */
  public boolean raiseStartByRetention(boolean rollsForUpload) throws IOException {
    log.maintenance.lock();
    try {
      if (lifecycle.isUsable() && firstRetainedOffset(log.nowMs()) > flushes.durableEnd()) {
        // Only records that are fsynced in their segments can be removed.
        flushes.flush();
      }
      if (lifecycle.isUsable()) {
        producers.saveLastSeenTimesIfDue();
      }
      boolean mayRemove = raiseStartUnderMaintenanceLock(rollsForUpload);
      maintenance.makeStartRecoverable();
      return mayRemove;
    } finally {
      log.maintenance.unlock();
    }
  }

  private boolean raiseStartUnderMaintenanceLock(boolean rollsForUpload) throws IOException {
    log.lock.lock();
    try {
      if (!lifecycle.isUsable()) {
        return false;
      }
      long nowMs = log.nowMs();
      producers.expireIdleProducers(nowMs);
      // Other logs may need more heap by now, which lowers this log's allowance.
      segments.enforceHeapLimit();
      segments.enforceRolledIndexLimit();
      long before = segments.state().startOffset();
      if (rollsForUpload && isDueForUpload(nowMs)) {
        roll(nowMs);
      }
      boolean hasRetention =
          log.config().cleanupPolicy().contains("delete") || log.config().isTiered();
      if (hasRetention && !isPostponed.getAsBoolean()) {
        long durable =
            Math.min(flushes.durableEnd(), segments.highWatermark().orElse(Long.MAX_VALUE));
        long from = firstRetainedOffset(nowMs);
        if (from >= segments.state().endOffset()
            && segments.state().activeBytes() > 0
            && from <= durable) {
          roll(nowMs);
        }
        raiseStart(Math.min(from, durable));
      }
      LogState now = segments.state();
      return now.startOffset() > before || now.indexOf(before) > 0;
    } finally {
      log.lock.unlock();
    }
  }

  /**
   * Rolls the active segment if a deadline must not wait for the next write: the segment is due for
   * compaction, or it is due for upload and has not grown since the last call. That happens at most
   * once per interval, unless the segments' maximum age is shorter, so that a trickle of records
   * creates few segments.
   */
  public void rollIfDue(long intervalMs) throws IOException {
    log.lock.lock();
    try {
      long nowMs = log.nowMs();
      boolean isIdle = lastSeenEnd == segments.state().endOffset();
      lastSeenEnd = segments.state().endOffset();
      long pauseMs = Math.min(intervalMs, log.config().maxSegmentMs());
      boolean isTooSoon = timedRollMs.isPresent() && nowMs - timedRollMs.getAsLong() < pauseMs;
      if (!isTooSoon
          && lifecycle.isUsable()
          && (isDueForCompaction(nowMs) || (isIdle && isDueForUpload(nowMs)))) {
        roll(nowMs);
        timedRollMs = OptionalLong.of(nowMs);
      }
    } finally {
      log.lock.unlock();
    }
  }

  /** Returns whether retention would now remove a rolled segment from the disk. */
  public boolean hasSegmentToRemove() throws IOException {
    log.lock.lock();
    try {
      return lifecycle.isUsable() && segments.state().indexOf(firstRetainedOffset(log.nowMs())) > 0;
    } finally {
      log.lock.unlock();
    }
  }

  private void roll(long nowMs) throws IOException {
    segments.roll(nowMs, producers);
    log.directory.flusher().scheduleFlush(flushes);
    maintenance.scheduleSealing();
  }

  /**
   * Returns whether the active segment has a record that is older than {@code
   * max.compaction.lag.ms}. The cleaner reaches that record only after a roll.
   */
  private boolean isDueForCompaction(long nowMs) {
    LogState now = segments.state();
    return log.config().hasCompactionDeadline()
        && now.activeBytes() > 0
        && nowMs - now.active().startedMs() > log.config().maxCompactionLagMs()
        && segments.mayRoll(now, 0);
  }

  /**
   * Returns whether a tiered log must roll its active segment so that it can be uploaded, because
   * of its age or the local retention.
   */
  private boolean isDueForUpload(long nowMs) throws IOException {
    LogConfig settings = log.config();
    LogState now = segments.state();
    if (settings.localRetention().isEmpty() || now.activeBytes() == 0) {
      return false;
    }
    LocalRetention local = settings.localRetention().get();
    return (nowMs - now.active().createdMs() > settings.segmentMs()
            || firstLocalOffset(nowMs, local) >= now.endOffset())
        && segments.mayRoll(now, 0);
  }

  /**
   * Removes the segments that are entirely below the checkpointed log start offset, and their
   * producer snapshots.
   */
  public void removeSegmentsBelowStart() throws IOException {
    log.maintenance.lock();
    try {
      flushes.flush();
      List<Segment> gone = detachSegmentsBelowStart();
      // The log's lock is not held here, because removing many files on a slow disk would block
      // appends for long.
      for (Segment segment : gone) {
        if (!lifecycle.isUsable()) {
          return;
        }
        remove(segment);
      }
      if (!gone.isEmpty()) {
        long first = segments.state().segments().getFirst().baseOffset;
        SegmentFiles.deleteSnapshotsBelow(log.disk, log.folder, first);
      }
    } finally {
      log.maintenance.unlock();
    }
  }

  /**
   * Removes the segments below the log start offset from the log's state, so that no new reader
   * finds them, and returns them.
   */
  private List<Segment> detachSegmentsBelowStart() {
    log.lock.lock();
    try {
      LogState now = segments.state();
      if (!lifecycle.isUsable()) {
        return List.of();
      }
      // A segment without an fsynced record may not have a durable name yet. A replay recreates it
      // only if an earlier segment exists.
      long durable = flushes.durableEnd();
      // The log start offset may have been raised again since its checkpoint, and recovery would
      // treat the removed files as lost.
      long below =
          Math.min(
              flushes.checkpointedStartOffset(), now.endOffset() > durable ? durable - 1 : durable);
      return segments.detachSegmentsBelow(below);
    } finally {
      log.lock.unlock();
    }
  }

  private void remove(Segment segment) throws IOException {
    // The segment is retired before its file is renamed, because readers open the file by its name.
    segment.retire();
    SegmentFiles.markDeleted(log.disk, log.folder, segment.baseOffset);
    log.directory.schedule(
        log.config().fileDeleteDelayMs(),
        () -> SegmentFiles.removeDeleted(log.disk, log.folder, segment.baseOffset));
  }

  /**
   * Returns the first offset that retention keeps on the local disk. For a tiered log, records that
   * are not uploaded expire only after all tiered records have.
   */
  private long firstRetainedOffset(long nowMs) throws IOException {
    LogConfig settings = log.config();
    if (settings.localRetention().isPresent()) {
      LocalRetention local = settings.localRetention().get();
      OptionalLong uploaded = tieredEnd.get();
      if (uploaded.isPresent() || !settings.cleanupPolicy().contains("delete")) {
        long from = Math.min(uploaded.orElse(0), firstLocalOffset(nowMs, local));
        return Math.max(from, segments.state().startOffset());
      }
    }
    return firstRetainedOffset(
        nowMs, settings.retentionMs(), settings.retentionBytes(), Long.MAX_VALUE);
  }

  /**
   * Returns the first offset that a tiered log's local retention keeps. Timestamps in the future do
   * not count, because they would keep uploaded records on the disk until then.
   */
  private long firstLocalOffset(long nowMs, LocalRetention local) throws IOException {
    return firstRetainedOffset(nowMs, local.ms(), local.bytes(), nowMs);
  }

  /**
   * Returns the first offset that the given time and size limits keep. It is the base offset of a
   * segment, the log start offset, or the log end offset.
   *
   * @param maxTimestampMs a segment with a later timestamp is judged by the time of its last write
   */
  private long firstRetainedOffset(
      long nowMs, long retentionMs, long retentionBytes, long maxTimestampMs) throws IOException {
    LogState state = segments.state();
    long surplus = retentionBytes < 0 ? -1 : state.sizeBytes() - retentionBytes;
    for (int i = 0; i < state.segments().size(); i++) {
      Segment segment = state.segments().get(i);
      int bytes = state.bytesOf(i);
      boolean old =
          retentionMs >= 0 && nowMs - newestTimestampMs(segment, maxTimestampMs) > retentionMs;
      boolean tooMuch = surplus >= bytes;
      if (bytes == 0 || (!old && !tooMuch)) {
        return Math.max(segment.baseOffset, state.startOffset());
      }
      surplus -= bytes;
    }
    return state.endOffset();
  }

  private long newestTimestampMs(Segment segment, long maxTimestampMs) throws IOException {
    long timestamp = segment.maxTimestamp();
    return timestamp >= 0 && timestamp <= maxTimestampMs
        ? timestamp
        : log.disk.lastModifiedMillis(segment.path(".log"));
  }
}
