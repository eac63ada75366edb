package io.barnabas.log.partition;

import io.barnabas.log.directory.CheckpointedLog;
import io.barnabas.log.disk.Flusher;
import io.barnabas.log.journal.JournalledLog;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Forces a log, and keeps its ends on disk and the callbacks that wait for them. */
public final class LogFlushes implements Flusher.Forced, CheckpointedLog {
  /** A log that was only opened saves its epochs so much later, when the start is over. */
  private static final long OPENED_EPOCHS_MS = 15_000;

  private final LogCore core;
  private final OffsetWaiters<Runnable> waiters = new OffsetWaiters<>(_ -> false);
  private final AtomicReference<Flusher.Turn> turn = new AtomicReference<>(Flusher.Turn.NONE);
  private final AtomicBoolean timed = new AtomicBoolean();
  private final AtomicBoolean savingEpochs = new AtomicBoolean();

  private final LogJournal journal;
  private final ForcedPart part;

  // Written under the core's lock.
  private volatile long durableEnd;

  /** The journal has all from {@link #unjournalledEnd} to here on the disk. */
  private long journalledEnd;

  /**
   * Some records below this offset are not in the journal. They are safe only once they are forced.
   */
  private long unjournalledEnd;

  /** Whether the caller of an append has to have the files forced. */
  private volatile boolean isForceDue;

  private volatile long acknowledgedEnd;
  private volatile long recoveryPoint;
  private volatile @Nullable LongConsumer listener;

  /** Where the log begins as its directory's checkpoint has it. */
  private volatile long checkpointedStart;

  LogFlushes(LogCore core, long durableEnd) {
    this.core = core;
    this.durableEnd = durableEnd;
    recoveryPoint = durableEnd;
    unjournalledEnd = core.state.endOffset();
    checkpointedStart = core.state.startOffset();
    acknowledgedEnd = Math.max(durableEnd, promised(core.state.endOffset()));
    journal = new LogJournal(core, this);
    part = new ForcedPart(core, journal, () -> this.durableEnd < unjournalledEnd, this::flushSoon);
  }

  /**
   * All records below this offset are on the disk, in the files or in the journal. Under the core's
   * lock.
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
    return end - safe >= core.config.flushMessages() ? safe : end;
  }

  /** All records below this offset are on the disk in the log's own files. */
  public long durableEnd() {
    return durableEnd;
  }

  /**
   * The files beside the data are on disk up to this offset. A start has to read the batches above
   * it.
   */
  @Override
  public long recoveryPoint() {
    return recoveryPoint;
  }

  /** As {@code PartitionLog.startOnDisk}. */
  public long startOnDisk() {
    return Math.min(checkpointedStart, core.state.startOffset());
  }

  @Override
  public TopicPartition partition() {
    return core.id.topicPartition();
  }

  @Override
  public long startOffset() {
    return core.state.startOffset();
  }

  @Override
  public OptionalLong highWatermark() {
    return core.knownHighWatermark();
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
    FORCE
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
      isForceDue = true;
    }
    return Way.FORCE;
  }

  /** The second step of an append, without the lock. */
  void appended(Way way) {
    if (way == Way.FORCE) {
      core.directory.flusher().add(this);
    }
    if (way != Way.SOME_TIME) {
      return;
    }
    long flushMs = core.config.flushMs();
    if (flushMs != Long.MAX_VALUE && timed.compareAndSet(false, true)) {
      core.directory.later(flushMs, this::flushInTime);
    }
    tell();
  }

  private void flushInTime() {
    timed.set(false);
    flushSoon();
  }

  /** Has a flusher's thread force all that was appended before. */
  public void flushSoon() {
    core.directory.flusher().add(this);
  }

  private void tell() {
    LongConsumer told = listener;
    if (told != null) {
      told.accept(acknowledgedEnd);
    }
  }

  /** Forces all earlier appends, and then runs the callbacks that waited for them. */
  @Override
  public void flush() {
    // One force at a time: a second would find nothing dirty while the first still runs.
    if (mustForce() || holdsUpLaterRecords()) {
      // Counts as a call of the disk: the running force may have begun when no producer waited for
      // it.
      core.disk.await(
          () -> {
            core.flushing.lock();
            return true;
          });
    } else {
      core.flushing.lock();
    }
    try {
      flushAlone();
    } finally {
      core.flushing.unlock();
    }
  }

  /** While a flusher has this log's turn, records that come later wait for that same turn. */
  private boolean holdsUpLaterRecords() {
    return turn.get() != Flusher.Turn.NONE && core.config.flushMessages() == 1;
  }

  /** Like {@link #flush}, unless another thread forces or cuts the log. The journal asks again. */
  void flushUnlessBusy() {
    if (!core.flushing.hasQueuedThreads() && core.flushing.tryLock()) {
      try {
        flushAlone();
      } finally {
        core.flushing.unlock();
      }
    }
  }

  private void flushAlone() {
    ForcedPart.Taken taken = part.take();
    if (taken != null && part.force(taken)) {
      journal.forced(taken.journalled());
      flushed(taken);
    }
  }

  /** Under all locks, when the log closes: forces the rest; whether all is on disk. */
  boolean forceAlone() {
    ForcedPart.Taken taken = part.take();
    if (taken == null || !part.force(taken)) {
      return false;
    }
    durableEnd = taken.end();
    journal.forced(taken.journalled());
    saveEpochs();
    return true;
  }

  /** Writes the leader epochs if they changed. */
  public void saveEpochsAlone() {
    core.maintenance.lock();
    try {
      saveEpochs();
    } finally {
      core.maintenance.unlock();
    }
  }

  /** Under the maintenance lock: writes the leader epochs if they changed. */
  void saveEpochs() {
    String epochs;
    long end;
    savingEpochs.set(false);
    core.lock.lock();
    try {
      if (!core.isUsable()) {
        return;
      }
      epochs = core.epochs.takeChanges();
      end = durableEnd;
    } finally {
      core.lock.unlock();
    }
    boolean saved = epochs == null || LogEpochs.write(core, epochs);
    core.lock.lock();
    try {
      core.epochs.written(saved);
      if (saved) {
        recoveryPoint = Math.max(recoveryPoint, end);
      }
    } finally {
      core.lock.unlock();
    }
  }

  private void flushed(ForcedPart.Taken taken) {
    long end = taken.end();
    List<Runnable> ready;
    core.lock.lock();
    try {
      journal.safe(taken.bytes());
      if (core.cuts != taken.cutsBefore() || end <= durableEnd) {
        return;
      }
      durableEnd = end;
      if (core.epochs.isSaved()) {
        recoveryPoint = end;
      } else if (savingEpochs.compareAndSet(false, true)) {
        // No caller waits for this: after a crash, the batches above the recovery point give their
        // epochs.
        core.directory.later(taken.bytes() == 0 ? OPENED_EPOCHS_MS : 0, this::saveEpochsAlone);
      }
      acknowledgedEnd = Math.max(acknowledgedEnd, promised(core.state.endOffset()));
      ready = waiters.takeUpTo(acknowledgedEnd);
    } finally {
      core.lock.unlock();
    }
    tell();
    ready.forEach(Runnable::run);
  }

  /** The journal has all that it took up to this end on the disk. */
  void journalled(JournalledLog.End end) {
    List<Runnable> ready;
    core.lock.lock();
    try {
      if (core.cuts != end.cuts() || end.offset() <= journalledEnd) {
        return;
      }
      journalledEnd = end.offset();
      if (durableEnd >= unjournalledEnd) {
        journal.safe(end.bytes());
      }
      long before = acknowledgedEnd;
      acknowledgedEnd = Math.max(before, promised(core.state.endOffset()));
      if (acknowledgedEnd == before) {
        return;
      }
      ready = waiters.takeUpTo(acknowledgedEnd);
    } finally {
      core.lock.unlock();
    }
    tell();
    ready.forEach(Runnable::run);
  }

  /** Whether some of the log can only be made safe by forcing its files. */
  public boolean mustForce() {
    core.lock.lock();
    try {
      return durableEnd < unjournalledEnd;
    } finally {
      core.lock.unlock();
    }
  }

  /** Brings records to the disk on this thread, as far as their acknowledgement needs that. */
  public void makeSafe() {
    if (mustForce()) {
      flush();
    } else {
      journal.write();
    }
  }

  /** Has other threads do the writing that an append left to its caller. */
  public void makeSafeSoon() {
    if (acknowledgedEnd >= core.state.endOffset()) {
      return;
    }
    if (isForceDue) {
      // An append after this sets it again; the force takes all appends before.
      isForceDue = false;
      flushSoon();
    }
    journal.writeSoon();
  }

  /** As {@code PartitionLog.whenFlushed}. */
  public void whenFlushed(long offsetExclusive, Runnable action) {
    core.lock.lock();
    try {
      // An offset above the log's end was cut away just before.
      boolean isToCome =
          acknowledgedEnd < offsetExclusive && offsetExclusive <= core.state.endOffset();
      if (isToCome && core.isUsable()) {
        waiters.add(offsetExclusive, action);
        return;
      }
    } finally {
      core.lock.unlock();
    }
    action.run();
  }

  /** Runs all waiting callbacks, because nothing will ever be flushed again. */
  public void fail() {
    List<Runnable> ready;
    core.lock.lock();
    try {
      ready = waiters.takeUpTo(Long.MAX_VALUE);
    } finally {
      core.lock.unlock();
    }
    tell();
    ready.forEach(Runnable::run);
  }

  /**
   * Under the lock: takes the callbacks that wait for records above an offset, which were cut away.
   */
  List<Runnable> takeAbove(long offset) {
    return waiters.takeAbove(offset);
  }

  /** The log's part of the journal. */
  LogJournal journal() {
    return journal;
  }

  /** A log's durable end and recovery point. */
  record OnDisk(long durableEnd, long recoveryPoint) {}

  /**
   * Under the lock, before a cut: lowers the ends on disk to this offset.
   *
   * @return the previous ends
   */
  OnDisk lower(long offset) {
    OnDisk before = new OnDisk(durableEnd, recoveryPoint);
    core.cuts++;
    durableEnd = Math.min(durableEnd, offset);
    journalledEnd = Math.min(journalledEnd, offset);
    recoveryPoint = Math.min(recoveryPoint, offset);
    return before;
  }

  /** Under all locks: nothing was cut away after all. */
  void restore(OnDisk before) {
    durableEnd = before.durableEnd;
    recoveryPoint = before.recoveryPoint;
  }

  /** Under all locks: all up to the log's end, which may be lower than it was, is on disk. */
  void allDurable(long endOffset) {
    durableEnd = endOffset;
    unjournalledEnd = endOffset;
    acknowledgedEnd = endOffset;
    // If the file cannot be written for lack of room, the recovery point stays where it is. A start
    // believes the file only below that point.
    saveEpochs();
  }
}
