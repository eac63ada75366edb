package io.barnabas.queues.partition;

import io.barnabas.world.Signal;
import java.util.LinkedHashSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The queue of fetches that wait for records of one share partition. Only the first may acquire, so
 * only it is woken. Thread-safe.
 */
final class WaitingFetches {
  private final ReentrantLock lock = new ReentrantLock();
  private final LinkedHashSet<Signal> waiting = new LinkedHashSet<>();
  private volatile @Nullable Signal first;
  private volatile int size;
  private final AtomicLong logChanges = new AtomicLong();

  /**
   * The value of {@link #logChanges} at which the last read stopped for a download from tiered
   * storage, or -1. No fetch is woken until the counter moves on.
   */
  private volatile long pendingAt = -1;

  void enter(Signal fetch) {
    change(() -> waiting.add(fetch));
  }

  void leave(Signal fetch) {
    change(() -> waiting.remove(fetch));
  }

  boolean isFirst(Signal fetch) {
    return fetch.equals(first);
  }

  int size() {
    return size;
  }

  /** Notes that the log has more records to read, and wakes the first waiting fetch. */
  void logChanged() {
    logChanges.incrementAndGet();
    wakeFirst();
  }

  long logChanges() {
    return logChanges.get();
  }

  /**
   * Notes whether a read stopped for a download from tiered storage. If so, no fetch is woken until
   * the log changes again.
   */
  void readEnded(long logChangesBefore, boolean isPending) {
    pendingAt = isPending ? logChangesBefore : -1;
  }

  void wakeFirst() {
    Signal fetch = first;
    if (fetch != null && pendingAt != logChanges.get()) {
      fetch.wake();
    }
  }

  void wakeAll() {
    change(() -> waiting.forEach(Signal::wake));
  }

  private void change(Runnable step) {
    lock.lock();
    try {
      step.run();
      size = waiting.size();
      first = waiting.isEmpty() ? null : waiting.getFirst();
    } finally {
      lock.unlock();
    }
  }
}
