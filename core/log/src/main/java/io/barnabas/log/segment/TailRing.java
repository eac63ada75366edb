package io.barnabas.log.segment;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.world.Clock;
import io.barnabas.world.concurrent.Mutex;
import io.barnabas.world.heap.HeapAllowance;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A circular buffer of recently appended batches, in which each new entry overwrites the oldest
 * ones. It begins small, grows while it is overwritten within a second, and creates no garbage once
 * it has its size. Thread-safe.
 *
 * <p>An entry's <i>address</i> is the number of bytes that the ring had used before it, so no two
 * entries ever have the same address. Readers take no lock and pin nothing. They copy an entry and
 * then check that its address is still valid, so a slow reader never delays an append.
 */
final class TailRing {
  /** An address that is never valid. */
  static final long NO_ENTRY = -1;

  private static final int MIN_BYTES = 64 * 1024;
  private static final int MAX_BYTES = 4 * 1024 * 1024;
  private static final int GROWTH = 4;

  /** The number of entries of its size that the ring must be able to hold to accept an entry. */
  private static final int MIN_ENTRIES = 4;

  private static final long MIN_LAP_NANOS = TimeUnit.SECONDS.toNanos(1);

  // The layout of an entry. The batch itself follows the header, if it is cached.
  private static final int PREVIOUS_AT = 0;
  private static final int BASE_OFFSET_AT = 8;
  private static final int LAST_OFFSET_AT = 16;
  private static final int POSITION_AT = 24;
  private static final int SIZE_AT = 28;
  private static final int HAS_BYTES_AT = 32;
  private static final int HEADER_BYTES = 40;

  /**
   * The header of an entry, which describes one batch.
   *
   * @param previous the address of the entry for the batch before it in the same file
   * @param position the batch's position in its file
   * @param hasBytes whether the entry also contains the batch itself
   */
  record Entry(
      long address,
      long previous,
      long baseOffset,
      long lastOffset,
      int position,
      int size,
      boolean hasBytes) {
    int endPosition() {
      return position + size;
    }
  }

  private final Clock clock;
  private final HeapAllowance heap;
  private final Mutex lock = new Mutex();

  /** The ring's memory, whose capacity is 0 or a power of two. It is accessed only by index. */
  private volatile ByteBuffer memory = ByteBuffer.allocate(0);

  /** The lowest valid address. It is raised before memory is overwritten or replaced. */
  private volatile long oldestAddress;

  // The lock guards the following fields.
  private long nextAddress;
  private long addressAtIdleCheck;
  private long lapBeganAddress;
  private long lapBeganNanos;
  private boolean closed;

  TailRing(Clock clock, HeapAllowance heap) {
    this.clock = clock;
    this.heap = heap;
  }

  /**
   * Adds an entry for the batch at an index of a buffer.
   *
   * @param withBytes whether the batch itself is wanted in the ring, and not only its position
   * @return the entry's address, or {@link #NO_ENTRY} if the heap share allows no ring
   */
  long add(long previous, ByteBuffer batches, int at, int position, boolean withBytes) {
    int size = BatchFormat.size(batches, at);
    lock.lock();
    try {
      growIfTooSmall(HEADER_BYTES + (withBytes ? size : 0));
      ByteBuffer ring = memory;
      if (ring.capacity() == 0) {
        return NO_ENTRY;
      }
      boolean hasBytes = withBytes && HEADER_BYTES + size <= ring.capacity() / MIN_ENTRIES;
      long address = reserve(ring, HEADER_BYTES + (hasBytes ? size : 0));
      int index = indexOf(ring, address);
      ring.putLong(index + PREVIOUS_AT, previous)
          .putLong(index + BASE_OFFSET_AT, BatchFormat.baseOffset(batches, at))
          .putLong(index + LAST_OFFSET_AT, BatchFormat.lastOffset(batches, at))
          .putInt(index + POSITION_AT, position)
          .putInt(index + SIZE_AT, size)
          .putInt(index + HAS_BYTES_AT, hasBytes ? 1 : 0);
      if (hasBytes) {
        ring.put(index + HEADER_BYTES, batches, at, size);
      }
      return address;
    } finally {
      lock.unlock();
    }
  }

  /** Returns the address of contiguous space, and invalidates the entries that occupied it. */
  private long reserve(ByteBuffer ring, int bytes) {
    int bytesToEnd = ring.capacity() - indexOf(ring, nextAddress);
    long address = bytes <= bytesToEnd ? nextAddress : nextAddress + bytesToEnd;
    nextAddress = address + bytes;
    oldestAddress = Math.max(oldestAddress, nextAddress - ring.capacity());
    // A reader that sees any of the following writes must also see the raised address.
    VarHandle.storeStoreFence();
    return address;
  }

  private static int indexOf(ByteBuffer ring, long address) {
    return (int) (address & (ring.capacity() - 1));
  }

  private void growIfTooSmall(int entryBytes) {
    int capacity = memory.capacity();
    int wanted = Math.max(capacity, MIN_BYTES);
    if (capacity > 0 && nextAddress - lapBeganAddress >= capacity) {
      wanted *= clock.nanoTime() - lapBeganNanos < MIN_LAP_NANOS ? GROWTH : 1;
      beginLap();
    }
    while (wanted / MIN_ENTRIES < entryBytes && wanted < MAX_BYTES) {
      wanted *= GROWTH;
    }
    if (wanted > capacity && wanted <= MAX_BYTES && !closed && heap.tryTake(wanted - capacity)) {
      replaceMemory(wanted);
    }
  }

  private void beginLap() {
    lapBeganAddress = nextAddress;
    lapBeganNanos = clock.nanoTime();
  }

  private void replaceMemory(int capacity) {
    oldestAddress = nextAddress;
    memory = ByteBuffer.allocate(capacity);
    beginLap();
  }

  /** Returns the header of the entry at an address, or null if the entry is gone. */
  @Nullable Entry entryAt(long address) {
    ByteBuffer ring = memory;
    if (address < oldestAddress) {
      return null;
    }
    int index = indexOf(ring, address);
    Entry entry =
        new Entry(
            address,
            ring.getLong(index + PREVIOUS_AT),
            ring.getLong(index + BASE_OFFSET_AT),
            ring.getLong(index + LAST_OFFSET_AT),
            ring.getInt(index + POSITION_AT),
            ring.getInt(index + SIZE_AT),
            ring.getInt(index + HAS_BYTES_AT) != 0);
    return isStillValid(address) ? entry : null;
  }

  /**
   * Copies an entry's batch from a file position on, as far as the target has space. Returns false
   * and does not advance the target if the ring does not have the batch.
   */
  boolean copy(Entry entry, int fromPosition, ByteBuffer target) {
    ByteBuffer ring = memory;
    if (!entry.hasBytes || entry.address < oldestAddress) {
      return false;
    }
    int index = indexOf(ring, entry.address) + HEADER_BYTES + fromPosition - entry.position;
    int count = Math.min(target.remaining(), entry.endPosition() - fromPosition);
    target.put(target.position(), ring, index, count);
    if (!isStillValid(entry.address)) {
      return false;
    }
    target.position(target.position() + count);
    return true;
  }

  /** Returns whether what the caller has just read of an entry was not overwritten meanwhile. */
  private boolean isStillValid(long address) {
    VarHandle.acquireFence();
    return address >= oldestAddress;
  }

  /** Frees the memory if the ring was unused since the last call, or far too large. */
  void freeIfIdle() {
    lock.runLocked(() -> {
      long written = nextAddress - addressAtIdleCheck;
      addressAtIdleCheck = nextAddress;
      if (written == 0 || (memory.capacity() > MIN_BYTES && written < MIN_BYTES)) {
        free();
      }
    });
  }

  void close() {
    lock.runLocked(() -> {
      closed = true;
      free();
    });
  }

  private void free() {
    heap.add(-memory.capacity());
    replaceMemory(0);
  }
}
