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

  // Under the log's lock.
  private long lastSeenEnd = -1;
  private OptionalLong idleRollMs = OptionalLong.empty();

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

  /** As {@code PartitionLog.raiseStart}. */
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

  /** As {@code PartitionLog.raiseStartByRetention}. */
  public boolean raiseStartByRetention(boolean rollsForUpload) throws IOException {
    log.maintenance.lock();
    try {
      if (lifecycle.isUsable() && retainedFrom(log.nowMs()) > flushes.durableEnd()) {
        // Only records that are fsynced in the log's own files can be removed.
        flushes.flush();
      }
      if (lifecycle.isUsable()) {
        producers.saveTimes();
      }
      return raiseStartByRetentionAlone(rollsForUpload);
    } finally {
      log.maintenance.unlock();
    }
  }

  private boolean raiseStartByRetentionAlone(boolean rollsForUpload) throws IOException {
    log.lock.lock();
    try {
      if (!lifecycle.isUsable()) {
        return false;
      }
      long nowMs = log.nowMs();
      producers.expire(nowMs);
      // Other logs may need the heap by now.
      segments.limitHeap();
      segments.limitFullIndexes();
      long before = segments.state().startOffset();
      if (rollsForUpload && isDueForUpload(nowMs)) {
        roll(nowMs);
      }
      boolean hasRetention =
          log.config().cleanupPolicy().contains("delete")
              || log.config().localRetention().isPresent();
      if (hasRetention && !isPostponed.getAsBoolean()) {
        long durable =
            Math.min(flushes.durableEnd(), segments.highWatermark().orElse(Long.MAX_VALUE));
        long from = retainedFrom(nowMs);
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
   * Closes a tiered log's active segment if it is due and has not grown since the last call. Unless
   * {@code segment.ms} asks for more, that happens once in an interval, so that a trickle of
   * records makes few segments.
   */
  public void rollIfIdle(long intervalMs) throws IOException {
    log.lock.lock();
    try {
      long nowMs = log.nowMs();
      boolean isIdle = lastSeenEnd == segments.state().endOffset();
      lastSeenEnd = segments.state().endOffset();
      long pauseMs = Math.min(intervalMs, log.config().segmentMs());
      boolean isTooSoon = idleRollMs.isPresent() && nowMs - idleRollMs.getAsLong() < pauseMs;
      if (isIdle && !isTooSoon && lifecycle.isUsable() && isDueForUpload(nowMs)) {
        roll(nowMs);
        idleRollMs = OptionalLong.of(nowMs);
      }
    } finally {
      log.lock.unlock();
    }
  }

  /** Whether retention would remove a closed segment from the disk. */
  public boolean hasSegmentToRemove() throws IOException {
    log.lock.lock();
    try {
      return lifecycle.isUsable() && segments.state().indexOf(retainedFrom(log.nowMs())) > 0;
    } finally {
      log.lock.unlock();
    }
  }

  private void roll(long nowMs) throws IOException {
    segments.roll(nowMs, producers);
    log.directory.flusher().add(flushes);
    maintenance.sealSoon();
  }

  /** Whether a tiered log must close its active segment, although no append may ever fill it. */
  private boolean isDueForUpload(long nowMs) throws IOException {
    LogConfig settings = log.config();
    LogState now = segments.state();
    if (settings.localRetention().isEmpty() || now.activeBytes() == 0) {
      return false;
    }
    LocalRetention local = settings.localRetention().get();
    return (nowMs - now.active().createdMs() > settings.segmentMs()
            || retainedFrom(nowMs, local.ms(), local.bytes()) >= now.endOffset())
        && segments.mayRoll(now, 0);
  }

  /** As {@code PartitionLog.removeBelowStart}. */
  public void removeBelowStart() throws IOException {
    log.maintenance.lock();
    try {
      flushes.flush();
      List<Segment> gone = takeBelowStart();
      // Without the lock that appends need, because many files on a slow disk take long.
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

  /** Takes the segments below the start out of the log, so that no new reader finds them. */
  private List<Segment> takeBelowStart() {
    log.lock.lock();
    try {
      LogState now = segments.state();
      if (!lifecycle.isUsable()) {
        return List.of();
      }
      // A segment with no fsynced record may have no name on disk yet. A replay makes it again only
      // if it finds an earlier one.
      long durable = flushes.durableEnd();
      // The start may have been raised again since its checkpoint, and recovery would miss the
      // files.
      long below =
          Math.min(flushes.startOnDisk(), now.endOffset() > durable ? durable - 1 : durable);
      return segments.takeBelow(below);
    } finally {
      log.lock.unlock();
    }
  }

  private void remove(Segment segment) throws IOException {
    // Before its file gets another name, because readers open the file by its name.
    segment.retire();
    SegmentFiles.markDeleted(log.disk, log.folder, segment.baseOffset);
    log.directory.later(
        log.config().fileDeleteDelayMs(),
        () -> SegmentFiles.removeDeleted(log.disk, log.folder, segment.baseOffset));
  }

  /**
   * The first offset to keep on disk. Records that are not uploaded expire after all tiered ones.
   */
  private long retainedFrom(long nowMs) throws IOException {
    LogConfig settings = log.config();
    if (settings.localRetention().isPresent()) {
      LocalRetention local = settings.localRetention().get();
      OptionalLong uploaded = tieredEnd.get();
      if (uploaded.isPresent() || !settings.cleanupPolicy().contains("delete")) {
        long from = Math.min(uploaded.orElse(0), retainedFrom(nowMs, local.ms(), local.bytes()));
        return Math.max(from, segments.state().startOffset());
      }
    }
    return retainedFrom(nowMs, settings.retentionMs(), settings.retentionBytes());
  }

  /** The first offset within some limits: the base offset of a segment, or the log's end. */
  private long retainedFrom(long nowMs, long retentionMs, long retentionBytes) throws IOException {
    LogState state = segments.state();
    long surplus = retentionBytes < 0 ? -1 : state.sizeBytes() - retentionBytes;
    for (int i = 0; i < state.segments().size(); i++) {
      Segment segment = state.segments().get(i);
      int bytes = state.bytesOf(i);
      boolean old = retentionMs >= 0 && nowMs - newest(segment) > retentionMs;
      boolean tooMuch = surplus >= bytes;
      if (bytes == 0 || (!old && !tooMuch)) {
        return Math.max(segment.baseOffset, state.startOffset());
      }
      surplus -= bytes;
    }
    return state.endOffset();
  }

  private long newest(Segment segment) throws IOException {
    long timestamp = segment.maxTimestamp();
    return timestamp >= 0 ? timestamp : log.disk.lastModifiedMillis(segment.path(".log"));
  }
}
