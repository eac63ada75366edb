package io.barnabas.queues.partition;

import io.barnabas.world.heap.HeapAllowance;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Accounts for the heap of all share partitions and share sessions of a node. A group may use half
 * of what the other groups leave free, so that one group cannot use it all. Thread-safe.
 */
public final class QueueMemory {
  /**
   * The estimated heap use of one unfinished record in the worst case, in which it is a range of
   * its own and has an unwritten change.
   */
  static final int RECORD_BYTES = 256;

  private final HeapAllowance heap;
  private final Map<String, Long> byGroup = new ConcurrentHashMap<>();
  private final AtomicLong unreadableBytes = new AtomicLong();

  public QueueMemory(HeapAllowance heap) {
    this.heap = heap;
  }

  /** Reserves heap bytes for a group if they fit its limit, and returns whether they did. */
  public boolean tryTake(String group, long bytes) {
    boolean fits = bytes <= freeBytes(group, heap.limitBytes());
    if (fits) {
      add(group, bytes);
    }
    return fits;
  }

  /**
   * Counts the bytes of a session's unknown or unauthorized partition, and returns false if such
   * partitions would exceed a quarter of the heap share.
   */
  public boolean tryCountUnreadable(long bytes) {
    long limitBytes = heap.limitBytes() / 4;
    long before =
        unreadableBytes.getAndUpdate(used -> used + bytes <= limitBytes ? used + bytes : used);
    return before + bytes <= limitBytes;
  }

  public void uncountUnreadable(long bytes) {
    unreadableBytes.addAndGet(-bytes);
  }

  /**
   * Adds bytes to a group's heap use without checking the limit. A negative number releases bytes.
   */
  public void add(String group, long bytes) {
    if (bytes != 0) {
      heap.add(bytes);
      byGroup.merge(group, bytes, (before, more) -> before + more == 0 ? null : before + more);
    }
  }

  public long usedBytes() {
    return heap.usedBytes();
  }

  /**
   * Returns how many more unfinished records a group's heap allows. Records leave a quarter of the
   * heap share free for new partitions and sessions.
   */
  long freeRecords(String group) {
    return freeBytes(group, heap.limitBytes() / 4 * 3) / RECORD_BYTES;
  }

  private long freeBytes(String group, long limitBytes) {
    return Math.max(0, limitBytes - heap.usedBytes() - byGroup.getOrDefault(group, 0L)) / 2;
  }

  /** Records that the heap share for queues has refused or limited a request. */
  void refused() {
    heap.recordRefusal();
  }
}
