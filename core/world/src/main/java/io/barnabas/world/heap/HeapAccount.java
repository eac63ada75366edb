package io.barnabas.world.heap;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Keeps the sum of a node's heap shares below the size of its heap. The part that no share has
 * reserved is lent to the shares that need it first. Thread-safe.
 */
public final class HeapAccount {
  /**
   * The percentage of the heap that all shares together may use. The rest is for state of a fixed
   * size and for garbage.
   */
  public static final int PERCENT = 85;

  private final long heapBytes;
  private final LongSupplier wallTimeMs;

  /** Keyed by the share's label. Creating an entry reserves that share's part of the heap. */
  private final Map<String, HeapAllowance> allowances = new ConcurrentHashMap<>();

  /**
   * The bytes that are neither reserved nor lent. Negative while state that cannot be refused, such
   * as stored data, exceeds the account.
   */
  private final AtomicLong lendableBytes;

  private volatile List<HeapAllowance> reported = List.of();

  /**
   * Creates an account in which nothing is reserved or lent.
   *
   * @param wallTimeMs the clock for the timestamps of refusals
   */
  public HeapAccount(long heapBytes, LongSupplier wallTimeMs) {
    this.heapBytes = heapBytes;
    this.wallTimeMs = wallTimeMs;
    lendableBytes = new AtomicLong(HeapShare.percentOf(heapBytes, PERCENT));
  }

  public static HeapAccount ofProcess(LongSupplier wallTimeMs) {
    return new HeapAccount(processBytes(), wallTimeMs);
  }

  static long processBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  /** Returns the maximum size of the heap that the shares divide. */
  public long heapBytes() {
    return heapBytes;
  }

  /**
   * Sets aside the reserved part of every share of a node, and fixes the order of reports. A node
   * calls this before any share borrows. Repeating the call changes nothing.
   */
  public void reserve(List<HeapShare> shares) {
    List<HeapAllowance> all = shares.stream().map(this::reserveOnce).toList();
    reported = all.stream().filter(each -> each.share().borrows()).toList();
  }

  /**
   * Returns the allowance that counts a share's usage.
   *
   * @throws IllegalArgumentException if the share has a fixed size, and so needs no counting
   */
  public HeapAllowance of(HeapShare share) {
    if (!share.borrows()) {
      throw new IllegalArgumentException(share + " has a fixed size");
    }
    HeapAllowance allowance = allowances.get(share.label());
    return allowance != null ? allowance : reserveOnce(share);
  }

  private HeapAllowance reserveOnce(HeapShare share) {
    return allowances.computeIfAbsent(
        share.label(),
        _ -> {
          lendableBytes.addAndGet(-share.reservedBytes(heapBytes));
          return new HeapAllowance(share, heapBytes, lendableBytes, wallTimeMs);
        });
  }

  /** Returns the allowances of the shares that borrow, in the order given to {@link #reserve}. */
  public List<HeapAllowance> all() {
    return reported;
  }

  /**
   * Measures again the shares whose owners are not notified when their state shrinks. This may
   * visit every group and partition, so call it on a platform thread that holds no lock.
   */
  public void recount() {
    allowances.values().forEach(HeapAllowance::recount);
  }
}
