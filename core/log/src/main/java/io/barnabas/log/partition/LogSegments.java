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
 * Owns a log's segments: the {@link LogState} that readers see, and what of the segments is not on
 * disk yet. Callers hold the lock, except for {@link #state} and the high watermark.
 */
public final class LogSegments {
  /**
   * A full segment whose indexes are not written yet.
   *
   * @param producers the snapshot at {@code nextOffset}, if one is to be written
   */
  record Unsealed(Segment segment, long nextOffset, @Nullable ByteBuffer producers) {}

  private final LogContext log;
  private final LogHeap heap;
  private List<Unsealed> unsealed = new ArrayList<>();
  private boolean folderDirty;

  /**
   * Whether a file was shortened or removed without an fsync. Appends then skip the journal until
   * the next one is fsynced. Else a power loss could bring back the removed bytes, and a replay
   * would write later records behind them.
   */
  private boolean hasUnsyncedTruncation;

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

  /** Ends the recovery: idle files may be closed from now on. */
  void recovered(boolean filesRemoved) {
    folderDirty |= filesRemoved;
    state.segments().forEach(segment -> segment.file.settle(log.directory.openFiles()));
    limitHeap();
    limitFullIndexes();
  }

  public LogState state() {
    return state;
  }

  /** As {@code PartitionLog.watchHighWatermark}. */
  public void watchHighWatermark(LongSupplier watermark) {
    highWatermark = Optional.of(watermark);
  }

  /** The high watermark, but at most the log end offset; empty while it has no source. */
  public OptionalLong highWatermark() {
    Optional<LongSupplier> watched = highWatermark;
    return watched.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(Math.min(watched.get().getAsLong(), state.endOffset()));
  }

  /** The offset below which all records are replicated; the log's start while that is unknown. */
  public long replicatedEnd() {
    return highWatermark().orElse(state.startOffset());
  }

  // --- appending

  /**
   * Begins a new segment at the log's end.
   *
   * @throws NotWrittenException if the disk has no space for its file: nothing changed
   */
  void roll(long nowMs, LogProducers producers) throws IOException {
    LogState old = state;
    Segment next = Segment.create(log.disk, log.folder, old.endOffset(), nowMs);
    old.active().completeTimeIndex();
    LogHeap.limitSnapshots(unsealed, producers.heapBytes());
    unsealed.add(new Unsealed(old.active(), old.endOffset(), producers.snapshot()));
    folderDirty = true;
    next.markDirty();
    next.file.settle(log.directory.openFiles());
    List<Segment> segments = new ArrayList<>(old.segments());
    segments.add(next);
    state = new LogState(segments, old.startOffset(), old.endOffset(), 0);
  }

  /** As {@link LogHeap#mayRoll}. */
  boolean mayRoll(LogState now, int appendedBytes) {
    return heap.mayRoll(now, appendedBytes);
  }

  /**
   * Writes batches to the active segment. Readers see them only after {@link #publish}.
   *
   * @return the state before them
   */
  LogState write(ByteBuffer batches, int indexIntervalBytes) throws IOException {
    LogState before = state;
    // The process that made the file may have been killed before the file's name was on disk.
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

  /** Shows readers the batches of the last {@link #write}. */
  void publish(LogState before, long endOffset) {
    state =
        new LogState(before.segments(), before.startOffset(), endOffset, before.active().size());
    limitHeap();
  }

  /** Counts the heap of the segments, and lowers it if need be. */
  void limitHeap() {
    heap.limit(state, unsealed);
  }

  /** As {@link LogHeap#limitFullIndexes}. */
  void limitFullIndexes() {
    heap.limitFullIndexes(state);
  }

  /** Gives the log's part of the heap back to its directory. */
  void releaseHeap() {
    heap.close();
  }

  // --- fsync

  /**
   * Adds the dirty segments to a list, the oldest first, holds them and marks them as clean. The
   * caller releases those in the list, also after an exception.
   */
  void takeDirty(List<Segment> dirty) throws IOException {
    // Only the newest segments can be dirty.
    List<Segment> segments = state.segments();
    for (int i = segments.size() - 1; i >= 0 && segments.get(i).isDirty(); i--) {
      if (segments.get(i).hold()) {
        segments.get(i).markClean();
        dirty.addFirst(segments.get(i));
      }
    }
  }

  boolean isFolderDirty() {
    return folderDirty;
  }

  /** Whether the folder needs an fsync, which is then the caller's duty. */
  boolean takeFolderDirty() {
    boolean was = folderDirty;
    folderDirty = false;
    return was;
  }

  /** Gives back what was taken for an fsync that did not happen. */
  void markDirty(List<Segment> dirty, boolean folder) {
    dirty.forEach(Segment::markDirty);
    folderDirty |= folder;
  }

  /** Whether a file was truncated without an fsync since the last call. */
  boolean takeUnsyncedTruncation() {
    boolean had = hasUnsyncedTruncation;
    hasUnsyncedTruncation = false;
    return had;
  }

  /** Whether a full segment is dirty, because its topic's settings ask for no fsync. */
  boolean hasDirtyFullSegment() {
    List<Segment> segments = state.segments();
    return segments.size() > 1 && segments.get(segments.size() - 2).isDirty();
  }

  // --- sealing

  boolean hasUnsealed() {
    return !unsealed.isEmpty();
  }

  /** Takes the full segments whose indexes the caller is to write. */
  List<Unsealed> takeUnsealed() {
    List<Unsealed> taken = unsealed;
    unsealed = new ArrayList<>();
    return taken;
  }

  /** Gives back a segment whose indexes could not be written. */
  void sealLater(Unsealed one) {
    unsealed.add(one);
  }

  /** Cancels the sealing of the segments from an index on, because they are being truncated. */
  void cancelSealingFrom(int index) {
    List<Segment> segments = state.segments();
    unsealed.removeIf(one -> segments.indexOf(one.segment()) >= index);
  }

  // --- removing and replacing

  /** Raises the log start offset; false if it is that high already. */
  boolean raiseStart(long offset) {
    LogState old = state;
    if (offset <= old.startOffset()) {
      return false;
    }
    state = old.withStart(offset);
    return true;
  }

  /** Takes the full segments that end at or below an offset out of the log, and returns them. */
  List<Segment> takeBelow(long offset) {
    LogState now = state;
    int count = now.indexOf(offset);
    List<Segment> gone = List.copyOf(now.segments().subList(0, count));
    if (count > 0) {
      unsealed.removeIf(one -> gone.contains(one.segment()));
      state = now.withSegments(now.segments().subList(count, now.segments().size()));
    }
    return gone;
  }

  /** Puts a compacted segment into the place of full ones, which must be in the log. */
  void replace(List<Segment> old, Segment cleaned) {
    LogState now = state;
    int first = now.indexOfFull(old);
    List<Segment> segments = new ArrayList<>(now.segments().subList(0, first));
    segments.add(cleaned);
    segments.addAll(now.segments().subList(first + old.size(), now.segments().size()));
    state = now.withSegments(segments);
    unsealed.removeIf(one -> old.contains(one.segment()));
    unsealed.add(new Unsealed(cleaned, -1, null));
  }

  /** Shows readers the log as a truncation leaves it. Under all locks. */
  void publishTruncated(LogState truncated) {
    state = truncated;
  }
}
