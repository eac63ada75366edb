package io.barnabas.queues.partition;

import java.util.concurrent.atomic.AtomicLong;

/** The heap of all share partitions and share sessions of a node. Thread-safe. */
public final class QueueMemory {
  /** An unfinished record that is a range of its own, with a change that is not written yet. */
  static final int RECORD_BYTES = 256;

  private final long maxBytes;
  private final AtomicLong usedBytes = new AtomicLong();
  private final AtomicLong unreadableBytes = new AtomicLong();

  public QueueMemory(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Counts these bytes if they fit. */
  public boolean tryTake(long bytes) {
    return addUpTo(usedBytes, maxBytes, bytes);
  }

  /** Partitions that their sessions cannot read may have half of the heap. */
  public boolean tryCountUnreadable(long bytes) {
    return addUpTo(unreadableBytes, maxBytes / 2, bytes);
  }

  public void uncountUnreadable(long bytes) {
    unreadableBytes.addAndGet(-bytes);
  }

  private static boolean addUpTo(AtomicLong counter, long limitBytes, long bytes) {
    return counter.getAndUpdate(used -> used + bytes <= limitBytes ? used + bytes : used) + bytes
        <= limitBytes;
  }

  /** Counts bytes whether they fit or not; negative ones are given back. */
  public void add(long bytes) {
    usedBytes.addAndGet(bytes);
  }

  public long usedBytes() {
    return usedBytes.get();
  }

  /** How many more records fit. They leave a quarter of the heap to new partitions and sessions. */
  long freeRecords() {
    return Math.max(0, maxBytes / 4 * 3 - usedBytes.get()) / RECORD_BYTES;
  }
}
