package io.barnabas.log.partition;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.producer.ProducerStates;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.SegmentFiles;
import io.barnabas.log.segment.SegmentSwap;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log as the cleaner needs it: finds the segments to compact, and replaces old segments with new
 * ones.
 */
public final class LogCompaction {
  private static final Logger LOG = LoggerFactory.getLogger(LogCompaction.class);

  private final LogCore core;
  private final LogFlushes flushes;
  private final LogMaintenance maintenance;

  /**
   * The copy that is to take the log's place in another directory; written under the maintenance
   * lock.
   */
  private volatile Optional<LogCore> copy = Optional.empty();

  private volatile LongSupplier compactedByOthers = () -> Long.MAX_VALUE;

  LogCompaction(LogCore core, LogFlushes flushes, LogMaintenance maintenance) {
    this.core = core;
    this.flushes = flushes;
    this.maintenance = maintenance;
  }

  /** Notes that the log is copied to another directory, as long as the copy is usable. */
  public void copiedTo(LogCore other) {
    if (copy.filter(known -> known == other).isPresent()) {
      return;
    }
    // So that no replacement of segments is under way.
    core.maintenance.lock();
    try {
      copy = Optional.of(other);
    } finally {
      core.maintenance.unlock();
    }
  }

  /**
   * Whether the log is copied to another directory, or is such a copy. Neither is compacted. A
   * tombstone could be removed before it is copied, and the deleted key would come back.
   */
  public boolean isMoving() {
    return copy.filter(LogCore::isUsable).isPresent()
        || core.directory.isFuture(core.id, core.folder);
  }

  /** The part that can be compacted now, as far as segments and checkpoints tell. */
  public Cleanable cleanable() throws IOException {
    LogState now = core.state;
    long firstDirty = firstDirty(now);
    LogConfig config = core.config;
    long earliestMs =
        config.maxCompactionLagMs() == Long.MAX_VALUE ? Long.MAX_VALUE : earliest(now, firstDirty);
    return Cleanable.of(now, firstDirty, decidedEnd(), config, core.nowMs(), earliestMs);
  }

  /** The offset below which the log is compacted. */
  public long compactedEnd() {
    return firstDirty(core.state);
  }

  private long firstDirty(LogState now) {
    OptionalLong known = core.directory.files().cleaned().firstDirty(core.id.topicPartition());
    return Cleanable.firstDirty(now, known);
  }

  /** As {@code PartitionLog.watchCompactedByOthers}. */
  public void watchCompactedByOthers(LongSupplier offset) {
    compactedByOthers = offset;
  }

  /** The offset from which on other replicas may still need the tombstones and markers. */
  public long compactedByOthers() {
    return compactedByOthers.getAsLong();
  }

  /** The offset below which all records are replicated and no transaction is open. */
  private long decidedEnd() {
    long replicated = replicatedEnd();
    core.lock.lock();
    try {
      return Math.min(replicated, core.producers.firstOpenTransaction());
    } finally {
      core.lock.unlock();
    }
  }

  /** The offset below which all records are replicated; the log's start while that is unknown. */
  public long replicatedEnd() {
    return core.knownHighWatermark().orElse(core.state.startOffset());
  }

  /** The earliest time at which one of the full, dirty segments begins. */
  private static long earliest(LogState now, long firstDirty) throws IOException {
    List<Segment> segments = now.segments();
    long earliest = Long.MAX_VALUE;
    for (Segment segment : segments.subList(now.indexOf(firstDirty), segments.size() - 1)) {
      if (segment.hold()) {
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
   * Forces the log and writes the files that a start needs. After compaction a start could no
   * longer learn their contents from the batches.
   *
   * @return the offset below which all of that is on disk
   */
  public long makeDurable() throws IOException {
    maintenance.seal();
    flushes.flush();
    flushes.saveEpochsAlone();
    long durable = flushes.recoveryPoint();
    core.directory.checkpoint();
    return durable;
  }

  /** How often the log was truncated. */
  public long cuts() {
    core.lock.lock();
    try {
      return core.cuts;
    } finally {
      core.lock.unlock();
    }
  }

  /** The end of each known producer's records. */
  public Map<Long, ProducerStates.Last> lastOfProducers() {
    core.lock.lock();
    try {
      return core.producers.last();
    } finally {
      core.lock.unlock();
    }
  }

  /**
   * Makes an empty segment that is to replace others.
   *
   * @param group the segments to replace, without a gap
   * @throws NotWrittenException if no file can be made for it
   */
  public Segment begin(List<Segment> group) throws IOException, CleaningAbortedException {
    // The folder must not get another name meanwhile.
    core.maintenance.lock();
    try {
      if (!core.isUsable()) {
        throw new CleaningAbortedException("the log was closed");
      }
      long base = group.getFirst().baseOffset;
      Path file = core.folder.resolve(Segment.name(base, SegmentSwap.CLEANED));
      core.disk.delete(file);
      try {
        return new Segment(
            core.disk, core.folder, base, group.getLast().createdMs(), SegmentSwap.CLEANED);
      } catch (IOException e) {
        throw new NotWrittenException(file, e);
      }
    } finally {
      core.maintenance.unlock();
    }
  }

  /** Removes a segment from {@link #begin} that replaces none after all. */
  public void discard(Segment cleaned) throws IOException {
    cleaned.retire();
    core.maintenance.lock();
    try {
      // The folder of a closed log may belong to another by now. A start removes the file.
      if (core.isUsable()) {
        core.disk.delete(cleaned.path(SegmentSwap.CLEANED));
        core.disk.delete(cleaned.path(SegmentSwap.CLEANED_TRANSACTIONS));
      }
    } finally {
      core.maintenance.unlock();
    }
  }

  /**
   * Replaces segments by a new one.
   *
   * @param cuts the number of truncations before the old segments were read
   * @throws CleaningAbortedException if the log has changed since so that the old segments must
   *     stay. The caller then discards the new one
   */
  public void exchange(List<Segment> old, Segment cleaned, long cuts)
      throws IOException, CleaningAbortedException {
    core.maintenance.lock();
    try {
      checkUnchanged(old, cuts);
      List<Segment> held = hold(old);
      try {
        flushes.journal().forgetBefore(baseBehind(old));
        swap(old, cleaned);
        core.lock.lock();
        try {
          replace(old, cleaned);
        } finally {
          core.lock.unlock();
        }
        cleaned.file.settle(core.directory.openFiles());
        old.forEach(Segment::retire);
      } finally {
        held.forEach(Segment::release);
      }
      tidyUp(old, cleaned);
    } finally {
      core.maintenance.unlock();
    }
  }

  /** Renames the files. If that fails half way, only a start can complete it. */
  private void swap(List<Segment> old, Segment cleaned) throws IOException {
    try {
      SegmentSwap.run(core.disk, core.folder, cleaned, old);
    } catch (TooManyFilesException e) {
      throw core.fail(e);
    }
  }

  /** Keeps the old files open. A reader that opened one by its name would get the new file. */
  private static List<Segment> hold(List<Segment> old)
      throws IOException, CleaningAbortedException {
    List<Segment> held = new ArrayList<>();
    try {
      for (Segment segment : old) {
        if (!segment.hold()) {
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

  private void checkUnchanged(List<Segment> old, long cuts) throws CleaningAbortedException {
    core.lock.lock();
    try {
      if (!core.isUsable() || core.cuts != cuts || placeOf(old) < 0) {
        throw new CleaningAbortedException(
            "the log was cut or closed, or the old segments are gone");
      }
      if (isMoving()) {
        throw new CleaningAbortedException("the log is copied to another directory");
      }
    } finally {
      core.lock.unlock();
    }
  }

  /** The first offset of the segment behind these segments. */
  private long baseBehind(List<Segment> old) {
    core.lock.lock();
    try {
      return core.state.segments().get(placeOf(old) + old.size()).baseOffset;
    } finally {
      core.lock.unlock();
    }
  }

  /**
   * The index of the first of them among the log's segments; -1 if they are not all there in this
   * order.
   */
  private int placeOf(List<Segment> old) {
    List<Segment> now = core.state.segments();
    for (int first = 0; first + old.size() < now.size(); first++) {
      boolean same = true;
      for (int i = 0; i < old.size() && same; i++) {
        same = now.get(first + i) == old.get(i);
      }
      if (same) {
        return first;
      }
    }
    return -1;
  }

  private void replace(List<Segment> old, Segment cleaned) {
    LogState now = core.state;
    int first = placeOf(old);
    List<Segment> segments = new ArrayList<>(now.segments().subList(0, first));
    segments.add(cleaned);
    segments.addAll(now.segments().subList(first + old.size(), now.segments().size()));
    core.state = new LogState(segments, now.startOffset(), now.endOffset(), now.activeBytes());
    core.sealed.removeIf(one -> old.stream().anyMatch(s -> s == one.segment()));
    core.sealed.add(new LogCore.Sealed(cleaned, -1, null));
  }

  /**
   * Removes the old files and writes the new segment's indexes. A start completes that after a
   * crash.
   */
  private void tidyUp(List<Segment> old, Segment cleaned) throws IOException {
    maintenance.seal();
    TreeSet<Long> merged = new TreeSet<>();
    old.forEach(segment -> merged.add(segment.baseOffset));
    merged.remove(cleaned.baseOffset);
    for (long base : merged) {
      core.disk.delete(core.folder.resolve(Segment.name(base, ".snapshot")));
    }
    core.directory.later(
        core.config.fileDeleteDelayMs(),
        () -> {
          for (Segment segment : old) {
            SegmentFiles.removeDeleted(core.disk, core.folder, segment.baseOffset);
          }
        });
  }

  /** Notes that the log is compacted below an offset. */
  public void compacted(long offset, long cuts) throws IOException, CleaningAbortedException {
    core.maintenance.lock();
    try {
      // Records that were written after a truncation are not compacted.
      if (!core.isUsable() || cuts() != cuts) {
        throw new CleaningAbortedException("the log was cut or closed");
      }
      core.directory.files().cleaned().set(core.id.topicPartition(), offset);
    } catch (NotWrittenException e) {
      LOG.warn(
          "The progress of compaction is not saved, so a crash would repeat some of it: {}",
          e.getMessage());
    } finally {
      core.maintenance.unlock();
    }
  }
}
