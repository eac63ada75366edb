package io.barnabas.world.heap;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * What one share of a node uses and may use. Threads that take at the same moment can exceed the
 * limit by what each takes. Takes no lock. Thread-safe.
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

  /** The declared limit. */
  public long maxBytes() {
    return maxBytes;
  }

  public long usedBytes() {
    return usedBytes.get();
  }

  /** The present limit: lower than the declared one if the account cannot lend the difference. */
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

  /** Counts bytes whether they fit or not. Negative ones are given back. */
  public void add(long bytes) {
    long before = usedBytes.getAndAdd(bytes);
    borrow(before, before + bytes);
  }

  /** Notes all that the share uses, whether it fits or not. For a share with a single owner. */
  public void set(long bytes) {
    borrow(usedBytes.getAndSet(bytes), bytes);
  }

  private void borrow(long usedBefore, long usedAfter) {
    long bytes = Math.max(usedAfter, reservedBytes) - Math.max(usedBefore, reservedBytes);
    if (bytes != 0) {
      lendableBytes.addAndGet(-bytes);
    }
  }

  /** Counts bytes if they fit. */
  public boolean tryTake(long bytes) {
    boolean fits = bytes <= freeBytes();
    if (fits) {
      add(bytes);
    }
    return fits;
  }

  /** Counts as many of the bytes as fit, and returns their number. */
  public long takeUpTo(long bytes) {
    long taken = Math.min(bytes, freeBytes());
    add(taken);
    return taken;
  }

  /** Notes that the limit has refused or held up some work. */
  public void refused() {
    refusals.increment();
    refusedMs = OptionalLong.of(wallTimeMs.getAsLong());
  }

  public long refusals() {
    return refusals.sum();
  }

  /** The wall-clock time of the last refusal. */
  public OptionalLong refusedMs() {
    return refusedMs;
  }

  /** Has {@link HeapAccount#recount} run this, in place of an earlier one. */
  public void recountWith(Runnable count) {
    counter = count;
  }

  void recount() {
    counter.run();
  }
}
