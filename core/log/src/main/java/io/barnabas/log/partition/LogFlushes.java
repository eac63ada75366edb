package io.barnabas.log.partition;

import io.barnabas.log.directory.CheckpointedLog;
import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.disk.Flusher;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.journal.JournalledLog;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.Segment;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/**
 * Owns how much of a log is durable, and the callbacks that wait for that. Records become durable
 * through the directory's journal or by an fsync of their segment. The acknowledged end follows
 * either; the durable end and the recovery point follow only the fsync.
 */
public final class LogFlushes implements Flusher.Flushable, CheckpointedLog {
  /** A log that was only opened saves its epochs so much later, when the start is over. */
  private static final long OPENED_EPOCHS_MS = 15_000;

  /** The pause before an fsync is tried again, if a file could not be opened for it. */
  private static final long RETRY_MS = 1_000;

  private final LogContext log;
  private final LogSegments segments;
  private final LogLifecycle lifecycle;
  private final LogEpochs epochs;
  private final OffsetWaiters<Runnable> waiters = new OffsetWaiters<>(_ -> false);
  private final AtomicReference<Flusher.Turn> turn = new AtomicReference<>(Flusher.Turn.NONE);
  private final AtomicBoolean timed = new AtomicBoolean();
  private final AtomicBoolean savingEpochs = new AtomicBoolean();
  private final AtomicBoolean retrying = new AtomicBoolean();
  private final LogJournal journal;

  /** How often the log was truncated. An fsync from before a truncation says nothing after it. */
  private long truncations;

  // Written under the lock.
  private volatile long durableEnd;

  /** The journal has all from {@link #unjournalledEnd} to here on the disk. */
  private long journalledEnd;

  /**
   * Some records below this offset are not in the journal. They are safe only once they are
   * fsynced.
   */
  private long unjournalledEnd;

  /** Whether the caller of an append has to have the files fsynced. */
  private volatile boolean isFsyncDue;

  private volatile boolean isBeingTruncated;
  private volatile long acknowledgedEnd;
  private volatile long recoveryPoint;
  private volatile @Nullable LongConsumer listener;

  /** Where the log begins as its directory's checkpoint has it. */
  private volatile long checkpointedStart;

  LogFlushes(
      LogContext log,
      LogSegments segments,
      LogLifecycle lifecycle,
      LogEpochs epochs,
      long durableEnd) {
    this.log = log;
    this.segments = segments;
    this.lifecycle = lifecycle;
    this.epochs = epochs;
    this.durableEnd = durableEnd;
    recoveryPoint = durableEnd;
    unjournalledEnd = segments.state().endOffset();
    acknowledgedEnd = Math.max(durableEnd, promised(segments.state().endOffset()));
    journal = new LogJournal(log, segments, this);
  }

  /**
   * All records below this offset are on the disk, in the files or in the journal. Under the lock.
   */
  private long safeEnd() {
    return durableEnd < unjournalledEnd ? durableEnd : Math.max(durableEnd, journalledEnd);
  }

  /**
   * The offset below which records may be acknowledged: the log's end, unless too many records are
   * not on the disk.
   */
  private long promised(long end) {
    long safe = safeEnd();
    return end - safe >= log.config().flushMessages() ? safe : end;
  }

  /** All records below this offset are on the disk in the log's own files. */
  public long durableEnd() {
    return durableEnd;
  }

  /**
   * The files beside the data are on disk up to this offset. Recovery has to read the batches above
   * it.
   */
  @Override
  public long recoveryPoint() {
    return recoveryPoint;
  }

  /** As {@code PartitionLog.startOnDisk}. */
  public long startOnDisk() {
    return Math.min(checkpointedStart, segments.state().startOffset());
  }

  @Override
  public TopicIdPartition id() {
    return log.id;
  }

  @Override
  public long startOffset() {
    return segments.state().startOffset();
  }

  @Override
  public OptionalLong highWatermark() {
    OptionalLong watermark = segments.highWatermark();
    long durable = acknowledgedEnd;
    // The checkpoint has been lowered for a truncation, and must stay so until it is complete. Else
    // recovery would take the records that it removes for lost ones.
    boolean isStartOnDisk = checkpointedStart >= segments.state().segments().getFirst().baseOffset;
    return watermark.isEmpty() || isBeingTruncated || !isStartOnDisk
        ? OptionalLong.empty()
        : OptionalLong.of(Math.min(watermark.getAsLong(), durable));
  }

  @Override
  public AtomicReference<Flusher.Turn> turn() {
    return turn;
  }

  @Override
  public void startCheckpointed(long offset) {
    checkpointedStart = offset;
  }

  /** Below it all is as safe as the topic asks. */
  public long acknowledgedEnd() {
    return acknowledgedEnd;
  }

  public void onFlushed(LongConsumer consumer) {
    listener = consumer;
  }

  /** Which way appended records come to the disk. */
  enum Way {
    /** No acknowledgement waits for the disk. */
    SOME_TIME,
    JOURNAL,
    FSYNC
  }

  /**
   * Records were appended, under the lock. The journal takes them if it can.
   *
   * @param position where they begin in the newest segment's file
   * @param soon whether other threads bring them to the disk; else the caller does
   */
  Way appended(ByteBuffer batches, int position, long endOffset, boolean soon) {
    boolean isJournalled = journal.add(batches, position, endOffset, soon);
    if (!isJournalled) {
      unjournalledEnd = endOffset;
    }
    long promised = promised(endOffset);
    acknowledgedEnd = Math.max(acknowledgedEnd, promised);
    if (promised == endOffset) {
      return Way.SOME_TIME;
    }
    if (isJournalled) {
      return Way.JOURNAL;
    }
    if (!soon) {
      isFsyncDue = true;
    }
    return Way.FSYNC;
  }

  /** The second step of an append, without the lock. */
  void appended(Way way) {
    if (way == Way.FSYNC) {
      log.directory.flusher().add(this);
    }
    if (way != Way.SOME_TIME) {
      return;
    }
    long flushMs = log.config().flushMs();
    if (flushMs != Long.MAX_VALUE && timed.compareAndSet(false, true)) {
      log.directory.later(flushMs, this::flushInTime);
    }
    tell();
  }

  private void flushInTime() {
    timed.set(false);
    flushSoon();
  }

  /** Has a flusher's thread fsync all that was appended before. */
  public void flushSoon() {
    log.directory.flusher().add(this);
  }

  private void tell() {
    LongConsumer told = listener;
    if (told != null) {
      told.accept(acknowledgedEnd);
    }
  }

  /** Fsyncs all earlier appends, and then runs the callbacks that waited for them. */
  @Override
  public void flush() {
    // One fsync at a time: a second would find nothing dirty while the first still runs.
    if (needsFsync() || holdsUpLaterRecords()) {
      // Counts as a call of the disk: the running fsync may have begun when no producer waited for
      // it.
      log.disk.await(() -> {
        log.flushing.lock();
        return true;
      });
    } else {
      log.flushing.lock();
    }
    try {
      flushAlone();
    } finally {
      log.flushing.unlock();
    }
  }

  /** While a flusher has this log's turn, records that come later wait for that same turn. */
  private boolean holdsUpLaterRecords() {
    return turn.get() != Flusher.Turn.NONE && log.config().flushMessages() == 1;
  }

  /**
   * Like {@link #flush}, unless another thread fsyncs or truncates the log. The journal asks again.
   */
  void flushUnlessBusy() {
    if (!log.flushing.hasQueuedThreads() && log.flushing.tryLock()) {
      try {
        flushAlone();
      } finally {
        log.flushing.unlock();
      }
    }
  }

  private void flushAlone() {
    Taken taken = take();
    if (taken != null && fsync(taken)) {
      journal.fsynced(taken.journalled());
      flushed(taken);
    }
  }

  /** Under all locks, when the log closes: fsyncs the rest; whether all is on disk. */
  boolean fsyncAlone() {
    Taken taken = take();
    if (taken == null || !fsync(taken)) {
      return false;
    }
    durableEnd = taken.end();
    journal.fsynced(taken.journalled());
    saveEpochs();
    return true;
  }

  /**
   * The work of one fsync.
   *
   * @param journalled the journal's newest entry for these records
   * @param bytes as {@link LogJournal#fsyncBegins}
   * @param isAwaited whether records count only once that is done
   */
  private record Taken(
      List<Segment> dirty,
      boolean folder,
      long end,
      long truncationsBefore,
      long journalled,
      long bytes,
      boolean isAwaited) {}

  /** Takes all that is to be fsynced now; null if nothing can be. */
  private @Nullable Taken take() {
    try {
      return takeAll();
    } catch (TooManyFilesException e) {
      return null;
    } catch (IOException e) {
      lifecycle.fail(e);
      // This log can no longer be fsynced, so the journal need not wait for it.
      journal.fsynced(journal.newestEntry());
      return null;
    }
  }

  private @Nullable Taken takeAll() throws IOException {
    List<Segment> dirty = new ArrayList<>(1);
    log.lock.lock();
    try {
      if (!lifecycle.isOpen()) {
        return null;
      }
      segments.takeDirty(dirty);
      return new Taken(
          dirty,
          segments.takeFolderDirty(),
          segments.state().endOffset(),
          truncations,
          journal.newestEntry(),
          journal.fsyncBegins(),
          durableEnd < unjournalledEnd);
    } catch (IOException e) {
      putOff(dirty, false);
      dirty.forEach(Segment::release);
      throw e;
    } finally {
      log.lock.unlock();
    }
  }

  /** Marks the segments and the folder as dirty again, so that they are fsynced later. */
  private void putOff(List<Segment> dirty, boolean folder) {
    log.lock.lock();
    try {
      segments.markDirty(dirty, folder);
    } finally {
      log.lock.unlock();
    }
    if (retrying.compareAndSet(false, true)) {
      log.directory.later(RETRY_MS, this::retry);
    }
  }

  private void retry() {
    retrying.set(false);
    flushSoon();
  }

  /** Whether the fsync succeeded. If not, the directory has failed, or the fsync is tried again. */
  private boolean fsync(Taken taken) {
    try {
      for (Segment segment : taken.dirty) {
        segment.file.fsync(taken.isAwaited);
      }
      if (taken.folder) {
        (taken.isAwaited ? log.disk : log.disk.unwatched()).fsyncDirectory(log.folder);
      }
    } catch (TooManyFilesException e) {
      // Only the folder had to be opened. To fsync a fsynced file again costs nothing.
      putOff(taken.dirty, taken.folder);
      return false;
    } catch (IOException e) {
      lifecycle.fail(e);
      return false;
    } finally {
      taken.dirty.forEach(Segment::release);
    }
    return true;
  }

  /** Writes the leader epochs if they changed. */
  public void saveEpochsAlone() {
    log.maintenance.lock();
    try {
      saveEpochs();
    } finally {
      log.maintenance.unlock();
    }
  }

  /** Under the maintenance lock: writes the leader epochs if they changed. */
  void saveEpochs() {
    String changes;
    long end;
    savingEpochs.set(false);
    log.lock.lock();
    try {
      if (!lifecycle.isUsable()) {
        return;
      }
      changes = epochs.takeChanges();
      end = durableEnd;
    } finally {
      log.lock.unlock();
    }
    boolean saved = changes == null || writeEpochs(changes);
    log.lock.lock();
    try {
      epochs.written(saved);
      if (saved) {
        recoveryPoint = Math.max(recoveryPoint, end);
      }
    } finally {
      log.lock.unlock();
    }
  }

  private boolean writeEpochs(String text) {
    try {
      AtomicFiles.replace(log.disk, log.folder.resolve(EpochCache.FILE), text);
      return true;
    } catch (NotWrittenException e) {
      return false;
    } catch (IOException e) {
      lifecycle.fail(e);
      return false;
    }
  }

  private void flushed(Taken taken) {
    long end = taken.end();
    List<Runnable> ready;
    log.lock.lock();
    try {
      journal.safe(taken.bytes());
      if (truncations != taken.truncationsBefore() || end <= durableEnd) {
        return;
      }
      durableEnd = end;
      if (epochs.isSaved()) {
        recoveryPoint = end;
      } else if (savingEpochs.compareAndSet(false, true)) {
        // No caller waits for this: after a crash, the batches above the recovery point give their
        // epochs.
        log.directory.later(taken.bytes() == 0 ? OPENED_EPOCHS_MS : 0, this::saveEpochsAlone);
      }
      acknowledgedEnd = Math.max(acknowledgedEnd, promised(segments.state().endOffset()));
      ready = waiters.takeUpTo(acknowledgedEnd);
    } finally {
      log.lock.unlock();
    }
    tell();
    ready.forEach(Runnable::run);
  }

  /** The journal has all that it took up to this end on the disk. */
  void journalled(JournalledLog.End end) {
    List<Runnable> ready;
    log.lock.lock();
    try {
      if (truncations != end.truncations() || end.offset() <= journalledEnd) {
        return;
      }
      journalledEnd = end.offset();
      if (durableEnd >= unjournalledEnd) {
        journal.safe(end.bytes());
      }
      long before = acknowledgedEnd;
      acknowledgedEnd = Math.max(before, promised(segments.state().endOffset()));
      if (acknowledgedEnd == before) {
        return;
      }
      ready = waiters.takeUpTo(acknowledgedEnd);
    } finally {
      log.lock.unlock();
    }
    tell();
    ready.forEach(Runnable::run);
  }

  /** Whether some of the log can only be made safe by fsyncing its files. */
  public boolean needsFsync() {
    log.lock.lock();
    try {
      return durableEnd < unjournalledEnd;
    } finally {
      log.lock.unlock();
    }
  }

  /** Brings records to the disk on this thread, as far as their acknowledgement needs that. */
  public void makeSafe() {
    if (needsFsync()) {
      flush();
    } else {
      journal.write();
    }
  }

  /** Has other threads do the writing that an append left to its caller. */
  public void makeSafeSoon() {
    if (acknowledgedEnd >= segments.state().endOffset()) {
      return;
    }
    if (isFsyncDue) {
      // An append after this sets it again; the fsync takes all appends before.
      isFsyncDue = false;
      flushSoon();
    }
    journal.writeSoon();
  }

  /** As {@code PartitionLog.whenFlushed}. */
  public void whenFlushed(long offsetExclusive, Runnable action) {
    log.lock.lock();
    try {
      // An offset above the log's end was truncated just before.
      boolean isToCome =
          acknowledgedEnd < offsetExclusive && offsetExclusive <= segments.state().endOffset();
      if (isToCome && lifecycle.isUsable()) {
        waiters.add(offsetExclusive, action);
        return;
      }
    } finally {
      log.lock.unlock();
    }
    action.run();
  }

  /** Runs all waiting callbacks, because nothing will ever be flushed again. */
  public void fail() {
    List<Runnable> ready;
    log.lock.lock();
    try {
      ready = waiters.takeUpTo(Long.MAX_VALUE);
    } finally {
      log.lock.unlock();
    }
    tell();
    ready.forEach(Runnable::run);
  }

  /**
   * Under the lock: takes the callbacks that wait for records above an offset, which were
   * truncated.
   */
  List<Runnable> takeAbove(long offset) {
    return waiters.takeAbove(offset);
  }

  /** How often the log was truncated. Under the lock. */
  long truncations() {
    return truncations;
  }

  LogJournal journal() {
    return journal;
  }

  record OnDisk(long durableEnd, long recoveryPoint) {}

  /**
   * Under the lock, before a truncation: lowers the ends on disk to this offset.
   *
   * @return the previous ends
   */
  OnDisk lower(long offset) {
    OnDisk before = new OnDisk(durableEnd, recoveryPoint);
    truncations++;
    isBeingTruncated = true;
    durableEnd = Math.min(durableEnd, offset);
    journalledEnd = Math.min(journalledEnd, offset);
    recoveryPoint = Math.min(recoveryPoint, offset);
    return before;
  }

  /** Under all locks: nothing was truncated after all. */
  void restore(OnDisk before) {
    durableEnd = before.durableEnd;
    recoveryPoint = before.recoveryPoint;
    isBeingTruncated = false;
  }

  /** Under all locks: all up to the log's end, which may be lower than it was, is on disk. */
  void allDurable(long endOffset) {
    durableEnd = endOffset;
    unjournalledEnd = endOffset;
    acknowledgedEnd = endOffset;
    isBeingTruncated = false;
    // If the file cannot be written for lack of space, the recovery point stays where it is.
    // Recovery
    // believes the file only below that point.
    saveEpochs();
  }
}
