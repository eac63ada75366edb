package io.barnabas.log.partition;

import io.barnabas.log.disk.Flusher;
import io.barnabas.log.journal.Journal;
import io.barnabas.log.journal.JournalledLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A log's use of its directory's journal. A copy that is to take a partition's place does not use
 * it, because no producer waits for its records.
 */
final class LogJournal {
  private static final long ALL = Long.MAX_VALUE;

  /**
   * If more bytes than this wait for the disk, it takes less time to fsync the file than to write
   * them twice. Measured: fsyncing another file costs the disk as much as about so many bytes.
   */
  private static final int MOST_WAITING_BYTES = 96 << 10;

  /**
   * The log's file is fsynced in the background after so many journalled bytes. A write to the
   * journal waits behind such an fsync, so each must be short.
   */
  private static final int USUAL_UNSYNCED_BYTES = 1 << 20;

  /** A log that gets those bytes faster than in this time is fsynced in larger parts. */
  private static final long LEAST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** Measured: with such parts a disk takes an eighth more records, with larger ones no more. */
  private static final int MOST_UNSYNCED_BYTES = 4 << 20;

  /** Each has an open file until it is fsynced, and a producer can make every batch begin one. */
  private static final int MOST_UNSYNCED_SEGMENTS = 16;

  private final LogContext log;
  private final LogSegments segments;
  private final LogFlushes flushes;
  private final Owner owner = new Owner();
  private final Journal journal;
  private final JournalledLog entries;
  private final boolean isCopy;

  // Under the lock.
  private long appendedBytes;
  private long safeBytes;
  private long unsyncedBytes;
  private long unsyncedSinceNanos;
  private int unsyncedSegments;

  /**
   * Once so many appended bytes are safe, the last truncation of the log's files is on the disk.
   */
  private long truncationBytes;

  /**
   * Whether too many bytes waited for the last fsync. The next one is likely to have as many, and
   * would write again what the journal took until they have gathered.
   */
  private boolean isCrowded;

  LogJournal(LogContext log, LogSegments segments, LogFlushes flushes) {
    this.log = log;
    this.segments = segments;
    this.flushes = flushes;
    journal = log.directory.journal();
    isCopy = log.isFuture();
    entries = journal.open(log.id.topicId(), log.folder.getFileName().toString(), owner);
  }

  /** The journal's callbacks to the log. */
  private final class Owner implements JournalledLog.Owner, Flusher.Flushable {
    private final AtomicReference<Flusher.Turn> turn = new AtomicReference<>(Flusher.Turn.NONE);

    @Override
    public void journalled(JournalledLog.End end) {
      flushes.journalled(end);
    }

    @Override
    public void fsyncSoon() {
      // Not the flusher that producers wait for: the journal may ask for thousands of logs at once.
      log.directory.backgroundFlusher().add(this);
    }

    @Override
    public AtomicReference<Flusher.Turn> turn() {
      return turn;
    }

    @Override
    public void flush() {
      flushes.flushUnlessBusy();
    }
  }

  /**
   * Has the journal write the batches that were just appended to the newest segment; under the
   * lock.
   *
   * @param position where the batches begin in the segment's file
   * @param soon whether the journal's own thread does; else the caller does with {@link #write}
   * @return false if the file has to be fsynced instead
   */
  boolean add(ByteBuffer batches, int position, long endOffset, boolean soon) {
    appendedBytes += batches.remaining();
    if (position == 0 && ++unsyncedSegments >= MOST_UNSYNCED_SEGMENTS) {
      owner.fsyncSoon();
    }
    if (segments.takeUnsyncedTruncation()) {
      truncationBytes = appendedBytes;
    }
    if (!offer(batches, position, endOffset, soon)) {
      return false;
    }
    if (unsyncedBytes == 0) {
      unsyncedSinceNanos = nanoTime();
    }
    unsyncedBytes += batches.remaining();
    if (isFsyncDue()) {
      unsyncedBytes = 0;
      owner.fsyncSoon();
    }
    return true;
  }

  private boolean isFsyncDue() {
    return unsyncedBytes >= MOST_UNSYNCED_BYTES
        || (unsyncedBytes >= USUAL_UNSYNCED_BYTES
            && nanoTime() - unsyncedSinceNanos >= LEAST_PAUSE_NANOS);
  }

  private long nanoTime() {
    return log.directory.world().clock().nanoTime();
  }

  private boolean offer(ByteBuffer batches, int position, long endOffset, boolean soon) {
    return !isCopy
        && log.config().flushMessages() == 1
        && !isCrowded
        && safeBytes >= truncationBytes
        && appendedBytes - safeBytes <= MOST_WAITING_BYTES
        && journal.add(
            entries,
            segments.state().active().baseOffset,
            position,
            batches,
            new JournalledLog.End(endOffset, appendedBytes, flushes.truncations()),
            soon);
  }

  /**
   * Notes that an fsync of the log's files begins; under the lock.
   *
   * @return how many bytes were ever appended
   */
  long fsyncBegins() {
    unsyncedBytes = 0;
    unsyncedSegments = 0;
    isCrowded = appendedBytes - safeBytes > MOST_WAITING_BYTES;
    return appendedBytes;
  }

  /** Notes that so many of the appended bytes no longer wait for the disk; under the lock. */
  void safe(long bytes) {
    safeBytes = Math.max(safeBytes, bytes);
  }

  /** Writes on this thread all that the journal has taken, also of other logs. */
  void write() {
    journal.write();
  }

  /** Has the journal's own thread write all that the journal has taken. */
  void writeSoon() {
    journal.writeSoon();
  }

  /** The log's newest entry in the journal. An fsync after this call covers it. Under the lock. */
  long newestEntry() {
    return entries.newestEntry();
  }

  /** The files have all up to this entry on the disk. */
  void fsynced(long entry) {
    journal.fsynced(entries, entry);
  }

  /**
   * All segments before this one are about to be removed or replaced: a crash from now on does not
   * bring back their entries from the journal. Their files are fsynced.
   */
  void forgetBefore(long baseOffset) throws IOException {
    journal.forget(entries, baseOffset, 0);
  }

  /** Like {@link #forgetBefore}, for all segments; under all locks. */
  void forgetAll() throws IOException {
    journal.fsynced(entries, entries.newestEntry());
    journal.forget(entries, ALL, 0);
  }

  void close() {
    journal.close(entries);
  }
}
