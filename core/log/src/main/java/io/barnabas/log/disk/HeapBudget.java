package io.barnabas.log.disk;

import io.barnabas.world.heap.HeapAllowance;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Heap that the logs of a data directory share. A log may take a third of what the others leave, so
 * one log cannot use it all up, and logs that all want more end with equal parts. Thread-safe.
 */
public final class HeapBudget {
  /** A log may take one part in so many of the heap that the others leave. */
  public static final int PARTS = 3;

  /** Whatever the others have, a log may take an equal part among at least so many logs. */
  private static final int LEAST_LOGS = 1_024;

  private final HeapAllowance heap;
  private final long maxBytes;
  private final AtomicLong usedBytes = new AtomicLong();
  private final AtomicInteger accounts = new AtomicInteger();

  /**
   * Has no logs yet.
   *
   * @param heap of all directories of the node
   * @param maxBytes of this directory
   */
  public HeapBudget(HeapAllowance heap, long maxBytes) {
    this.heap = heap;
    this.maxBytes = maxBytes;
  }

  public Account open() {
    accounts.incrementAndGet();
    return new Account();
  }

  /** The part of one log. Used under the log's lock. */
  public final class Account {
    private long bytes;
    private boolean closed;

    private Account() {}

    /** Notes how much the log takes now. */
    public void set(long nowBytes) {
      if (nowBytes != bytes && !closed) {
        usedBytes.addAndGet(nowBytes - bytes);
        heap.add(nowBytes - bytes);
        bytes = nowBytes;
      }
    }

    /** How much the log may take now. That falls when other logs or other shares take more. */
    public long allowedBytes() {
      long leastBytes = equalPart(heap.limitBytes());
      return Math.min(partBytes(), Math.max(bytes + heap.freeBytes(), leastBytes));
    }

    /** The same if the node's account could lend all that the share may borrow. */
    public long partBytes() {
      long left = maxBytes - (usedBytes.get() - bytes);
      return Math.max(left / PARTS, equalPart(maxBytes));
    }

    private long equalPart(long ofBytes) {
      return ofBytes / Math.max(accounts.get(), LEAST_LOGS);
    }

    /** As {@link HeapAllowance#refused}. */
    public void refused() {
      heap.refused();
    }

    /** Gives the log's part back. May be called again. */
    public void close() {
      if (!closed) {
        set(0);
        closed = true;
        accounts.decrementAndGet();
      }
    }
  }
}
