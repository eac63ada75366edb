package io.barnabas.log.disk;

import io.barnabas.world.heap.HeapAllowance;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A heap budget that the logs of a data directory share. A log may use a third of what the other
 * logs leave free, so one log cannot exhaust the budget, and logs that all grow end up with equal
 * parts. Thread-safe.
 */
public final class HeapBudget {
  /**
   * The divisor of a log's allowance: it may use one third of the heap that the other logs leave
   * free.
   */
  public static final int PARTS = 3;

  /**
   * A log may always use an equal share of the budget, computed as if there were at least this many
   * logs.
   */
  private static final int MIN_LOGS = 1_024;

  private final HeapAllowance heap;
  private final long maxBytes;
  private final AtomicLong usedBytes = new AtomicLong();
  private final AtomicInteger accounts = new AtomicInteger();

  /**
   * Creates a budget that no log uses yet.
   *
   * @param heap the heap share of all data directories of the node
   * @param maxBytes the limit for this data directory
   */
  public HeapBudget(HeapAllowance heap, long maxBytes) {
    this.heap = heap;
    this.maxBytes = maxBytes;
  }

  public Account openAccount() {
    accounts.incrementAndGet();
    return new Account();
  }

  /** One log's use of the heap budget. Guarded by that log's lock. */
  public final class Account {
    private long bytes;
    private boolean closed;

    private Account() {}

    /** Records how many bytes of heap the log currently uses. */
    public void setUsedBytes(long nowBytes) {
      if (nowBytes != bytes && !closed) {
        usedBytes.addAndGet(nowBytes - bytes);
        heap.add(nowBytes - bytes);
        bytes = nowBytes;
      }
    }

    /**
     * Returns how many bytes of heap the log may use now. The limit falls when other logs or other
     * heap shares use more.
     */
    public long allowedBytes() {
      long leastBytes = equalShareOf(heap.limitBytes());
      return Math.min(directoryShareBytes(), Math.max(bytes + heap.freeBytes(), leastBytes));
    }

    /**
     * Returns how many bytes the log may use of its data directory's budget, regardless of how much
     * heap the node's other shares use.
     */
    public long directoryShareBytes() {
      long left = maxBytes - (usedBytes.get() - bytes);
      return Math.max(left / PARTS, equalShareOf(maxBytes));
    }

    private long equalShareOf(long ofBytes) {
      return ofBytes / Math.max(accounts.get(), MIN_LOGS);
    }

    /** Records that something was refused because this heap share was exhausted. */
    public void recordRefusal() {
      heap.recordRefusal();
    }

    /** Returns the log's heap to the budget. Further calls do nothing. */
    public void close() {
      if (!closed) {
        setUsedBytes(0);
        closed = true;
        accounts.decrementAndGet();
      }
    }
  }
}
