package io.barnabas.world.heap;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Counts the bytes that one heap share of a node uses, and computes how many more it may use.
 * Concurrent threads can exceed the limit by what each of them takes. Lock-free and thread-safe.
 */
public final class HeapAllowance {
  private final HeapShare share;
  private final long reservedBytes;
  private final long maxBytes;
  private final AtomicLong lendableBytes;
  private final LongSupplier wallTimeMs;
  private final AtomicLong usedBytes = new AtomicLong();
  private final LongAdder refusals = new LongAdder();
  private volatile OptionalLong refusedMs = OptionalLong.empty();
  private volatile Runnable counter = () -> {};

  HeapAllowance(
      HeapShare share, long heapBytes, AtomicLong lendableBytes, LongSupplier wallTimeMs) {
    this.share = share;
    this.lendableBytes = lendableBytes;
    this.wallTimeMs = wallTimeMs;
    reservedBytes = share.reservedBytes(heapBytes);
    maxBytes = share.limitBytes(heapBytes);
  }

  public HeapShare share() {
    return share;
  }

  /** Returns the share's declared limit, which it reaches only if it can borrow enough. */
  public long maxBytes() {
    return maxBytes;
  }

  public long usedBytes() {
    return usedBytes.get();
  }

  /**
   * Returns the share's current limit. It is below the declared limit while other shares have
   * borrowed the free heap.
   */
  public long limitBytes() {
    return limitAt(usedBytes.get());
  }

  public long freeBytes() {
    long used = usedBytes.get();
    return Math.max(0, limitAt(used) - used);
  }

  private long limitAt(long used) {
    return Math.min(maxBytes, Math.max(reservedBytes, used) + Math.max(0, lendableBytes.get()));
  }

  /** Adds bytes to the share's usage, even beyond its limit. A negative number releases bytes. */
  public void add(long bytes) {
    long before = usedBytes.getAndAdd(bytes);
    borrow(before, before + bytes);
  }

  /**
   * Replaces the share's usage with a measured total, even beyond its limit. Only for a share with
   * a single owner.
   */
  public void set(long bytes) {
    borrow(usedBytes.getAndSet(bytes), bytes);
  }

  private void borrow(long usedBefore, long usedAfter) {
    long bytes = Math.max(usedAfter, reservedBytes) - Math.max(usedBefore, reservedBytes);
    if (bytes != 0) {
      lendableBytes.addAndGet(-bytes);
    }
  }

  /** Adds bytes to the share's usage if they fit within its limit, and returns whether they did. */
  public boolean tryTake(long bytes) {
    boolean fits = bytes <= freeBytes();
    if (fits) {
      add(bytes);
    }
    return fits;
  }

  /**
   * Adds as many of the bytes to the share's usage as fit within its limit, and returns that
   * number.
   */
  public long takeUpTo(long bytes) {
    long taken = Math.min(bytes, freeBytes());
    add(taken);
    return taken;
  }

  /** Records that the share's limit has caused some work to be refused or delayed. */
  public void recordRefusal() {
    refusals.increment();
    refusedMs = OptionalLong.of(wallTimeMs.getAsLong());
  }

  public long refusals() {
    return refusals.sum();
  }

  /** Returns the wall-clock time of the last refusal, or empty if there has been none. */
  public OptionalLong refusedMs() {
    return refusedMs;
  }

  /**
   * Sets the action with which {@link HeapAccount#recount} measures this share's usage again. It
   * replaces any earlier action.
   */
  public void recountWith(Runnable count) {
    counter = count;
  }

  void recount() {
    counter.run();
  }
}
