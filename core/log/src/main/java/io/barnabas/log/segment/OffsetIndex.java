package io.barnabas.log.segment;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A segment's sparse in-memory index from offsets to the file positions of batches. One thread at a
 * time changes it, while any number of threads may search it.
 */
public final class OffsetIndex {
  public static final int ENTRY_BYTES = 8;

  /** The number of segment bytes for which a thinned index keeps one entry. */
  public static final int THIN_INTERVAL_BYTES = 256 * 1024;

  private static final int INITIAL_CAPACITY = 8;

  /**
   * The index entries, as pairs of relative offset and file position. The array is replaced when it
   * grows, and never shrinks.
   */
  private int[] entries;

  /**
   * The number of entries. It is written after the entries that it counts, so that a reader of the
   * count also sees them.
   */
  private volatile int count;

  /** The number of entries that the index had before it was thinned. */
  private int fileEntries;

  OffsetIndex() {
    this(INITIAL_CAPACITY);
  }

  private OffsetIndex(int room) {
    entries = new int[2 * Math.max(1, room)];
  }

  public int count() {
    return count;
  }

  public int fileEntries() {
    return Math.max(count, fileEntries);
  }

  void add(int relativeOffset, int position) {
    int n = count;
    if (2 * n == entries.length) {
      entries = Arrays.copyOf(entries, 2 * nextCapacity(n));
    }
    entries[2 * n] = relativeOffset;
    entries[2 * n + 1] = position;
    count = n + 1;
  }

  /**
   * Returns the next capacity of a full index array. It grows by a quarter, because doubling would
   * waste much heap.
   */
  static int nextCapacity(int entries) {
    return entries + entries / 4 + INITIAL_CAPACITY;
  }

  public int positionAtOrBefore(long relativeOffset) {
    return floor(relativeOffset, 0);
  }

  /**
   * Returns the highest indexed file position that is at most the given position, or 0 if there is
   * none.
   */
  int positionNotAbove(long position) {
    return floor(position, 1);
  }

  /**
   * Returns the relative last offset of the batch at a file position, or -1 if the index has no
   * entry for that position.
   */
  public int offsetAt(int position) {
    int found = floorEntry(position, 1);
    return found >= 0 && entries[2 * found + 1] == position ? entries[2 * found] : -1;
  }

  /**
   * Returns the relative last offset of the first indexed batch at or after a file position, or -1
   * if there is none.
   */
  public long offsetNotBefore(long position) {
    int low = 0;
    int high = count;
    int n = high;
    int[] all = entries;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (all[2 * middle + 1] < position) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == n ? -1 : all[2 * low];
  }

  public int lastPosition() {
    int n = count;
    return n == 0 ? 0 : entries[2 * n - 1];
  }

  private int floor(long wanted, int column) {
    int found = floorEntry(wanted, column);
    return found < 0 ? 0 : entries[2 * found + 1];
  }

  private int floorEntry(long wanted, int column) {
    int low = 0;
    int high = count - 1;
    int[] all = entries;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (all[2 * middle + column] <= wanted) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return high;
  }

  /** Encodes the entries below a relative offset in the format of Kafka's {@code .index} file. */
  ByteBuffer encodeEntriesBelow(long belowRelative) {
    int n = count;
    ByteBuffer file = ByteBuffer.allocate(n * ENTRY_BYTES);
    for (int i = 0; i < n && entries[2 * i] < belowRelative; i++) {
      file.putInt(entries[2 * i]).putInt(entries[2 * i + 1]);
    }
    return file.flip();
  }

  /**
   * Loads the entries below a relative offset from an index file's content. Returns false, and
   * leaves the index empty, if they are invalid for a segment of this size.
   */
  boolean load(ByteBuffer file, int logBytes, long belowRelative) {
    clear();
    if (file.remaining() % ENTRY_BYTES != 0) {
      return false;
    }
    int lastOffset = -1;
    int lastPosition = -1;
    while (file.hasRemaining()) {
      int offset = file.getInt();
      int position = file.getInt();
      if (offset <= lastOffset || position <= lastPosition) {
        clear();
        return false;
      }
      if (offset >= belowRelative) {
        return true;
      }
      if (position >= logBytes) {
        clear();
        return false;
      }
      add(offset, position);
      lastOffset = offset;
      lastPosition = position;
    }
    return true;
  }

  /**
   * Returns a copy of the index that keeps only one entry for each {@code intervalBytes} of the
   * segment.
   */
  OffsetIndex thinned(int intervalBytes) {
    int n = count;
    OffsetIndex thinned = new OffsetIndex(Math.min(n, lastPosition() / intervalBytes + 1));
    for (int i = 0; i < n; i++) {
      if (i == 0 || entries[2 * i + 1] - thinned.lastPosition() >= intervalBytes) {
        thinned.add(entries[2 * i], entries[2 * i + 1]);
      }
    }
    thinned.fileEntries = fileEntries();
    return thinned;
  }

  /** Removes all entries. Call this only while no reader uses the segment. */
  void clear() {
    count = 0;
  }
}
