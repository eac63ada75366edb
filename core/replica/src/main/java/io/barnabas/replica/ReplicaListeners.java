package io.barnabas.replica;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The callbacks that are notified when a replica's high watermark, role or log end offset changes.
 * Thread-safe.
 */
final class ReplicaListeners {
  private record Listener(Runnable action, boolean ofAppends) {}

  private record Snapshot(List<Runnable> all, List<Runnable> ofAppends) {}

  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Long, Listener> listeners = new LinkedHashMap<>();
  private long next;

  /**
   * A cached copy of the listeners, or null if they have changed since it was made. Fetch sessions
   * keep their listeners for a long time, so most notifications need no new copy.
   */
  private volatile @Nullable Snapshot snapshot;

  /**
   * Adds a listener for changes of the high watermark and the role.
   *
   * @param appends whether the listener also runs after each append
   */
  Registration add(Runnable action, boolean appends) {
    lock.lock();
    try {
      long number = next++;
      listeners.put(number, new Listener(action, appends));
      snapshot = null;
      return () -> remove(number);
    } finally {
      lock.unlock();
    }
  }

  private void remove(long number) {
    lock.lock();
    try {
      listeners.remove(number);
      snapshot = null;
    } finally {
      lock.unlock();
    }
  }

  /** Returns all listeners, in the order in which they were added. */
  List<Runnable> all() {
    return snapshot().all();
  }

  List<Runnable> appendListeners() {
    return snapshot().ofAppends();
  }

  private Snapshot snapshot() {
    Snapshot known = snapshot;
    if (known != null) {
      return known;
    }
    lock.lock();
    try {
      List<Runnable> all = new ArrayList<>(listeners.size());
      List<Runnable> ofAppends = new ArrayList<>(0);
      for (Listener each : listeners.values()) {
        all.add(each.action);
        if (each.ofAppends) {
          ofAppends.add(each.action);
        }
      }
      Snapshot taken = new Snapshot(List.copyOf(all), List.copyOf(ofAppends));
      snapshot = taken;
      return taken;
    } finally {
      lock.unlock();
    }
  }
}
