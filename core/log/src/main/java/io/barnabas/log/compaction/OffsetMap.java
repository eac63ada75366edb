package io.barnabas.log.compaction;

import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The offset of each key's newest record, in a table of bounded size. The table has half of the
 * SHA-256 of each key. With two keys of one digest a client could remove the records of one by
 * writing the other, so the digest must be one without known collisions. For one thread.
 */
final class OffsetMap {
  static final int ENTRY_BYTES = 24;
  private static final int DIGEST_BYTES = 32;
  private static final int LONGS = 3;
  private static final int MOST_SLOTS = (Integer.MAX_VALUE - 8) / LONGS;

  /**
   * Each slot has two numbers of the digest, and the offset plus 1. The last is 0 in a free slot.
   */
  private final long[] table;

  private final int slots;
  private final int mostKeys;
  private final MessageDigest digest;
  private final byte[] bytes = new byte[DIGEST_BYTES];
  private final ByteBuffer digested = ByteBuffer.wrap(bytes);
  private int size;
  private long latestOffset;

  private OffsetMap(int slots, int mostKeys, long latestOffset) {
    this.slots = slots;
    this.mostKeys = mostKeys;
    this.latestOffset = latestOffset;
    table = new long[slots * LONGS];
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  /**
   * Makes a map that is as small as possible.
   *
   * @param mostBytes of the table
   * @param loadFactor the part of the table that may be used, above 0 and not above 1
   * @param offsets the number of offsets to read, which bounds the number of keys
   * @param firstOffset the first of these offsets
   */
  static OffsetMap of(long mostBytes, double loadFactor, long offsets, long firstOffset) {
    int slots = slots(mostBytes, loadFactor, offsets);
    int most = (int) Math.min(slots - 1L, Math.max(1, (long) (slots * loadFactor)));
    return new OffsetMap(Math.max(2, slots), Math.max(1, most), firstOffset - 1);
  }

  /** The heap that {@link #of} takes with these arguments. */
  static long bytes(long mostBytes, double loadFactor, long offsets) {
    return (long) ENTRY_BYTES * slots(mostBytes, loadFactor, offsets);
  }

  private static int slots(long mostBytes, double loadFactor, long offsets) {
    long bySize = Math.min(MOST_SLOTS, Math.max(2, mostBytes / ENTRY_BYTES));
    double byKeys = Math.ceil((double) offsets / loadFactor) + 1;
    return (int) Math.min((double) bySize, byKeys);
  }

  /** The offset up to which all records are in the map. */
  long latestOffset() {
    return latestOffset;
  }

  void updateLatestOffset(long offset) {
    latestOffset = Math.max(latestOffset, offset);
  }

  /** Notes a newer record of a key; false if the map is full, also for a key that it has. */
  boolean put(ByteBuffer key, long offset) {
    if (size >= mostKeys) {
      return false;
    }
    int at = find(key);
    if (table[at + 2] == 0) {
      size++;
      table[at] = digested.getLong(0);
      table[at + 1] = digested.getLong(Long.BYTES);
    }
    table[at + 2] = offset + 1;
    return true;
  }

  /** The offset of a key's newest record; -1 if the map has no such key. */
  long get(ByteBuffer key) {
    return table[find(key) + 2] - 1;
  }

  /** The place of a key in the table, or the free place for it. */
  private int find(ByteBuffer key) {
    digest.update(key.duplicate());
    try {
      digest.digest(bytes, 0, bytes.length);
    } catch (DigestException e) {
      throw new IllegalStateException("a digest has always as many bytes", e);
    }
    long first = digested.getLong(0);
    long second = digested.getLong(Long.BYTES);
    int slot = (int) Long.remainderUnsigned(first, slots);
    while (table[slot * LONGS + 2] != 0
        && (table[slot * LONGS] != first || table[slot * LONGS + 1] != second)) {
      slot = slot + 1 == slots ? 0 : slot + 1;
    }
    return slot * LONGS;
  }
}
