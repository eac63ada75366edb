package io.barnabas.log.partition;

import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.producer.ProducerTimes;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.SegmentFiles;
import io.barnabas.log.settings.LogConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maintains a log: writes the files beside its records, raises its start and closes it. */
public final class LogMaintenance {
  private static final Logger LOG = LoggerFactory.getLogger(LogMaintenance.class);

  /** After a crash, so many bytes may have to be read again beside the batches' headers. */
  private static final int RECOVERY_BYTES = 1 << 20;

  /**
   * A log that grows by so many bytes does not wait for the directory's next checkpoint. Else a
   * start after a crash would read a minute of the full load. The few forces cost little beside
   * those of so many records.
   */
  private static final int CHECKPOINT_BYTES = 64 << 20;

  /** The next start reads so few bytes faster than this one writes the files that spare it. */
  private static final int REREAD_BYTES = 64 * 1024;

  private final LogCore core;
  private final LogFlushes flushes;

  // Under the maintenance lock.
  private @Nullable Segment recoverable;
  private int recoverableBytes;
  private long recoverableOffset = -1;

  LogMaintenance(LogCore core, LogFlushes flushes) {
    this.core = core;
    this.flushes = flushes;
    if (core.recoverable) {
      recoverable = core.state.active();
      recoverableBytes = core.state.activeBytes();
      recoverableOffset = core.state.endOffset();
    }
  }

  /** The bytes at the end of the active segment that the files beside it do not cover. */
  private int unrecoverableBytes() {
    LogState now = core.state;
    return now.activeBytes() - (now.active() == recoverable ? recoverableBytes : 0);
  }

  /** Writes the indexes and the producers of segments that are full. */
  public void seal() throws IOException {
    core.maintenance.lock();
    try {
      List<LogCore.Sealed> full;
      core.lock.lock();
      try {
        full = core.sealed;
        core.sealed = new ArrayList<>();
      } finally {
        core.lock.unlock();
      }
      if (core.isUsable()) {
        for (LogCore.Sealed one : full) {
          sealOne(one);
        }
        saveOutdatedTransactions();
      }
    } finally {
      core.maintenance.unlock();
    }
  }

  private void saveOutdatedTransactions() throws IOException {
    try {
      if (core.transactions.isOutdated()) {
        core.transactions.saveWith(Map.of());
      }
    } catch (NotWrittenException e) {
      LOG.warn("The transaction indexes are written later: {}", e.getMessage());
    }
  }

  /** Has the housekeeper seal the full segments. */
  void sealSoon() {
    core.directory.later(0, () -> core.attempt(this::seal));
  }

  private void sealOne(LogCore.Sealed one) throws IOException {
    try {
      writeBeside(one.segment(), Long.MAX_VALUE, one.nextOffset(), one.producers());
      one.segment().thinIndexes();
    } catch (NotWrittenException e) {
      core.lock.lock();
      try {
        core.sealed.add(one);
      } finally {
        core.lock.unlock();
      }
      LOG.warn("The files beside a full segment are written later: {}", e.getMessage());
    }
  }

  private void writeBeside(
      Segment segment, long indexBelow, long offset, @Nullable ByteBuffer producers)
      throws IOException {
    Map<Path, ByteBuffer> files = new HashMap<>(segment.indexFiles(indexBelow));
    if (producers != null) {
      files.put(snapshot(offset), producers);
    }
    // A start searches only the batches behind the snapshot for aborted transactions.
    core.transactions.saveWith(files);
    if (producers != null) {
      saveProducerTimes();
    }
  }

  /** Notes when each producer was last seen. Under the maintenance lock, once the log is open. */
  void saveProducerTimes() {
    ProducerTimes times;
    core.lock.lock();
    try {
      if (!core.producers.takeNewTimes()) {
        return;
      }
      times = core.producerTimes();
    } finally {
      core.lock.unlock();
    }
    try {
      times.write(core.disk, core.folder);
    } catch (NotWrittenException e) {
      LOG.warn("A restart would keep the producers for longer: {}", e.getMessage());
    }
  }

  private Path snapshot(long offset) {
    return core.folder.resolve(Segment.name(offset, ".snapshot"));
  }

  /**
   * Whether a full segment has unforced bytes, because its topic's settings do not ask for a force.
   */
  private boolean isFullOneUnforced() {
    core.lock.lock();
    try {
      List<Segment> segments = core.state.segments();
      return segments.size() > 1 && segments.get(segments.size() - 2).dirty;
    } finally {
      core.lock.unlock();
    }
  }

  /**
   * Writes the files that spare a start after a crash to read the active segment, if that has
   * grown.
   */
  public void makeRecoverable() throws IOException {
    core.maintenance.lock();
    try {
      if (isFullOneUnforced()) {
        // An unforced file stays open.
        flushes.flush();
      }
      if (!core.isUsable() || !core.config.flushes() || unrecoverableBytes() < RECOVERY_BYTES) {
        return;
      }
      Segment active;
      int bytes;
      long end;
      ByteBuffer producers;
      core.lock.lock();
      try {
        active = core.state.active();
        bytes = core.state.activeBytes();
        end = core.state.endOffset();
        producers = core.producers.snapshot();
      } finally {
        core.lock.unlock();
      }
      flushes.flush();
      flushes.saveEpochs();
      if (flushes.recoveryPoint() < end) {
        return;
      }
      // No entry of a later batch: a crash could take the batch and leave the entry.
      writeBeside(active, end, end, producers);
      if (recoverableOffset >= 0 && !isSegmentStart(recoverableOffset)) {
        core.disk.delete(snapshot(recoverableOffset));
      }
      recoverable = active;
      recoverableBytes = bytes;
      recoverableOffset = end;
    } finally {
      core.maintenance.unlock();
    }
  }

  /** Notes that an append has changed the size of the active segment. */
  void grew(int fromBytes, int toBytes) {
    if (fromBytes / CHECKPOINT_BYTES < toBytes / CHECKPOINT_BYTES && core.config.flushes()) {
      core.directory.later(
          0,
          () -> {
            core.attempt(this::makeRecoverable);
            core.directory.checkpoint();
          });
    }
  }

  private boolean isSegmentStart(long offset) {
    return core.state.segments().stream().anyMatch(s -> s.baseOffset == offset);
  }

  /** As {@code PartitionLog.updateConfig}. */
  public void updateConfig(LogConfig changed) {
    if (!changed.equals(core.config)) {
      core.directory.noteSettings(core.id, changed);
      core.config = changed;
      flushes.flushSoon();
    }
  }

  /** As {@code PartitionLog.raiseStart}. */
  public long raiseStartTo(long offset) {
    core.lock.lock();
    try {
      core.checkUsable();
      if (offset > flushes.acknowledgedEnd()) {
        throw new OffsetOutOfRangeException("Offset " + offset + " is above the end of " + core.id);
      }
      return raiseStart(offset);
    } finally {
      core.lock.unlock();
    }
  }

  private long raiseStart(long offset) {
    LogState old = core.state;
    if (offset > old.startOffset()) {
      core.state = old.withStart(offset);
      core.epochs.truncateFromStart(offset);
    }
    return core.state.startOffset();
  }

  /** As {@code PartitionLog.raiseStartByRetention}. */
  public boolean raiseStartByRetention() throws IOException {
    core.maintenance.lock();
    try {
      if (core.isUsable() && Retention.retainedFrom(core, core.nowMs()) > flushes.durableEnd()) {
        // Only records that are forced in the log's own files can be removed.
        flushes.flush();
      }
      if (core.isUsable()) {
        saveProducerTimes();
      }
      return raiseStartByRetentionAlone();
    } finally {
      core.maintenance.unlock();
    }
  }

  private boolean raiseStartByRetentionAlone() throws IOException {
    core.lock.lock();
    try {
      if (!core.isUsable()) {
        return false;
      }
      long nowMs = core.nowMs();
      core.producers.expire(nowMs, core.directory.options().producerIdExpirationMs());
      // Other logs may need the heap by now.
      core.limitHeap();
      long before = core.state.startOffset();
      if (core.config.cleanupPolicy().contains("delete")) {
        long durable =
            Math.min(flushes.durableEnd(), core.knownHighWatermark().orElse(Long.MAX_VALUE));
        long from = Retention.retainedFrom(core, nowMs);
        if (from >= core.state.endOffset() && core.state.activeBytes() > 0 && from <= durable) {
          core.roll(nowMs);
          core.directory.flusher().add(flushes);
          sealSoon();
        }
        raiseStart(Math.min(from, durable));
      }
      List<Segment> segments = core.state.segments();
      return core.state.startOffset() > before
          || (segments.size() > 1 && segments.get(1).baseOffset <= before);
    } finally {
      core.lock.unlock();
    }
  }

  /** As {@code PartitionLog.removeBelowStart}. */
  public void removeBelowStart() throws IOException {
    core.maintenance.lock();
    try {
      flushes.flush();
      List<Segment> gone = takeBelowStart();
      // Without the lock that appends need, because many files on a slow disk take long.
      for (Segment segment : gone) {
        if (!core.isUsable()) {
          return;
        }
        remove(segment);
      }
      if (!gone.isEmpty()) {
        long first = core.state.segments().getFirst().baseOffset;
        SegmentFiles.deleteSnapshotsBelow(core.disk, core.folder, first);
      }
    } finally {
      core.maintenance.unlock();
    }
  }

  /** Takes the segments below the start out of the log, so that no new reader finds them. */
  private List<Segment> takeBelowStart() {
    core.lock.lock();
    try {
      LogState now = core.state;
      if (!core.isUsable()) {
        return List.of();
      }
      // A segment with no forced record may have no name on disk yet. A replay makes it again only
      // if it finds an earlier one.
      long durable = flushes.durableEnd();
      long below = Math.min(now.startOffset(), now.endOffset() > durable ? durable - 1 : durable);
      int count = 0;
      while (count < now.segments().size() - 1
          && now.segments().get(count + 1).baseOffset <= below) {
        count++;
      }
      List<Segment> gone = List.copyOf(now.segments().subList(0, count));
      if (count > 0) {
        core.sealed.removeIf(one -> gone.contains(one.segment()));
        List<Segment> kept = now.segments().subList(count, now.segments().size());
        core.state = new LogState(kept, now.startOffset(), now.endOffset(), now.activeBytes());
      }
      return gone;
    } finally {
      core.lock.unlock();
    }
  }

  private void remove(Segment segment) throws IOException {
    // Before its file gets another name, because readers open the file by its name.
    segment.retire();
    SegmentFiles.markDeleted(core.disk, core.folder, segment.baseOffset);
    core.directory.later(
        core.config.fileDeleteDelayMs(),
        () -> SegmentFiles.removeDeleted(core.disk, core.folder, segment.baseOffset));
  }

  /**
   * Closes the files. A clean close first forces the log and writes the files that spare the next
   * start a scan. An I/O error fails the directory.
   */
  public void close(boolean clean) {
    // No other write may be under way then: the folder may get another name next.
    core.maintenance.lock();
    try {
      if (core.closed) {
        return;
      }
      if (clean) {
        seal();
        flushes.flush();
      }
    } catch (IOException e) {
      core.directory.fail(e);
    } finally {
      closeFiles(clean);
      core.maintenance.unlock();
      flushes.fail();
    }
  }

  private void closeFiles(boolean clean) {
    core.flushing.lock();
    core.lock.lock();
    try {
      if (core.closed) {
        return;
      }
      // Forces the batches that were appended since the flush.
      boolean durable = clean && flushes.forceAlone();
      boolean write = durable && unrecoverableBytes() >= REREAD_BYTES;
      core.closed = true;
      core.heap.close();
      flushes.journal().close();
      core.state.segments().forEach(Segment::retire);
      if (write) {
        core.state.active().completeTimeIndex();
        long end = core.state.endOffset();
        writeBeside(core.state.active(), end, end, core.producers.snapshot());
      } else if (durable) {
        saveProducerTimes();
      }
    } catch (NotWrittenException e) {
      LOG.warn("The next start has more to read: {}", e.getMessage());
    } catch (IOException e) {
      core.directory.fail(e);
    } finally {
      core.lock.unlock();
      core.flushing.unlock();
    }
  }
}
