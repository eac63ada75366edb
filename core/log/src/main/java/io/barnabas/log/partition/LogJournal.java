package io.barnabas.log.partition;

import io.barnabas.log.disk.Flusher;
import io.barnabas.log.journal.Journal;
import io.barnabas.log.journal.JournalledLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Connects a log to its data directory's journal, and decides which appends go through the journal.
 * A future log does not use the journal, because no producer waits for its records.
 */
final class LogJournal {
  private static final long ALL = Long.MAX_VALUE;

  /**
   * If more bytes than this wait to become durable, appends bypass the journal, because an fsync is
   * then faster than writing them twice. In measurements, one more fsync costs the disk about as
   * much as this many bytes.
   */
  private static final int MAX_WAITING_BYTES = 96 << 10;

  /**
   * The number of journalled bytes after which the segment is fsynced in the background. Journal
   * writes queue behind such an fsync, so each must be short.
   */
  private static final int USUAL_UNSYNCED_BYTES = 1 << 20;

  /**
   * The minimum time between background fsyncs of a busy log, unless it reaches {@link
   * #MAX_UNSYNCED_BYTES} earlier.
   */
  private static final long MIN_FSYNC_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /**
   * The number of journalled bytes after which the segment is always fsynced. In measurements, this
   * size raised a disk's throughput by an eighth, and larger sizes added nothing.
   */
  private static final int MAX_UNSYNCED_BYTES = 4 << 20;

  /**
   * The number of new segments after which the log is fsynced. Each keeps its file open until then,
   * and a producer can make every batch roll a segment.
   */
  private static final int MAX_UNSYNCED_SEGMENTS = 16;

  private final LogContext log;
  private final LogSegments segments;
  private final LogFlushes flushes;
  private final Owner owner = new Owner();
  private final Journal journal;
  private final JournalledLog entries;
  private final boolean isCopy;

  // The log's lock guards the following fields.
  private long appendedBytes;
  private long durableBytes;
  private long unsyncedBytes;
  private long unsyncedSinceNanos;
  private int unsyncedSegments;

  /**
   * The count of appended bytes that must be durable before the last truncation of the log's files
   * is durable too. Until then, appends bypass the journal.
   */
  private long truncationBytes;

  /**
   * Whether so many bytes were waiting at the last fsync that appends bypass the journal. The next
   * fsync is likely to have as many, and would write again whatever the journal had accepted
   * meanwhile.
   */
  private boolean isBacklogged;

  LogJournal(LogContext log, LogSegments segments, LogFlushes flushes) {
    this.log = log;
    this.segments = segments;
    this.flushes = flushes;
    journal = log.directory.journal();
    isCopy = log.isFutureLog();
    entries = journal.open(log.id.topicId(), log.folder.getFileName().toString(), owner);
  }

  /** Receives the journal's notifications and fsync requests for this log. */
  private final class Owner implements JournalledLog.Owner, Flusher.Flushable {
    private final AtomicReference<Flusher.FlushState> turn =
        new AtomicReference<>(Flusher.FlushState.NONE);

    /** Whether the log needs an fsync even if the journal does not. */
    private final AtomicBoolean hasReachedLimit = new AtomicBoolean();

    void onLimitReached() {
      hasReachedLimit.set(true);
      scheduleFsync();
    }

    @Override
    public void onDurableInJournal(JournalledLog.End end) {
      flushes.onDurableInJournal(end);
    }

    @Override
    public void scheduleFsync() {
      // This uses the background flusher and not the one that producers wait for, because the
      // journal may request thousands of fsyncs at once.
      log.directory.backgroundFlusher().scheduleFlush(this);
    }

    @Override
    public AtomicReference<Flusher.FlushState> flushState() {
      return turn;
    }

    @Override
    public void flush() {
      // The journal repeats its request while an fsync runs. That must not cause a second one.
      if (hasReachedLimit.getAndSet(false) || entries.isFsyncRequested()) {
        flushes.flushUnlessBusy();
      }
    }
  }

  /**
   * Waits until the journal has space for an append of this size, if the append may use the
   * journal. The caller holds none of the log's locks.
   */
  void awaitSpace(int bytes) {
    if (bytes <= MAX_WAITING_BYTES && usesJournal()) {
      journal.awaitSpace();
    }
  }

  private boolean usesJournal() {
    return !isCopy && log.config().flushMessages() == 1;
  }

  /**
   * Adds the batches that were just appended to the active segment to the journal. The caller holds
   * the log's lock.
   *
   * @param position the position of the batches in the segment file
   * @param soon whether the journal's writer thread writes them. Otherwise the caller calls {@link
   *     #write}
   * @return false if the batches bypass the journal, so that the segment must be fsynced
   */
  boolean add(ByteBuffer batches, int position, long endOffset, boolean soon) {
    appendedBytes += batches.remaining();
    if (position == 0 && ++unsyncedSegments >= MAX_UNSYNCED_SEGMENTS) {
      owner.onLimitReached();
    }
    if (segments.getAndClearUnsyncedTruncation()) {
      truncationBytes = appendedBytes;
    }
    if (!offerToJournal(batches, position, endOffset, soon)) {
      return false;
    }
    if (unsyncedBytes == 0) {
      unsyncedSinceNanos = nanoTime();
    }
    unsyncedBytes += batches.remaining();
    if (isFsyncDue()) {
      unsyncedBytes = 0;
      owner.onLimitReached();
    }
    return true;
  }

  private boolean isFsyncDue() {
    return unsyncedBytes >= MAX_UNSYNCED_BYTES
        || (unsyncedBytes >= USUAL_UNSYNCED_BYTES
            && nanoTime() - unsyncedSinceNanos >= MIN_FSYNC_INTERVAL_NANOS);
  }

  private long nanoTime() {
    return log.directory.world().clock().nanoTime();
  }

  private boolean offerToJournal(ByteBuffer batches, int position, long endOffset, boolean soon) {
    return usesJournal()
        && !isBacklogged
        && durableBytes >= truncationBytes
        && appendedBytes - durableBytes <= MAX_WAITING_BYTES
        && journal.add(
            entries,
            segments.state().active().baseOffset,
            position,
            batches,
            new JournalledLog.End(endOffset, appendedBytes, flushes.truncationCount()),
            soon);
  }

  /**
   * Resets the counters of unsynced data because an fsync of the log begins. The caller holds the
   * log's lock.
   *
   * @return the total number of bytes appended since the log was opened
   */
  long onFsyncStarted() {
    unsyncedBytes = 0;
    unsyncedSegments = 0;
    isBacklogged = appendedBytes - durableBytes > MAX_WAITING_BYTES;
    return appendedBytes;
  }

  /**
   * Records that the first {@code bytes} of all appended bytes are durable. The caller holds the
   * log's lock.
   */
  void markBytesDurable(long bytes) {
    durableBytes = Math.max(durableBytes, bytes);
  }

  /** Writes all waiting journal entries on the calling thread, including those of other logs. */
  void write() {
    journal.write();
  }

  /** Asks the journal's writer thread to write all waiting entries. */
  void scheduleWrite() {
    journal.scheduleWrite();
  }

  /**
   * Returns the number of the log's newest journal entry, which an fsync that begins after this
   * call covers. The caller holds the log's lock.
   */
  long newestEntry() {
    return entries.newestEntry();
  }

  /** Tells the journal that the log's entries up to this number are fsynced in its segments. */
  void markFsynced(long entry) {
    journal.markFsynced(entries, entry);
  }

  /**
   * Durably invalidates the journal entries of all segments below a base offset, before those are
   * removed or replaced. The segments must already be fsynced.
   */
  void invalidateEntriesBefore(long baseOffset) throws IOException {
    journal.invalidateEntries(entries, baseOffset, 0);
  }

  /**
   * Durably invalidates all journal entries of this log, so that a replay cannot restore truncated
   * records. The caller holds all of the log's locks.
   */
  void invalidateAllEntries() throws IOException {
    journal.markFsynced(entries, entries.newestEntry());
    journal.invalidateEntries(entries, ALL, 0);
  }

  void close() {
    journal.close(entries);
  }
}
