package io.barnabas.world.heap;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Keeps the sum of a node's shares below its heap. What no share has reserved is lent to those that
 * ask first. Takes no lock. Thread-safe.
 */
public final class HeapAccount {
  /** The rest is for the node's own objects, for state of a fixed size, and for garbage. */
  static final int PERCENT = 85;

  private final Map<HeapShare, HeapAllowance> allowances = new EnumMap<>(HeapShare.class);

  /** Negative while state that cannot be refused exceeds the account. */
  private final AtomicLong lendableBytes;

  /**
   * Has lent nothing yet.
   *
   * @param wallTimeMs dates the refusals
   */
  public HeapAccount(long heapBytes, LongSupplier wallTimeMs) {
    long reservedBytes =
        Arrays.stream(HeapShare.values()).mapToLong(each -> each.reservedBytes(heapBytes)).sum();
    lendableBytes = new AtomicLong(HeapShare.percentOf(heapBytes, PERCENT) - reservedBytes);
    for (HeapShare share : HeapShare.values()) {
      if (share.borrows()) {
        allowances.put(share, new HeapAllowance(share, heapBytes, lendableBytes, wallTimeMs));
      }
    }
  }

  public static HeapAccount ofProcess(LongSupplier wallTimeMs) {
    return new HeapAccount(processBytes(), wallTimeMs);
  }

  static long processBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  /** The allowance of a share that borrows. */
  public HeapAllowance of(HeapShare share) {
    HeapAllowance allowance = allowances.get(share);
    if (allowance == null) {
      throw new IllegalArgumentException(share + " has a fixed size");
    }
    return allowance;
  }

  /** The allowances of all shares that borrow, in the order of their declaration. */
  public List<HeapAllowance> all() {
    return List.copyOf(allowances.values());
  }

  /**
   * Has the owners count that do not notice by themselves when their state shrinks. That may visit
   * every group and partition, so it is for a platform thread that holds no lock.
   */
  public void recount() {
    allowances.values().forEach(HeapAllowance::recount);
  }
}
