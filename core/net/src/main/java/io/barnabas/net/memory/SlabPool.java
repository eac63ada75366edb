package io.barnabas.net.memory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A pool of off-heap buffers (slabs) in a few sizes. It keeps some unused buffers for reuse; larger
 * sizes are allocated and freed each time. It does not bound the buffers in use; {@link
 * RequestMemory} does. Thread-safe.
 */
public final class SlabPool {
  private static final int[] CAPACITIES = {
    4 * 1024, 16 * 1024, 64 * 1024, 256 * 1024, RequestMemory.LARGE_BYTES
  };

  private static final int GRANULE = 64 * 1024;

  /**
   * The bytes of unused buffers that the pool keeps for each processor. Freeing a buffer briefly
   * stops all threads, so there are spares for all threads that can run at once.
   */
  private static final long SPARE_BYTES_PER_PROCESSOR = 2L << 20;

  private static final int MIN_PROCESSORS = 2;
  private static final int MAX_PROCESSORS = 16;

  private final ReentrantLock lock = new ReentrantLock();
  private final List<Deque<Slab>> spare = new ArrayList<>();
  private final long maxSpareBytes;
  private long spareBytes;
  private long usedBytes;
  private boolean closed;

  public SlabPool(int processors) {
    maxSpareBytes =
        SPARE_BYTES_PER_PROCESSOR * Math.clamp(processors, MIN_PROCESSORS, MAX_PROCESSORS);
    for (int i = 0; i < CAPACITIES.length; i++) {
      spare.add(new ArrayDeque<>());
    }
  }

  /** The capacity of the slab that {@link #acquire} returns for this many bytes. */
  static int capacityFor(int bytes) {
    int index = indexOf(bytes);
    if (index < CAPACITIES.length) {
      return CAPACITIES[index];
    }
    return (int) Math.min(Integer.MAX_VALUE, ((long) bytes + GRANULE - 1) / GRANULE * GRANULE);
  }

  private static int indexOf(int bytes) {
    int index = 0;
    while (index < CAPACITIES.length && CAPACITIES[index] < bytes) {
      index++;
    }
    return index;
  }

  /**
   * Returns an off-heap buffer of at least this many bytes, reusing a spare one if possible.
   *
   * @throws NoMemoryException if the JVM cannot allocate more memory outside the heap
   */
  public Slab acquire(int bytes) throws NoMemoryException {
    int capacity = capacityFor(bytes);
    Slab found = takeSpare(bytes, capacity);
    if (found != null) {
      found.bytes().clear();
      return found;
    }
    try {
      return new Slab(capacity);
    } catch (OutOfMemoryError e) {
      addUsed(-capacity);
      throw new NoMemoryException(capacity, e);
    }
  }

  private @Nullable Slab takeSpare(int bytes, int capacity) {
    int index = indexOf(bytes);
    lock.lock();
    try {
      usedBytes += capacity;
      Slab found = index < CAPACITIES.length ? spare.get(index).pollLast() : null;
      if (found != null) {
        spareBytes -= capacity;
      }
      return found;
    } finally {
      lock.unlock();
    }
  }

  private void addUsed(long bytes) {
    lock.lock();
    try {
      usedBytes += bytes;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns a buffer to the pool, which keeps it as a spare or frees it. The caller must not use it
   * any more.
   */
  public void release(Slab slab) {
    int capacity = slab.capacity();
    int index = indexOf(capacity);
    List<Slab> surplus;
    lock.lock();
    try {
      usedBytes -= capacity;
      surplus =
          closed || index == CAPACITIES.length ? List.of(slab) : addSpareAndEvict(slab, index);
    } finally {
      lock.unlock();
    }
    surplus.forEach(Slab::free);
  }

  /**
   * Adds a buffer to the spares, and returns the spares that must be freed to stay within the
   * limit. They are taken from the size with the most spare bytes, so that leftovers of an earlier
   * load cannot crowd out other sizes.
   */
  private List<Slab> addSpareAndEvict(Slab slab, int index) {
    spare.get(index).addLast(slab);
    spareBytes += slab.capacity();
    List<Slab> surplus = new ArrayList<>(0);
    while (spareBytes > maxSpareBytes) {
      Slab oldest =
          Collections.max(spare, Comparator.comparingLong(SlabPool::bytesOf)).removeFirst();
      spareBytes -= oldest.capacity();
      surplus.add(oldest);
    }
    return surplus;
  }

  private static long bytesOf(Deque<Slab> slabs) {
    return slabs.isEmpty() ? 0 : (long) slabs.size() * slabs.getFirst().capacity();
  }

  public long usedBytes() {
    lock.lock();
    try {
      return usedBytes;
    } finally {
      lock.unlock();
    }
  }

  /** Frees the unused slabs. Slabs that come back later are freed at once. */
  public void close() {
    lock.lock();
    try {
      closed = true;
      for (Deque<Slab> slabs : spare) {
        slabs.forEach(Slab::free);
        slabs.clear();
      }
      spareBytes = 0;
    } finally {
      lock.unlock();
    }
  }
}
