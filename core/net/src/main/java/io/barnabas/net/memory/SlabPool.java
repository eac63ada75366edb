package io.barnabas.net.memory;

import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * A pool of off-heap buffers (slabs) in a few sizes; larger sizes are allocated and freed each
 * time. Freeing a buffer briefly stops all threads, so returned buffers are kept as spares until
 * {@link #freeUnneededSpares} finds that the load no longer uses them. The pool does not bound the
 * buffers of requests; {@link RequestMemory} does. Thread-safe and lock-free.
 */
public final class SlabPool {
  private static final int[] CAPACITIES = {
    4 * 1024, 16 * 1024, 64 * 1024, 256 * 1024, RequestMemory.LARGE_BYTES
  };

  private static final int GRANULE = 64 * 1024;

  /** The spares may take this part of the memory for requests. */
  private static final int SPARE_DIVISOR = 4;

  private static final long MIN_SPARE_LIMIT_BYTES = 4L << 20;

  /** The optional buffers may take this part of the memory for requests. */
  private static final int OPTIONAL_DIVISOR = 8;

  /** The spare slabs of one capacity, with the most recently returned one last. */
  private static final class Spares {
    final int capacity;
    final Deque<Slab> slabs = new ConcurrentLinkedDeque<>();
    final AtomicInteger count = new AtomicInteger();

    /** The lowest count since the last {@link #freeUnneededSpares}. */
    final AtomicInteger unneeded = new AtomicInteger();

    Spares(int capacity) {
      this.capacity = capacity;
    }

    long bytes() {
      return (long) count.get() * capacity;
    }

    void add(Slab slab) {
      slabs.addLast(slab);
      count.incrementAndGet();
    }

    @Nullable Slab takeNewest() {
      Slab slab = slabs.pollLast();
      int left = slab == null ? 0 : count.decrementAndGet();
      if (left < unneeded.get()) {
        unneeded.accumulateAndGet(left, Math::min);
      }
      return slab;
    }

    /** Frees the slab that has been unused longest. Returns false if there is none. */
    boolean freeOldest() {
      Slab slab = slabs.pollFirst();
      if (slab != null) {
        count.decrementAndGet();
        slab.free();
      }
      return slab != null;
    }
  }

  private final List<Spares> spares = Arrays.stream(CAPACITIES).mapToObj(Spares::new).toList();
  private final long maxSpareBytes;
  private final AtomicLong freeOptionalBytes;
  private final LongAdder usedBytes = new LongAdder();
  private volatile boolean closed;

  /**
   * Creates an empty pool.
   *
   * @param maxQueuedRequestBytes the memory for requests, by which the pool's own limits are sized
   */
  public SlabPool(long maxQueuedRequestBytes) {
    maxSpareBytes = Math.max(MIN_SPARE_LIMIT_BYTES, maxQueuedRequestBytes / SPARE_DIVISOR);
    freeOptionalBytes = new AtomicLong(maxQueuedRequestBytes / OPTIONAL_DIVISOR);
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
    int index = indexOf(bytes);
    Slab spare = index < CAPACITIES.length ? spares.get(index).takeNewest() : null;
    Slab slab = spare == null ? allocate(capacityFor(bytes)) : spare;
    slab.bytes().clear();
    usedBytes.add(slab.capacity());
    return slab;
  }

  private Slab allocate(int capacity) throws NoMemoryException {
    while (true) {
      try {
        return new Slab(capacity);
      } catch (OutOfMemoryError e) {
        if (!freeAllSpares()) {
          throw new NoMemoryException(capacity, e);
        }
      }
    }
  }

  /**
   * Returns a buffer that only makes its user faster, or null if such buffers have reached their
   * limit. Clients that do not read their responses can therefore hold only a bounded number. The
   * caller returns it with {@link #releaseOptional}.
   */
  public @Nullable Slab tryAcquireOptional(int bytes) throws NoMemoryException {
    int capacity = capacityFor(bytes);
    Slab slab = null;
    try {
      if (freeOptionalBytes.addAndGet(-capacity) >= 0) {
        slab = acquire(capacity);
      }
      return slab;
    } finally {
      if (slab == null) {
        freeOptionalBytes.addAndGet(capacity);
      }
    }
  }

  /** Returns a buffer of {@link #tryAcquireOptional} to the pool. */
  public void releaseOptional(Slab slab) {
    freeOptionalBytes.addAndGet(slab.capacity());
    release(slab);
  }

  /**
   * Returns a buffer to the pool, which keeps it as a spare or frees it. The caller must not use it
   * any more.
   */
  public void release(Slab slab) {
    usedBytes.add(-slab.capacity());
    int index = indexOf(slab.capacity());
    if (index == CAPACITIES.length) {
      slab.free();
      return;
    }
    spares.get(index).add(slab);
    // The size with the most spare bytes gives way, so that leftovers of an earlier load cannot
    // crowd out other sizes.
    while (spareBytes() > (closed ? 0 : maxSpareBytes)
        && Collections.max(spares, Comparator.comparingLong(Spares::bytes)).freeOldest()) {}
  }

  long spareBytes() {
    long bytes = 0;
    for (int i = 0; i < spares.size(); i++) {
      bytes += spares.get(i).bytes();
    }
    return bytes;
  }

  /** Frees the spares that were not needed since the last call. For one thread at a time. */
  public void freeUnneededSpares() {
    for (Spares ofSize : spares) {
      for (int left = ofSize.unneeded.get(); left > 0 && ofSize.freeOldest(); left--) {}
      ofSize.unneeded.set(ofSize.count.get());
    }
  }

  /** Frees all spares, and returns whether there were any. */
  private boolean freeAllSpares() {
    boolean any = false;
    for (Spares ofSize : spares) {
      while (ofSize.freeOldest()) {
        any = true;
      }
    }
    return any;
  }

  public long usedBytes() {
    return usedBytes.sum();
  }

  /** Frees the unused slabs. Slabs that come back later are freed at once. */
  public void close() {
    closed = true;
    var _ = freeAllSpares();
  }
}
