package io.barnabas.log.partition;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.producer.ProducerLoader;
import io.barnabas.log.producer.ProducerTimes;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the end of a log, durably. Holds all of the log's locks meanwhile. Writes the checkpoints
 * first, so that a full disk leaves the log as it was.
 */
public final class LogTruncation {
  private static final Logger LOG = LoggerFactory.getLogger(LogTruncation.class);

  private final LogCore core;
  private final LogFlushes flushes;

  LogTruncation(LogCore core, LogFlushes flushes) {
    this.core = core;
    this.flushes = flushes;
  }

  private interface Cut {
    void run() throws IOException;
  }

  /** As {@code PartitionLog.truncateTo}. */
  public void truncateTo(long offset, int leaderEpoch) throws IOException {
    alone(
        leaderEpoch,
        () -> {
          LogState old = core.state;
          if (offset >= old.endOffset()) {
            return;
          }
          if (offset < old.segments().getFirst().baseOffset) {
            restart(offset);
          } else {
            cut(old, offset);
          }
        });
  }

  /** As {@code PartitionLog.truncateFullyAndStartAt}. */
  public void truncateFullyAndStartAt(long offset, int leaderEpoch) throws IOException {
    alone(leaderEpoch, () -> restart(offset));
  }

  private void alone(int leaderEpoch, Cut cut) throws IOException {
    List<Runnable> waitInVain = List.of();
    // A flush or a seal that is under way must not describe removed records afterwards.
    core.maintenance.lock();
    core.flushing.lock();
    core.lock.lock();
    try {
      core.checkUsable();
      core.checkEpoch(leaderEpoch);
      cut.run();
      core.limitHeap();
      waitInVain = flushes.takeAbove(core.state.endOffset());
    } catch (NotWrittenException e) {
      throw new KafkaStorageException(
          core.id + " cannot be cut, because the disk is full: " + e.getMessage(), e);
    } catch (IOException e) {
      throw core.fail(e);
    } finally {
      core.lock.unlock();
      core.flushing.unlock();
      core.maintenance.unlock();
    }
    waitInVain.forEach(Runnable::run);
  }

  private void cut(LogState old, long offset) throws IOException {
    int keep = old.indexOf(offset);
    BatchCursor first = old.segments().get(keep).find(offset, old.bytesOf(keep));
    long end = first == null ? offset : Math.min(offset, first.baseOffset());
    // The recovery point must not be above the end that a crash during this leaves.
    announce(old.segments().get(keep).baseOffset, end);
    leaveJournal(old, keep);
    SegmentFiles.deleteIndexes(core.disk, core.folder, old.segments().get(keep).baseOffset);
    dropFrom(old, keep + 1);
    forceBefore(old, keep);
    rebuildActive(old, keep, offset);
  }

  /**
   * Forces the records that stay in the log's own files. Keeps a replay of the journal from
   * bringing back the others.
   */
  private void leaveJournal(LogState old, int keep) throws IOException {
    forceBefore(old, keep + 1);
    if (core.folderDirty) {
      core.disk.forceDirectory(core.folder);
    }
    flushes.journal().forgetAll();
  }

  /**
   * Removes the part that will go from the directory's files.
   *
   * @param recoveryPoint the offset below which nothing changes
   * @throws NotWrittenException if the disk is full; the log is unchanged
   */
  private void announce(long recoveryPoint, long end) throws IOException {
    LogFlushes.OnDisk before = flushes.lower(recoveryPoint);
    try {
      core.directory.files().watermarks().cut(core.id.topicPartition(), end);
      core.directory.files().cleaned().cut(core.id.topicPartition(), end);
      core.directory.checkpoint();
    } catch (NotWrittenException e) {
      flushes.restore(before);
      throw e;
    }
  }

  private void dropFrom(LogState old, int index) throws IOException {
    for (int i = old.segments().size() - 1; i >= index; i--) {
      // Before the file is removed, because readers open it by its name.
      old.segments().get(i).retire();
      SegmentFiles.delete(core.disk, core.folder, old.segments().get(i).baseOffset);
    }
    // It would make new producers at the same offsets look like forgotten ones.
    core.disk.delete(core.folder.resolve(ProducerTimes.FILE));
    core.sealed.removeIf(s -> old.segments().indexOf(s.segment()) >= index - 1);
    core.disk.forceDirectory(core.folder);
  }

  /**
   * Forces the segments that stay as they are, if no flush has done so. Begins with the oldest,
   * because no segment may be on disk before an older one.
   */
  private static void forceBefore(LogState old, int index) throws IOException {
    for (Segment segment : old.segments().subList(0, index)) {
      if (segment.dirty) {
        segment.file.force();
        segment.dirty = false;
      }
    }
  }

  /**
   * Truncates a segment and opens it again, so that its indexes are built from the remaining
   * batches.
   */
  private void rebuildActive(LogState old, int index, long offset) throws IOException {
    Segment cut = old.segments().get(index);
    // Its readers keep the open file, which is shorter from now on.
    boolean held = cut.hold();
    try {
      BatchCursor found = cut.find(offset, cut.size());
      int bytes = found == null ? cut.size() : found.position();
      Segment fresh = new Segment(core.disk, core.folder, cut.baseOffset, cut.createdMs());
      try {
        rebuildActive(old, index, offset, fresh, bytes);
      } finally {
        if (core.state.active() != fresh) {
          fresh.retire();
        }
      }
    } finally {
      if (held) {
        cut.release();
      }
    }
  }

  private void rebuildActive(LogState old, int index, long offset, Segment fresh, int bytes)
      throws IOException {
    Segment cut = old.segments().get(index);
    fresh.transactions = cut.transactions.truncatedTo(offset);
    fresh.cutTo(bytes);
    fresh.file.force();
    fresh.dirty = false;
    if (!cut.unverified.isEmpty()) {
      fresh.unverified.begin(bytes);
    }
    long end = cut.baseOffset;
    int at = 0;
    BatchCursor cursor = fresh.cursor(0, bytes);
    while (cursor.advance()) {
      fresh.note(cursor.header(), cursor.at(), cursor.position(), core.config.indexIntervalBytes());
      end = cursor.lastOffset() + 1;
      at += cursor.size();
    }
    if (at < bytes) {
      throw new CorruptLogException(
          fresh.path(".log"), at, end, Math.max(end, offset - 1), "has no batch");
    }
    List<Segment> segments = new ArrayList<>(old.segments().subList(0, index));
    segments.add(fresh);
    fresh.file.settle(core.directory.openFiles());
    cut.retire();
    ProducerTimes times = core.producerTimes();
    core.epochs.truncateFromEnd(end);
    long start = Math.min(old.startOffset(), end);
    ProducerLoader.Producers known =
        new ProducerLoader(
                core.disk,
                core.folder,
                core.disk.list(core.folder),
                core.producers,
                segments,
                core.nowMs())
            .afterCut(start, end);
    core.producers.restore(times, known.snapshot());
    core.producers.timesUnsaved();
    if (known.removed()) {
      core.disk.forceDirectory(core.folder);
    }
    core.publishTransactions();
    core.state = new LogState(segments, start, end, bytes);
    core.transactions.noteChanges();
    flushes.allDurable(end);
  }

  private void restart(long offset) throws IOException {
    LogState old = core.state;
    core.state = old.withStart(Math.min(offset, old.startOffset()));
    try {
      announce(0, offset);
    } catch (NotWrittenException e) {
      core.state = old;
      throw e;
    }
    flushes.journal().forgetAll();
    dropFrom(old, 0);
    for (Path name : core.disk.list(core.folder)) {
      if (name.toString().endsWith(".snapshot")) {
        core.disk.delete(core.folder.resolve(name));
      }
    }
    Segment fresh = new Segment(core.disk, core.folder, offset, core.nowMs());
    fresh.file.force();
    core.disk.forceDirectory(core.folder);
    fresh.file.settle(core.directory.openFiles());
    core.epochs.clear();
    core.producers.clear();
    core.publishTransactions();
    core.state = new LogState(List.of(fresh), offset, offset, 0);
    flushes.allDurable(offset);
    try {
      core.directory.checkpoint();
    } catch (NotWrittenException e) {
      LOG.warn("The checkpoint is written later: {}", e.getMessage());
    }
  }
}
