package io.barnabas.queues.partition;

import io.barnabas.world.heap.HeapAllowance;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap of all share partitions and share sessions of a node. A group may take half of what the
 * others leave, so one group cannot use it all up. Thread-safe.
 */
public final class QueueMemory {
  /** An unfinished record that is a range of its own, with a change that is not written yet. */
  static final int RECORD_BYTES = 256;

  private final HeapAllowance heap;
  private final Map<String, Long> byGroup = new ConcurrentHashMap<>();
  private final AtomicLong unreadableBytes = new AtomicLong();

  public QueueMemory(HeapAllowance heap) {
    this.heap = heap;
  }

  /** Counts these bytes if they fit. */
  public boolean tryTake(String group, long bytes) {
    boolean fits = bytes <= freeBytes(group, heap.limitBytes());
    if (fits) {
      add(group, bytes);
    }
    return fits;
  }

  /** Partitions that their sessions cannot read may have a quarter of the heap. */
  public boolean tryCountUnreadable(long bytes) {
    long limitBytes = heap.limitBytes() / 4;
    long before =
        unreadableBytes.getAndUpdate(used -> used + bytes <= limitBytes ? used + bytes : used);
    return before + bytes <= limitBytes;
  }

  public void uncountUnreadable(long bytes) {
    unreadableBytes.addAndGet(-bytes);
  }

  /** Counts bytes whether they fit or not; negative ones are given back. */
  public void add(String group, long bytes) {
    if (bytes != 0) {
      heap.add(bytes);
      byGroup.merge(group, bytes, (before, more) -> before + more == 0 ? null : before + more);
    }
  }

  public long usedBytes() {
    return heap.usedBytes();
  }

  /** How many more records fit. They leave a quarter of the heap to new partitions and sessions. */
  long freeRecords(String group) {
    return freeBytes(group, heap.limitBytes() / 4 * 3) / RECORD_BYTES;
  }

  private long freeBytes(String group, long limitBytes) {
    return Math.max(0, limitBytes - heap.usedBytes() - byGroup.getOrDefault(group, 0L)) / 2;
  }

  /** As {@link HeapAllowance#recordRefusal}. */
  void refused() {
    heap.recordRefusal();
  }
}
