package io.barnabas.log.segment;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The offset at which each leader epoch begins in a log, as stored in {@code
 * leader-epoch-checkpoint}. Guarded by the log's lock.
 */
public final class EpochCache {
  public static final String FILE = "leader-epoch-checkpoint";

  private static final int ENTRY_BYTES = 90;

  private final TreeMap<Integer, Long> starts = new TreeMap<>();
  private boolean dirty;
  private boolean wasWrittenByKafka;

  /**
   * Whether the checkpoint text from the last {@link #takeChangedCheckpointText} is still being
   * written.
   */
  private boolean beingWritten;

  /**
   * Whether the newest leader epoch has no record yet. The checkpoint file omits that epoch until
   * it has one.
   */
  private boolean newestEmpty;

  /**
   * Reads a leader epoch checkpoint, or returns empty if the file does not exist.
   *
   * @throws MalformedFileException if the file is corrupt
   */
  public static Optional<EpochCache> load(Disk disk, Path file) throws IOException {
    if (!disk.exists(file)) {
      return Optional.empty();
    }
    EpochCache cache = new EpochCache();
    List<String[]> entries = AtomicFiles.readEntries(disk, file, 2);
    // Barnabas writes each entry twice, and Kafka only once.
    boolean twice = entries.size() > 1 && Arrays.equals(entries.get(0), entries.get(1));
    cache.wasWrittenByKafka = !twice && !entries.isEmpty();
    try {
      for (int i = 0; i < entries.size(); i++) {
        String[] entry = entries.get(i);
        if (!twice || i % 2 == 0) {
          cache.addParsedEntry(file, Integer.parseInt(entry[0]), Long.parseLong(entry[1]));
        } else if (!Arrays.equals(entry, entries.get(i - 1))) {
          throw new MalformedFileException(file + " has an epoch that is not there twice");
        }
      }
    } catch (NumberFormatException e) {
      throw new MalformedFileException(file + " has an entry that is no number");
    }
    return Optional.of(cache);
  }

  private void addParsedEntry(Path file, int epoch, long start) throws MalformedFileException {
    Map.Entry<Integer, Long> last = starts.lastEntry();
    boolean follows = last == null || (last.getKey() < epoch && last.getValue() < start);
    if (epoch < 0 || start < 0 || !follows) {
      throw new MalformedFileException(file + " has epochs that are not in order");
    }
    starts.put(epoch, start);
  }

  /**
   * Returns whether Apache Kafka, and not Barnabas, wrote the checkpoint file from which these
   * epochs were read.
   */
  public boolean wasWrittenByKafka() {
    return wasWrittenByKafka;
  }

  /** Returns an upper estimate of the heap that the leader epochs use. */
  public long heapBytes() {
    return (long) ENTRY_BYTES * starts.size();
  }

  public int latest() {
    return starts.isEmpty() ? -1 : starts.lastKey();
  }

  /**
   * Records that a batch of a leader epoch was written at an offset. If the epoch is new, it begins
   * at that offset.
   */
  public void assign(int epoch, long startOffset) {
    if (epoch > latest()) {
      put(epoch, startOffset);
      dirty = true;
    } else if (newestEmpty) {
      dirty = true;
    }
    newestEmpty = false;
  }

  /** Records that a leader epoch begins at the log end offset, before it has any record. */
  public void begin(int epoch, long endOffset) {
    if (epoch > latest()) {
      put(epoch, endOffset);
      newestEmpty = true;
    }
  }

  private void put(int epoch, long startOffset) {
    // An earlier epoch without records may have begun at the same offset.
    starts.values().removeIf(start -> start >= startOffset);
    starts.put(epoch, startOffset);
  }

  /**
   * Removes the leader epochs that begin at or after an offset, and a newest epoch without records.
   */
  public void truncateFromEnd(long endOffset) {
    if (newestEmpty) {
      starts.pollLastEntry();
      newestEmpty = false;
    }
    dirty |= starts.values().removeIf(start -> start >= endOffset);
  }

  /**
   * Removes the leader epochs that end before the new log start offset. The epoch that contains
   * that offset now begins there.
   */
  public void truncateFromStart(long startOffset) {
    Map.Entry<Integer, Long> last = null;
    for (Map.Entry<Integer, Long> entry : starts.entrySet()) {
      if (entry.getValue() <= startOffset) {
        last = Map.entry(entry.getKey(), entry.getValue());
      }
    }
    if (last != null && last.getValue() < startOffset) {
      starts.headMap(last.getKey()).clear();
      starts.put(last.getKey(), startOffset);
      dirty = true;
    }
  }

  /** Returns the offset at which the oldest leader epoch begins, or empty if there is none. */
  public OptionalLong firstOffset() {
    return starts.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(starts.firstEntry().getValue());
  }

  /** Adds the leader epochs of batches that precede all currently recorded epochs. */
  public void prepend(EpochCache earlier) {
    int oldest = starts.isEmpty() ? Integer.MAX_VALUE : starts.firstKey();
    Map<Integer, Long> added = earlier.starts.headMap(oldest, true);
    starts.putAll(added);
    dirty |= !added.isEmpty();
  }

  public void clear() {
    dirty |= !starts.isEmpty();
    starts.clear();
    newestEmpty = false;
  }

  public int epochOf(long offset) {
    int epoch = -1;
    for (Map.Entry<Integer, Long> entry : starts.entrySet()) {
      if (entry.getValue() <= offset) {
        epoch = entry.getKey();
      }
    }
    return epoch;
  }

  /** Returns a copy of the leader epochs, keyed by their start offsets. */
  public NavigableMap<Long, Integer> epochsByStartOffset() {
    NavigableMap<Long, Integer> epochs = new TreeMap<>();
    starts.forEach((epoch, start) -> epochs.put(start, epoch));
    return epochs;
  }

  /**
   * Returns whether a batch has the leader epoch that is recorded for its offsets. True if no epoch
   * is recorded for them.
   */
  public static boolean matchesRecordedEpoch(
      NavigableMap<Long, Integer> byStart, BatchCursor batch) {
    Map.Entry<Long, Integer> first = byStart.floorEntry(batch.baseOffset());
    // The log start offset may be inside the batch.
    Map.Entry<Long, Integer> noted = first == null ? byStart.floorEntry(batch.lastOffset()) : first;
    return noted == null || noted.getValue() == batch.leaderEpoch();
  }

  public EpochEnd endOffsetForEpoch(int epoch, long logEndOffset) {
    if (epoch < 0 || starts.isEmpty() || epoch > starts.lastKey()) {
      return new EpochEnd(-1, -1);
    }
    if (epoch == starts.lastKey()) {
      return new EpochEnd(epoch, logEndOffset);
    }
    Map.Entry<Integer, Long> next = starts.higherEntry(epoch);
    Integer found = starts.floorKey(epoch);
    return new EpochEnd(found == null ? epoch : found, next.getValue());
  }

  /** Returns whether the leader epoch checkpoint on disk is up to date. */
  public boolean isSaved() {
    return !dirty && !beingWritten;
  }

  /**
   * Records whether the checkpoint text from the last {@link #takeChangedCheckpointText} was
   * written successfully.
   */
  public void onCheckpointWritten(boolean isOnDisk) {
    beingWritten = false;
    dirty |= !isOnDisk;
  }

  /**
   * Returns the new text of the checkpoint file, or null if the epochs are unchanged since the last
   * call. Each entry appears twice, so that a flipped bit makes the copies differ, and Kafka reads
   * the two as one. The caller must report the outcome of its write to {@link
   * #onCheckpointWritten}.
   */
  @org.jspecify.annotations.Nullable
  public String takeChangedCheckpointText() {
    if (!dirty) {
      return null;
    }
    dirty = false;
    beingWritten = true;
    // An epoch without a record is omitted, because it may be dropped and an earlier epoch may then
    // write at its offset.
    int count = starts.size() - (newestEmpty ? 1 : 0);
    StringBuilder text = new StringBuilder("0\n").append(2 * count).append('\n');
    starts.entrySet().stream()
        .limit(count)
        .forEach(e -> text.append((e.getKey() + " " + e.getValue() + "\n").repeat(2)));
    return text.toString();
  }
}
