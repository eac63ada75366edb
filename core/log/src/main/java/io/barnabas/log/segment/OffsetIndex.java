package io.barnabas.log.segment;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The positions of some batches in a segment's file. One thread at a time changes the index; any
 * number of threads search it meanwhile.
 */
public final class OffsetIndex {
  public static final int ENTRY_BYTES = 8;

  /** A thinned index has one entry for so many bytes of its segment. */
  public static final int THIN_INTERVAL_BYTES = 256 * 1024;

  private static final int AT_FIRST = 8;

  /** Pairs of relative offset and position; replaced when it grows, never shrunk. */
  private int[] entries;

  /** Written after the entries that it counts, so that a thread that reads it sees them. */
  private volatile int count;

  /** The number of entries before the index was thinned. */
  private int fileEntries;

  OffsetIndex() {
    this(AT_FIRST);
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
      entries = Arrays.copyOf(entries, 2 * grown(n));
    }
    entries[2 * n] = relativeOffset;
    entries[2 * n + 1] = position;
    count = n + 1;
  }

  /** The next capacity of a full array. Twice the size would waste much of the heap. */
  static int grown(int entries) {
    return entries + entries / 4 + AT_FIRST;
  }

  public int positionAtOrBefore(long relativeOffset) {
    return floor(relativeOffset, 0);
  }

  /** The last indexed position that is not above this one. */
  int positionNotAbove(long position) {
    return floor(position, 1);
  }

  /** The relative last offset of the batch at a position; -1 if the index has no entry of it. */
  public int offsetAt(int position) {
    int found = floorEntry(position, 1);
    return found >= 0 && entries[2 * found + 1] == position ? entries[2 * found] : -1;
  }

  /** The relative last offset of the first indexed batch at or behind a position, or -1. */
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

  /** The entries below a relative offset. */
  ByteBuffer toFile(long belowRelative) {
    int n = count;
    ByteBuffer file = ByteBuffer.allocate(n * ENTRY_BYTES);
    for (int i = 0; i < n && entries[2 * i] < belowRelative; i++) {
      file.putInt(entries[2 * i]).putInt(entries[2 * i + 1]);
    }
    return file.flip();
  }

  /**
   * Loads a file's entries below a relative offset; false, and left empty, if they cannot belong to
   * a segment of this size.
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

  /** A copy with one entry for so many bytes of the segment. */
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

  /** Removes all entries. Only while no reader has the segment. */
  void clear() {
    count = 0;
  }
}
