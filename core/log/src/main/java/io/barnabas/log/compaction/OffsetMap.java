package io.barnabas.log.compaction;

import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Maps each key to the offset of its newest record, in a hash table of bounded size. Keys are
 * represented by half of their SHA-256 digest. The digest must have no known collisions, or a
 * client could remove one key's records by writing another key. Not thread-safe.
 */
final class OffsetMap {
  static final int ENTRY_BYTES = 24;
  private static final int DIGEST_BYTES = 32;
  private static final int LONGS = 3;
  private static final int MAX_SLOTS = (Integer.MAX_VALUE - 8) / LONGS;

  /**
   * The hash table, with three longs for each slot: two of the key's digest, and the offset plus 1.
   * The third is 0 in a free slot.
   */
  private final long[] table;

  private final int slots;
  private final int maxKeys;
  private final MessageDigest digest;
  private final byte[] bytes = new byte[DIGEST_BYTES];
  private final ByteBuffer digested = ByteBuffer.wrap(bytes);
  private int size;
  private long latestOffset;

  private OffsetMap(int slots, int maxKeys, long latestOffset) {
    this.slots = slots;
    this.maxKeys = maxKeys;
    this.latestOffset = latestOffset;
    table = new long[slots * LONGS];
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  /**
   * Creates a map that is no larger than the number of offsets requires.
   *
   * @param maxBytes the maximum size of the table
   * @param loadFactor the fraction of the table that may be used, above 0 and at most 1
   * @param offsets the number of offsets to read, which bounds the number of keys
   * @param firstOffset the first of these offsets
   */
  static OffsetMap of(long maxBytes, double loadFactor, long offsets, long firstOffset) {
    int slots = slots(maxBytes, loadFactor, offsets);
    int most = (int) Math.min(slots - 1L, Math.max(1, (long) (slots * loadFactor)));
    return new OffsetMap(Math.max(2, slots), Math.max(1, most), firstOffset - 1);
  }

  /** Returns the heap size in bytes of the map that {@link #of} creates for these arguments. */
  static long bytes(long maxBytes, double loadFactor, long offsets) {
    return (long) ENTRY_BYTES * slots(maxBytes, loadFactor, offsets);
  }

  private static int slots(long maxBytes, double loadFactor, long offsets) {
    long bySize = Math.min(MAX_SLOTS, Math.max(2, maxBytes / ENTRY_BYTES));
    double byKeys = Math.ceil((double) offsets / loadFactor) + 1;
    return (int) Math.min((double) bySize, byKeys);
  }

  /** Returns the highest offset up to which all records have been added to the map. */
  long latestOffset() {
    return latestOffset;
  }

  void updateLatestOffset(long offset) {
    latestOffset = Math.max(latestOffset, offset);
  }

  /**
   * Stores the offset of a key's newest record. Returns false if the map is full, even if it
   * already contains the key.
   */
  boolean put(ByteBuffer key, long offset) {
    if (size >= maxKeys) {
      return false;
    }
    int at = findSlot(key);
    if (table[at + 2] == 0) {
      size++;
      table[at] = digested.getLong(0);
      table[at + 1] = digested.getLong(Long.BYTES);
    }
    table[at + 2] = offset + 1;
    return true;
  }

  /** Returns the offset of a key's newest record, or -1 if the map does not contain the key. */
  long get(ByteBuffer key) {
    return table[findSlot(key) + 2] - 1;
  }

  /** Returns the table index of a key's slot, or of the free slot in which the key belongs. */
  private int findSlot(ByteBuffer key) {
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
