package io.barnabas.log.disk;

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

  private final long maxBytes;
  private final AtomicLong usedBytes = new AtomicLong();
  private final AtomicInteger accounts = new AtomicInteger();

  public HeapBudget(long maxBytes) {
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
        bytes = nowBytes;
      }
    }

    /** How much the log may take now. That falls when other logs take more. */
    public long allowedBytes() {
      long left = maxBytes - (usedBytes.get() - bytes);
      return Math.max(left / PARTS, maxBytes / Math.max(accounts.get(), LEAST_LOGS));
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
