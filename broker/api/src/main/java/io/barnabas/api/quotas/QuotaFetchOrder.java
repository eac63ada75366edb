package io.barnabas.api.quotas;

import io.barnabas.world.TokenBucket;
import java.util.LinkedHashMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets the connections that share a fetch quota take turns, so that none starves. A connection's
 * turn comes when the debt that it last saw is paid off, whatever other connections have fetched
 * since. Thread-safe.
 */
final class QuotaFetchOrder {
  /**
   * The most waiting connections that are tracked. Beyond this the oldest entry is dropped, and its
   * connection queues again.
   */
  private static final int MAX_TURNS = 20_000;

  private record Waiter(TokenBucket bucket, long connectionId) {}

  private final ReentrantLock lock = new ReentrantLock();

  /**
   * The time of each waiting connection's next turn, least recently updated first. Guarded by the
   * lock.
   */
  private final LinkedHashMap<Waiter, Long> turnsNanos = new LinkedHashMap<>();

  /**
   * Uses up a connection's turn to fetch if it has come. Otherwise the connection keeps its
   * position in the queue, or is added to it.
   *
   * @param owedNanos the time until the bucket's current debt is paid off
   * @return the nanoseconds until the turn; 0 if it has come
   */
  long claim(TokenBucket bucket, long connectionId, long nowNanos, long owedNanos) {
    Waiter waiter = new Waiter(bucket, connectionId);
    lock.lock();
    try {
      Long turnNanos = turnsNanos.remove(waiter);
      long waitNanos =
          turnNanos == null ? owedNanos : Math.clamp(turnNanos - nowNanos, 0, owedNanos);
      if (waitNanos > 0) {
        queue(bucket, connectionId, nowNanos + waitNanos);
      }
      return waitNanos;
    } finally {
      lock.unlock();
    }
  }

  /** Sets the time of a connection's next turn. */
  void queue(TokenBucket bucket, long connectionId, long turnNanos) {
    lock.lock();
    try {
      turnsNanos.putLast(new Waiter(bucket, connectionId), turnNanos);
      if (turnsNanos.size() > MAX_TURNS) {
        turnsNanos.pollFirstEntry();
      }
    } finally {
      lock.unlock();
    }
  }
}
