package io.barnabas.log.partition;

import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Owns a log's segments: the {@link LogState} that readers see, and which segments still need an
 * fsync or their index files. Callers hold the log's lock, except for {@link #state}, {@link
 * #recoveryStartOffset} and the high watermark.
 */
public final class LogSegments {
  /**
   * A rolled segment whose index files have not been written yet.
   *
   * @param producers the producer snapshot at {@code nextOffset}, or null if none is to be written
   */
  record Unsealed(Segment segment, long nextOffset, @Nullable ByteBuffer producers) {}

  private final LogContext log;
  private final LogHeap heap;
  private List<Unsealed> unsealed = new ArrayList<>();
  private boolean folderDirty;

  /**
   * Whether a file was shortened or removed without an fsync. Appends then bypass the journal until
   * the next fsync. Otherwise a power failure could restore the removed bytes, and a replay would
   * write later records after them.
   */
  private boolean hasUnsyncedTruncation;

  /**
   * The start offset that a tiered log had before it was raised, for as long as recovery needs the
   * records from there on to rebuild the producer state. See {@link #recoveryStartOffset}.
   */
  private volatile OptionalLong previousStart = OptionalLong.empty();

  private volatile LogState state;
  private volatile Optional<LongSupplier> highWatermark = Optional.empty();

  LogSegments(LogContext log, LogHeap heap, LogLoader.Loaded loaded, long startOffset) {
    this.log = log;
    this.heap = heap;
    List<Segment> segments = loaded.segments();
    long start = Math.max(startOffset, segments.getFirst().baseOffset);
    state = new LogState(segments, start, loaded.endOffset(), segments.getLast().size());
    folderDirty = loaded.folderDirty();
    hasUnsyncedTruncation = loaded.truncated();
    loaded.unindexed().forEach(segment -> unsealed.add(new Unsealed(segment, -1, null)));
  }

  /**
   * Finishes the log's recovery. From now on, idle segment files may be closed and the heap limits
   * apply.
   */
  void finishRecovery(boolean filesRemoved) {
    folderDirty |= filesRemoved;
    state.segments().forEach(segment -> segment.file.enableIdleClosing(log.directory.openFiles()));
    enforceHeapLimit();
    enforceRolledIndexLimit();
  }

  public LogState state() {
    return state;
  }

  /**
   * Sets the supplier of the partition's high watermark, which limits retention and is
   * checkpointed.
   */
  public void watchHighWatermark(LongSupplier watermark) {
    highWatermark = Optional.of(watermark);
  }

  /**
   * Returns the high watermark, limited to the log end offset. Empty until a supplier has been set.
   */
  public OptionalLong highWatermark() {
    Optional<LongSupplier> watched = highWatermark;
    return watched.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(Math.min(watched.get().getAsLong(), state.endOffset()));
  }

  /** Returns the high watermark, or the log start offset while the high watermark is unknown. */
  public long replicatedEnd() {
    return highWatermark().orElse(state.startOffset());
  }

  /**
   * Creates a new active segment at the log end offset, and queues the old segment for sealing.
   *
   * @throws NotWrittenException if the disk has no space for the new file. Nothing has changed
   */
  void roll(long nowMs, LogProducers producers) throws IOException {
    LogState old = state;
    Segment next = Segment.create(log.disk, log.folder, old.endOffset(), nowMs);
    old.active().completeTimeIndex();
    old.active().dropTail();
    LogHeap.dropExcessSnapshots(unsealed, producers.heapBytes());
    unsealed.add(new Unsealed(old.active(), old.endOffset(), producers.snapshot()));
    folderDirty = true;
    next.markDirty();
    next.file.enableIdleClosing(log.directory.openFiles());
    List<Segment> segments = new ArrayList<>(old.segments());
    segments.add(next);
    state = new LogState(segments, old.startOffset(), old.endOffset(), 0);
  }

  /**
   * Returns whether the heap budget allows another segment when the topic's settings call for a
   * roll.
   */
  boolean mayRoll(LogState now, int appendedBytes) {
    return heap.mayRoll(now, appendedBytes);
  }

  /**
   * Writes batches to the active segment. Readers see them only after {@link #publish}.
   *
   * @return the log's state before the write
   */
  LogState write(ByteBuffer batches, int indexIntervalBytes) throws IOException {
    LogState before = state;
    // The process that created the empty file may have been killed before the file's name was
    // durable.
    folderDirty |= before.active().size() == 0;
    try {
      before.active().append(batches, indexIntervalBytes);
    } catch (NotWrittenException e) {
      // The segment has truncated the part that it wrote.
      hasUnsyncedTruncation = true;
      throw e;
    }
    return before;
  }

  /** Publishes a new state in which readers see the batches of the last {@link #write}. */
  void publish(LogState before, long endOffset) {
    state =
        new LogState(before.segments(), before.startOffset(), endOffset, before.active().size());
    enforceHeapLimit();
  }

  /**
   * Accounts for the heap of the log's segments, and thins their indexes if those exceed the
   * budget.
   */
  void enforceHeapLimit() {
    heap.enforceActiveIndexLimit(state, unsealed);
  }

  /** Thins the indexes of rolled segments further if they exceed their heap budget. */
  void enforceRolledIndexLimit() {
    heap.enforceRolledIndexLimit(state);
  }

  /** Returns all of the log's heap to its data directory's budgets. */
  void releaseHeap() {
    heap.close();
  }

  /**
   * Adds the dirty segments to a list, the oldest first, keeps their files open, and marks them as
   * clean. The caller must release the segments in the list, even after an exception.
   */
  void collectDirtySegments(List<Segment> dirty) throws IOException {
    // Only the newest segments can be dirty.
    List<Segment> segments = state.segments();
    for (int i = segments.size() - 1; i >= 0 && segments.get(i).isDirty(); i--) {
      if (segments.get(i).retain()) {
        segments.get(i).markClean();
        dirty.addFirst(segments.get(i));
      }
    }
  }

  boolean isFolderDirty() {
    return folderDirty;
  }

  /**
   * Returns whether the log's folder needs an fsync, and clears that flag. The caller must then do
   * the fsync.
   */
  boolean getAndClearFolderDirty() {
    boolean was = folderDirty;
    folderDirty = false;
    return was;
  }

  /**
   * Marks segments, and optionally the folder, as dirty again after an fsync that did not happen.
   */
  void markDirty(List<Segment> dirty, boolean folder) {
    dirty.forEach(Segment::markDirty);
    folderDirty |= folder;
  }

  /** Returns whether a file was truncated without an fsync since the last call. */
  boolean getAndClearUnsyncedTruncation() {
    boolean had = hasUnsyncedTruncation;
    hasUnsyncedTruncation = false;
    return had;
  }

  /**
   * Returns whether the newest rolled segment is not fsynced, as happens if the topic's settings
   * require no fsync.
   */
  boolean hasDirtyRolledSegment() {
    List<Segment> segments = state.segments();
    return segments.size() > 1 && segments.get(segments.size() - 2).isDirty();
  }

  boolean hasUnsealed() {
    return !unsealed.isEmpty();
  }

  /** Removes and returns the rolled segments whose index files the caller must now write. */
  List<Unsealed> drainUnsealed() {
    List<Unsealed> taken = unsealed;
    unsealed = new ArrayList<>();
    return taken;
  }

  /** Queues a segment for sealing again, after its index files could not be written. */
  void requeueForSealing(Unsealed one) {
    unsealed.add(one);
  }

  /** Cancels the sealing of the segments from an index on, because they are being truncated. */
  void cancelSealingFrom(int index) {
    List<Segment> segments = state.segments();
    unsealed.removeIf(one -> segments.indexOf(one.segment()) >= index);
  }

  /** Raises the log start offset in memory. Returns false if it is already at least that high. */
  boolean raiseStart(long offset) {
    LogState old = state;
    if (offset <= old.startOffset()) {
      return false;
    }
    if (log.config().isTiered()) {
      previousStart = OptionalLong.of(recoveryStartOffset());
    }
    state = old.withStart(offset);
    return true;
  }

  /**
   * Returns the start offset that a checkpoint may store. It is also where a replay of the producer
   * state begins if there is no snapshot.
   *
   * <p>It is the log start offset, except just after a tiered log's start was raised. The records
   * below that start remain in tiered storage, so a retry of them must remain a duplicate. This
   * offset therefore stays behind until a producer snapshot covers them.
   */
  long recoveryStartOffset() {
    // The state is read first, because a raise writes it last.
    long start = state.startOffset();
    return Math.min(start, previousStart.orElse(start));
  }

  /** Records that recovery no longer needs the records below an offset. */
  void markRecoverableFrom(long offset) {
    previousStart = offset < state.startOffset() ? OptionalLong.of(offset) : OptionalLong.empty();
  }

  /**
   * Removes the rolled segments that end at or below an offset from the log's state, and returns
   * them.
   */
  List<Segment> detachSegmentsBelow(long offset) {
    LogState now = state;
    int count = now.indexOf(offset);
    List<Segment> gone = List.copyOf(now.segments().subList(0, count));
    if (count > 0) {
      unsealed.removeIf(one -> gone.contains(one.segment()));
      state = now.withSegments(now.segments().subList(count, now.segments().size()));
    }
    return gone;
  }

  /** Replaces consecutive rolled segments in the log's state by their compacted segment. */
  void replace(List<Segment> old, Segment cleaned) {
    LogState now = state;
    int first = now.indexOfRolledSegments(old);
    List<Segment> segments = new ArrayList<>(now.segments().subList(0, first));
    segments.add(cleaned);
    segments.addAll(now.segments().subList(first + old.size(), now.segments().size()));
    state = now.withSegments(segments);
    unsealed.removeIf(one -> old.contains(one.segment()));
    unsealed.add(new Unsealed(cleaned, -1, null));
  }

  /**
   * Publishes the log's state after a truncation to readers. The caller holds all of the log's
   * locks.
   */
  void publishTruncated(LogState truncated) {
    state = truncated;
  }
}
