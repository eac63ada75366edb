package io.barnabas.queues.partition;

import io.barnabas.world.Signal;
import java.util.LinkedHashSet;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The fetches that wait for one share partition. Only the first may acquire, so only it is woken.
 * Thread-safe.
 */
final class FetchLine {
  private final ReentrantLock lock = new ReentrantLock();
  private final LinkedHashSet<Signal> waiting = new LinkedHashSet<>();
  private volatile @Nullable Signal first;
  private volatile int size;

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

  void wakeFirst() {
    Signal fetch = first;
    if (fetch != null) {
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
