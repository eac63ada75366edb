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
 * Tracks how much of a log is durable, and runs the callbacks that wait for that. Records become
 * durable through the data directory's journal, or by an fsync of their segment. The acknowledged
 * end advances with either, but the durable end and the recovery point advance only with the fsync.
 */
public final class LogFlushes implements Flusher.Flushable, CheckpointedLog {
  /**
   * The delay before a log that was opened but not appended to saves its leader epochs. It keeps
   * that write out of the node's startup.
   */
  private static final long OPENED_EPOCHS_MS = 15_000;

  /** The delay before an fsync is retried after too many files were open. */
  private static final long RETRY_MS = 1_000;

  private final LogContext log;
  private final LogSegments segments;
  private final LogLifecycle lifecycle;
  private final LogEpochs epochs;
  private final OffsetWaiters<Runnable> waiters = new OffsetWaiters<>(_ -> false);
  private final AtomicReference<Flusher.FlushState> turn =
      new AtomicReference<>(Flusher.FlushState.NONE);
  private final AtomicBoolean isTimedFlushScheduled = new AtomicBoolean();
  private final AtomicBoolean savingEpochs = new AtomicBoolean();
  private final AtomicBoolean retrying = new AtomicBoolean();
  private final LogJournal journal;

  /**
   * How often the log was truncated. An fsync that began before a truncation must not advance any
   * offset after it.
   */
  private long truncationCount;

  // The following offsets are written under the log's lock.
  private volatile long durableEnd;

  /**
   * The offset up to which the records from {@link #unjournalledEnd} on are durable in the journal.
   */
  private long journalledEnd;

  /**
   * The offset after the last record that bypassed the journal. Such records are durable only once
   * their segment is fsynced.
   */
  private long unjournalledEnd;

  /** Whether an append that bypassed the journal has left it to its caller to request the fsync. */
  private volatile boolean isFsyncDue;

  private volatile boolean isBeingTruncated;
  private volatile long acknowledgedEnd;
  private volatile long recoveryPoint;
  private volatile @Nullable LongConsumer listener;

  /** The log start offset that the data directory's checkpoint has on disk. */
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
    acknowledgedEnd = Math.max(durableEnd, acknowledgeableEnd(segments.state().endOffset()));
    journal = new LogJournal(log, segments, this);
  }

  /**
   * Returns the offset below which all records are durable, in their segments or in the journal.
   * The caller holds the log's lock.
   */
  private long durableOrJournalledEnd() {
    return durableEnd < unjournalledEnd ? durableEnd : Math.max(durableEnd, journalledEnd);
  }

  /**
   * Returns the offset below which records may be acknowledged. That is the given log end offset
   * while fewer than {@code flush.messages} records are not durable, and otherwise the end of the
   * durable records.
   */
  private long acknowledgeableEnd(long end) {
    long safe = durableOrJournalledEnd();
    return end - safe >= log.config().flushMessages() ? safe : end;
  }

  /** Returns the offset below which all records are fsynced in the log's segments. */
  public long durableEnd() {
    return durableEnd;
  }

  /**
   * Returns the offset below which the segments and the leader epoch checkpoint are durable.
   * Recovery has to read the batches from there on.
   */
  @Override
  public long recoveryPoint() {
    return recoveryPoint;
  }

  /** Returns the checkpointed log start offset, which the log would have after a crash. */
  public long checkpointedStartOffset() {
    return Math.min(checkpointedStart, segments.recoveryStartOffset());
  }

  @Override
  public TopicIdPartition id() {
    return log.id;
  }

  @Override
  public long startOffset() {
    return segments.recoveryStartOffset();
  }

  @Override
  public OptionalLong highWatermark() {
    OptionalLong watermark = segments.highWatermark();
    long durable = acknowledgedEnd;
    // During a truncation, the lowered checkpoint must not be raised again. Otherwise recovery
    // would treat the truncated records as lost.
    boolean isStartOnDisk = checkpointedStart >= segments.state().segments().getFirst().baseOffset;
    return watermark.isEmpty() || isBeingTruncated || !isStartOnDisk
        ? OptionalLong.empty()
        : OptionalLong.of(Math.min(watermark.getAsLong(), durable));
  }

  @Override
  public AtomicReference<Flusher.FlushState> flushState() {
    return turn;
  }

  @Override
  public void onStartOffsetCheckpointed(long offset) {
    checkpointedStart = offset;
  }

  /**
   * Returns the offset below which all records are as durable as the topic's {@code flush.messages}
   * requires.
   */
  public long acknowledgedEnd() {
    return acknowledgedEnd;
  }

  public void onFlushed(LongConsumer consumer) {
    listener = consumer;
  }

  /** How appended records become durable before they are acknowledged. */
  enum FlushMethod {
    /** The records are flushed later, and their acknowledgement does not wait for that. */
    SOME_TIME,
    /** The acknowledgement waits for a write to the journal. */
    JOURNAL,
    FSYNC
  }

  /**
   * Offers newly appended batches to the journal, and returns how they will become durable. The
   * caller holds the log's lock.
   *
   * @param position the position of the batches in the active segment's file
   * @param soon whether another thread flushes them. Otherwise the caller does
   */
  FlushMethod onAppended(ByteBuffer batches, int position, long endOffset, boolean soon) {
    boolean isJournalled = journal.add(batches, position, endOffset, soon);
    if (!isJournalled) {
      unjournalledEnd = endOffset;
    }
    long promised = acknowledgeableEnd(endOffset);
    acknowledgedEnd = Math.max(acknowledgedEnd, promised);
    if (promised == endOffset) {
      return FlushMethod.SOME_TIME;
    }
    if (isJournalled) {
      return FlushMethod.JOURNAL;
    }
    if (!soon) {
      isFsyncDue = true;
    }
    return FlushMethod.FSYNC;
  }

  /**
   * Completes an append after the log's lock is released. It schedules the fsync if one is needed,
   * or notifies the listener if the acknowledgement need not wait.
   */
  void onAppended(FlushMethod way) {
    if (way == FlushMethod.FSYNC) {
      log.directory.flusher().scheduleFlush(this);
    }
    if (way != FlushMethod.SOME_TIME) {
      return;
    }
    long flushMs = log.config().flushMs();
    if (flushMs != Long.MAX_VALUE && isTimedFlushScheduled.compareAndSet(false, true)) {
      log.directory.schedule(flushMs, this::onFlushIntervalElapsed);
    }
    notifyListener();
  }

  private void onFlushIntervalElapsed() {
    isTimedFlushScheduled.set(false);
    scheduleFsync();
  }

  /** Asks a flusher thread to fsync all earlier appends. Returns without waiting. */
  public void scheduleFsync() {
    log.directory.flusher().scheduleFlush(this);
  }

  private void notifyListener() {
    LongConsumer told = listener;
    if (told != null) {
      told.accept(acknowledgedEnd);
    }
  }

  /** Fsyncs all earlier appends, and then runs the callbacks that waited for them. */
  @Override
  public void flush() {
    // Only one fsync runs at a time. A second would find nothing dirty, and return while the first
    // is still running.
    if (needsFsync() || mayDelayLaterAcknowledgements()) {
      // The wait is measured as a disk call, because the running fsync may be an unmeasured one
      // that began when no producer was waiting.
      log.disk.measureWait(() -> {
        log.flushing.lock();
        return true;
      });
    } else {
      log.flushing.lock();
    }
    try {
      flushUnderFlushingLock();
    } finally {
      log.flushing.unlock();
    }
  }

  /**
   * Returns whether waiting for the flushing lock could delay acknowledgements. While the log is in
   * the flusher's queue or being flushed by it, later records wait for that same flush.
   */
  private boolean mayDelayLaterAcknowledgements() {
    return turn.get() != Flusher.FlushState.NONE && log.config().flushMessages() == 1;
  }

  /**
   * Fsyncs the log, unless another thread is fsyncing or truncating it. The journal repeats its
   * request if necessary.
   */
  void flushUnlessBusy() {
    if (!log.flushing.hasQueuedThreads() && log.flushing.tryLock()) {
      try {
        flushUnderFlushingLock();
      } finally {
        log.flushing.unlock();
      }
    }
  }

  private void flushUnderFlushingLock() {
    FsyncWork taken = tryCollectDirty();
    if (taken != null && fsync(taken)) {
      journal.markFsynced(taken.journalled());
      onFsyncCompleted(taken);
    }
  }

  /**
   * Fsyncs the remaining records when the log closes, and returns whether all are durable. The
   * caller holds all of the log's locks.
   */
  boolean fsyncAtClose() {
    FsyncWork taken = tryCollectDirty();
    if (taken == null || !fsync(taken)) {
      return false;
    }
    durableEnd = taken.end();
    journal.markFsynced(taken.journalled());
    saveEpochs();
    return true;
  }

  /**
   * A snapshot of what one fsync of the log covers.
   *
   * @param journalled the number of the newest journal entry for these records
   * @param bytes the total number of bytes appended since the log was opened
   * @param isAwaited whether some records bypassed the journal, so that they are durable only after
   *     this fsync
   */
  private record FsyncWork(
      List<Segment> dirty,
      boolean folder,
      long end,
      long truncationsBefore,
      long journalled,
      long bytes,
      boolean isAwaited) {}

  /**
   * Collects the dirty segments for an fsync, and marks them as clean. Returns null if the log
   * cannot be fsynced now.
   */
  private @Nullable FsyncWork tryCollectDirty() {
    try {
      return collectDirty();
    } catch (TooManyFilesException e) {
      return null;
    } catch (IOException e) {
      lifecycle.handleIoError(e);
      // This log can no longer be fsynced, so the journal need not wait for it.
      journal.markFsynced(journal.newestEntry());
      return null;
    }
  }

  private @Nullable FsyncWork collectDirty() throws IOException {
    List<Segment> dirty = new ArrayList<>(1);
    log.lock.lock();
    try {
      if (!lifecycle.isOpen()) {
        return null;
      }
      segments.collectDirtySegments(dirty);
      return new FsyncWork(
          dirty,
          segments.getAndClearFolderDirty(),
          segments.state().endOffset(),
          truncationCount,
          journal.newestEntry(),
          journal.onFsyncStarted(),
          durableEnd < unjournalledEnd);
    } catch (IOException e) {
      postponeFsync(dirty, false);
      dirty.forEach(Segment::release);
      throw e;
    } finally {
      log.lock.unlock();
    }
  }

  /**
   * Marks the segments and the folder as dirty again, and schedules another attempt to fsync them.
   */
  private void postponeFsync(List<Segment> dirty, boolean folder) {
    log.lock.lock();
    try {
      segments.markDirty(dirty, folder);
    } finally {
      log.lock.unlock();
    }
    if (retrying.compareAndSet(false, true)) {
      log.directory.schedule(RETRY_MS, this::retryFsync);
    }
  }

  private void retryFsync() {
    retrying.set(false);
    scheduleFsync();
  }

  /**
   * Fsyncs the collected segments and the folder, and returns whether that succeeded. Otherwise the
   * data directory has failed, or a retry is scheduled.
   */
  private boolean fsync(FsyncWork taken) {
    try {
      for (Segment segment : taken.dirty) {
        segment.file.fsync(taken.isAwaited);
      }
      if (taken.folder) {
        (taken.isAwaited ? log.disk : log.disk.unwatched()).fsyncDirectory(log.folder);
      }
    } catch (TooManyFilesException e) {
      // Only the folder had to be opened. Fsyncing the segments again during the retry costs
      // nothing.
      postponeFsync(taken.dirty, taken.folder);
      return false;
    } catch (IOException e) {
      lifecycle.handleIoError(e);
      return false;
    } finally {
      taken.dirty.forEach(Segment::release);
    }
    return true;
  }

  /**
   * Takes the maintenance lock, and writes the leader epoch checkpoint if the epochs have changed.
   */
  public void lockAndSaveEpochs() {
    log.maintenance.lock();
    try {
      saveEpochs();
    } finally {
      log.maintenance.unlock();
    }
  }

  /**
   * Writes the leader epoch checkpoint if the epochs have changed, and then advances the recovery
   * point. The caller holds the maintenance lock.
   */
  void saveEpochs() {
    String changes;
    long end;
    savingEpochs.set(false);
    log.lock.lock();
    try {
      if (!lifecycle.isUsable()) {
        return;
      }
      changes = epochs.takeChangedCheckpointText();
      end = durableEnd;
    } finally {
      log.lock.unlock();
    }
    boolean saved = changes == null || writeEpochs(changes);
    log.lock.lock();
    try {
      epochs.onCheckpointWritten(saved);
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
      lifecycle.handleIoError(e);
      return false;
    }
  }

  private void onFsyncCompleted(FsyncWork taken) {
    long end = taken.end();
    List<Runnable> ready;
    log.lock.lock();
    try {
      journal.markBytesDurable(taken.bytes());
      if (truncationCount != taken.truncationsBefore() || end <= durableEnd) {
        return;
      }
      durableEnd = end;
      if (epochs.isSaved()) {
        recoveryPoint = end;
      } else if (savingEpochs.compareAndSet(false, true)) {
        // No caller waits for this, because recovery reads the epochs above the recovery point from
        // the batches.
        log.directory.schedule(taken.bytes() == 0 ? OPENED_EPOCHS_MS : 0, this::lockAndSaveEpochs);
      }
      acknowledgedEnd = Math.max(acknowledgedEnd, acknowledgeableEnd(segments.state().endOffset()));
      ready = waiters.removeUpTo(acknowledgedEnd);
    } finally {
      log.lock.unlock();
    }
    notifyListener();
    ready.forEach(Runnable::run);
  }

  /**
   * Advances the acknowledged end after the journal has made the log's records durable up to this
   * end, and runs the waiting callbacks.
   */
  void onDurableInJournal(JournalledLog.End end) {
    List<Runnable> ready;
    log.lock.lock();
    try {
      if (truncationCount != end.truncations() || end.offset() <= journalledEnd) {
        return;
      }
      journalledEnd = end.offset();
      if (durableEnd >= unjournalledEnd) {
        journal.markBytesDurable(end.bytes());
      }
      long before = acknowledgedEnd;
      acknowledgedEnd = Math.max(before, acknowledgeableEnd(segments.state().endOffset()));
      if (acknowledgedEnd == before) {
        return;
      }
      ready = waiters.removeUpTo(acknowledgedEnd);
    } finally {
      log.lock.unlock();
    }
    notifyListener();
    ready.forEach(Runnable::run);
  }

  /**
   * Returns whether some records bypassed the journal, so that only an fsync of their segments
   * makes them durable.
   */
  public boolean needsFsync() {
    log.lock.lock();
    try {
      return durableEnd < unjournalledEnd;
    } finally {
      log.lock.unlock();
    }
  }

  /** Writes the waiting journal entries of all the directory's logs on the calling thread. */
  public void writeJournal() {
    journal.write();
  }

  /**
   * Asks the journal's or the flusher's thread to do the flush that an append has left to its
   * caller. Returns without waiting.
   */
  public void scheduleFlushForAcknowledgement() {
    if (acknowledgedEnd >= segments.state().endOffset()) {
      return;
    }
    if (isFsyncDue) {
      // A later append sets the flag again, and the fsync covers all earlier appends.
      isFsyncDue = false;
      scheduleFsync();
    }
    journal.scheduleWrite();
  }

  /**
   * Runs a callback when all records below an offset may be acknowledged, or when they never will
   * be. See {@code PartitionLog.whenFlushed}.
   */
  public void whenFlushed(long offsetExclusive, Runnable action) {
    log.lock.lock();
    try {
      // If the offset is above the log end offset, the records have just been truncated.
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

  /**
   * Runs all waiting callbacks and notifies the listener, because the log will never be flushed
   * again.
   */
  public void releaseAllWaiters() {
    List<Runnable> ready;
    log.lock.lock();
    try {
      ready = waiters.removeUpTo(Long.MAX_VALUE);
    } finally {
      log.lock.unlock();
    }
    notifyListener();
    ready.forEach(Runnable::run);
  }

  /**
   * Removes and returns the callbacks that wait for records above an offset, which were truncated.
   * The caller holds the log's lock.
   */
  List<Runnable> removeWaitersAbove(long offset) {
    return waiters.removeAbove(offset);
  }

  /**
   * Returns how often the log was truncated since it was opened. The caller holds the log's lock.
   */
  long truncationCount() {
    return truncationCount;
  }

  LogJournal journal() {
    return journal;
  }

  record DurableOffsets(long durableEnd, long recoveryPoint) {}

  /**
   * Begins a truncation by lowering the durable end and the recovery point to this offset. The
   * caller holds the log's lock.
   *
   * @return the previous offsets, which can be restored if the truncation is cancelled
   */
  DurableOffsets beginTruncation(long offset) {
    DurableOffsets before = new DurableOffsets(durableEnd, recoveryPoint);
    truncationCount++;
    isBeingTruncated = true;
    durableEnd = Math.min(durableEnd, offset);
    journalledEnd = Math.min(journalledEnd, offset);
    recoveryPoint = Math.min(recoveryPoint, offset);
    return before;
  }

  /**
   * Restores the durable end and the recovery point after a cancelled truncation. The caller holds
   * all of the log's locks.
   */
  void cancelTruncation(DurableOffsets before) {
    durableEnd = before.durableEnd;
    recoveryPoint = before.recoveryPoint;
    isBeingTruncated = false;
  }

  /**
   * Completes a truncation by recording that the log is durable up to its new end offset. The
   * caller holds all of the log's locks.
   */
  void completeTruncation(long endOffset) {
    durableEnd = endOffset;
    unjournalledEnd = endOffset;
    acknowledgedEnd = endOffset;
    isBeingTruncated = false;
    // If a full disk prevents this write, the recovery point stays where it is. Recovery trusts the
    // epoch file only below that point.
    saveEpochs();
  }
}
