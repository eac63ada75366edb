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

/** The offsets at which leader epochs begin. Used under the log's lock. */
public final class EpochCache {
  public static final String FILE = "leader-epoch-checkpoint";

  private static final int ENTRY_BYTES = 90;

  private final TreeMap<Integer, Long> starts = new TreeMap<>();
  private boolean dirty;
  private boolean isKafkas;

  /** Whether the text of the last {@link #takeChanges} is not on disk yet. */
  private boolean beingWritten;

  /** Whether the newest epoch has no record yet. Until then the file leaves it out. */
  private boolean newestEmpty;

  /**
   * Reads a file; empty if there is none.
   *
   * @throws MalformedFileException if it is corrupt
   */
  public static Optional<EpochCache> load(Disk disk, Path file) throws IOException {
    if (!disk.exists(file)) {
      return Optional.empty();
    }
    EpochCache cache = new EpochCache();
    List<String[]> entries = AtomicFiles.readEntries(disk, file, 2);
    // Kafka writes each entry once.
    boolean twice = entries.size() > 1 && Arrays.equals(entries.get(0), entries.get(1));
    cache.isKafkas = !twice && !entries.isEmpty();
    try {
      for (int i = 0; i < entries.size(); i++) {
        String[] entry = entries.get(i);
        if (!twice || i % 2 == 0) {
          cache.take(file, Integer.parseInt(entry[0]), Long.parseLong(entry[1]));
        } else if (!Arrays.equals(entry, entries.get(i - 1))) {
          throw new MalformedFileException(file + " has an epoch that is not there twice");
        }
      }
    } catch (NumberFormatException e) {
      throw new MalformedFileException(file + " has an entry that is no number");
    }
    return Optional.of(cache);
  }

  private void take(Path file, int epoch, long start) throws MalformedFileException {
    Map.Entry<Integer, Long> last = starts.lastEntry();
    boolean follows = last == null || (last.getKey() < epoch && last.getValue() < start);
    if (epoch < 0 || start < 0 || !follows) {
      throw new MalformedFileException(file + " has epochs that are not in order");
    }
    starts.put(epoch, start);
  }

  /** Whether Kafka wrote the file that this was read from. */
  public boolean isKafkas() {
    return isKafkas;
  }

  /** An upper estimate. */
  public long heapBytes() {
    return (long) ENTRY_BYTES * starts.size();
  }

  public int latest() {
    return starts.isEmpty() ? -1 : starts.lastKey();
  }

  /** Notes that there is a record of an epoch at an offset, which may be its first. */
  public void assign(int epoch, long startOffset) {
    if (epoch > latest()) {
      put(epoch, startOffset);
      dirty = true;
    } else if (newestEmpty) {
      dirty = true;
    }
    newestEmpty = false;
  }

  /** Notes that an epoch begins at the log's end. It has no record yet. */
  public void begin(int epoch, long endOffset) {
    if (epoch > latest()) {
      put(epoch, endOffset);
      newestEmpty = true;
    }
  }

  private void put(int epoch, long startOffset) {
    // An epoch without records began at the same offset.
    starts.values().removeIf(start -> start >= startOffset);
    starts.put(epoch, startOffset);
  }

  /** Forgets the epochs that begin at or after an offset. */
  public void truncateFromEnd(long endOffset) {
    if (newestEmpty) {
      starts.pollLastEntry();
      newestEmpty = false;
    }
    dirty |= starts.values().removeIf(start -> start >= endOffset);
  }

  /** Forgets the epochs that ended before an offset; the one that holds it begins there now. */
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

  /** The offset at which the oldest epoch begins, if there is one. */
  public OptionalLong firstOffset() {
    return starts.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(starts.firstEntry().getValue());
  }

  /** Adds the epochs of the batches that precede all noted ones. */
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

  /** A copy of the epochs, by the offsets at which they begin. */
  public NavigableMap<Long, Integer> byStart() {
    NavigableMap<Long, Integer> epochs = new TreeMap<>();
    starts.forEach((epoch, start) -> epochs.put(start, epoch));
    return epochs;
  }

  /** Whether a batch has the epoch that is noted for its offsets, or none is noted. */
  public static boolean isNoted(NavigableMap<Long, Integer> byStart, BatchCursor batch) {
    Map.Entry<Long, Integer> first = byStart.floorEntry(batch.baseOffset());
    // The log may begin within the batch.
    Map.Entry<Long, Integer> noted = first == null ? byStart.floorEntry(batch.lastOffset()) : first;
    return noted == null || noted.getValue() == batch.leaderEpoch();
  }

  public EpochEnd endOf(int epoch, long logEndOffset) {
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

  /** Whether the file has all epochs. */
  public boolean isSaved() {
    return !dirty && !beingWritten;
  }

  /** Notes whether the text of the last {@link #takeChanges} could be written. */
  public void written(boolean isOnDisk) {
    beingWritten = false;
    dirty |= !isOnDisk;
  }

  /**
   * The text for the file if an epoch changed since the last call, or null. Each entry is there
   * twice, so that a flipped bit makes the two differ. Kafka reads them as one. The caller reports
   * by {@link #written} whether the text is on disk.
   */
  @org.jspecify.annotations.Nullable
  public String takeChanges() {
    if (!dirty) {
      return null;
    }
    dirty = false;
    beingWritten = true;
    // An epoch without a record may vanish, and an earlier one may write at its offset.
    int count = starts.size() - (newestEmpty ? 1 : 0);
    StringBuilder text = new StringBuilder("0\n").append(2 * count).append('\n');
    starts.entrySet().stream()
        .limit(count)
        .forEach(e -> text.append((e.getKey() + " " + e.getValue() + "\n").repeat(2)));
    return text.toString();
  }
}
