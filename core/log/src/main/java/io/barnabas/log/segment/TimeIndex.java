package io.barnabas.log.segment;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A segment's sparse in-memory index of the greatest timestamp up to certain offsets. One thread at
 * a time changes it, while any number of threads may search it.
 */
public final class TimeIndex {
  public static final int ENTRY_BYTES = 12;

  private static final int INITIAL_CAPACITY = 8;

  private long[] timestamps;
  private int[] offsets;
  private volatile int count;

  /** The number of entries that the index had before it was thinned. */
  private int fileEntries;

  TimeIndex() {
    this(INITIAL_CAPACITY);
  }

  private TimeIndex(int room) {
    timestamps = new long[Math.max(1, room)];
    offsets = new int[Math.max(1, room)];
  }

  public int count() {
    return count;
  }

  public int fileEntries() {
    return Math.max(count, fileEntries);
  }

  long lastTimestamp() {
    int n = count;
    return n == 0 ? -1 : timestamps[n - 1];
  }

  int lastOffset() {
    int n = count;
    return n == 0 ? -1 : offsets[n - 1];
  }

  /** Adds an entry if its timestamp is greater than that of the last entry. */
  void maybeAdd(long timestampMs, int relativeOffset) {
    int n = count;
    if (timestampMs <= lastTimestamp() || relativeOffset < lastOffset()) {
      return;
    }
    if (n == offsets.length) {
      offsets = Arrays.copyOf(offsets, OffsetIndex.nextCapacity(n));
      timestamps = Arrays.copyOf(timestamps, OffsetIndex.nextCapacity(n));
    }
    timestamps[n] = timestampMs;
    offsets[n] = relativeOffset;
    count = n + 1;
  }

  /**
   * Returns a relative offset below which all timestamps are less than the given one, so that a
   * search can begin there.
   */
  public int offsetBefore(long timestampMs) {
    int n = count;
    int low = 0;
    int high = n - 1;
    int offset = 0;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (timestamps[middle] < timestampMs) {
        offset = offsets[middle];
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return offset;
  }

  /**
   * Encodes the entries below a relative offset in the format of Kafka's {@code .timeindex} file.
   */
  ByteBuffer encodeEntriesBelow(long belowRelative) {
    int n = count;
    ByteBuffer file = ByteBuffer.allocate(n * ENTRY_BYTES);
    for (int i = 0; i < n && offsets[i] < belowRelative; i++) {
      file.putLong(timestamps[i]).putInt(offsets[i]);
    }
    return file.flip();
  }

  /**
   * Loads the entries below a relative offset from an index file's content. Returns false, and
   * leaves the index empty, if they are invalid.
   */
  boolean load(ByteBuffer file, long belowRelative) {
    clear();
    if (file.remaining() % ENTRY_BYTES != 0) {
      return false;
    }
    while (file.hasRemaining()) {
      int before = count;
      long timestamp = file.getLong();
      int offset = file.getInt();
      if (offset >= belowRelative) {
        return true;
      }
      maybeAdd(timestamp, offset);
      if (count == before) {
        clear();
        return false;
      }
    }
    return true;
  }

  /**
   * Returns a copy that keeps the last entry, and the last entry up to each entry of a thinned
   * offset index. Recovery can continue from any entry of that offset index, and needs the greatest
   * timestamp before it.
   */
  TimeIndex thinned(OffsetIndex positions) {
    int n = count;
    TimeIndex thinned = new TimeIndex(Math.min(n, positions.count() + 1));
    for (int i = 0; i < n; i++) {
      if (i == n - 1
          || positions.positionAtOrBefore(offsets[i] - 1L)
              != positions.positionAtOrBefore(offsets[i + 1] - 1L)) {
        thinned.maybeAdd(timestamps[i], offsets[i]);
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
