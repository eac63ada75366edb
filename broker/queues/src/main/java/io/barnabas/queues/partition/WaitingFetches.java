package io.barnabas.queues.partition;

import io.barnabas.world.Signal;
import java.util.LinkedHashSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The fetches that wait for one share partition. Only the first may acquire, so only it is woken.
 * Thread-safe.
 */
final class WaitingFetches {
  private final ReentrantLock lock = new ReentrantLock();
  private final LinkedHashSet<Signal> waiting = new LinkedHashSet<>();
  private volatile @Nullable Signal first;
  private volatile int size;
  private final AtomicLong logChanges = new AtomicLong();

  /** While this equals {@link #logChanges}, a fetch would find nothing. */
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

  /** The log has more records to read. */
  void logChanged() {
    logChanges.incrementAndGet();
    wakeFirst();
  }

  long logChanges() {
    return logChanges.get();
  }

  /** After a read that waits for a download, only the next change of the log wakes a fetch. */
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
