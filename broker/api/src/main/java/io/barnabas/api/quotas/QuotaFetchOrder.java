package io.barnabas.api.quotas;

import io.barnabas.world.TokenBucket;
import java.util.LinkedHashMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The order in which connections under one quota get records. A connection's turn comes when the
 * debt that it last saw is paid, whatever others have taken since. So none of them starves.
 * Thread-safe.
 */
final class QuotaFetchOrder {
  /** The oldest turn is forgotten beyond this number. Its connection then queues again. */
  private static final int MAX_TURNS = 20_000;

  private record Waiter(TokenBucket bucket, long connectionId) {}

  private final ReentrantLock lock = new ReentrantLock();

  /** The times of the turns, the longest unused first. Under the lock. */
  private final LinkedHashMap<Waiter, Long> turnsNanos = new LinkedHashMap<>();

  /**
   * Uses up a connection's turn if it has come. Otherwise the connection keeps its place, or gets
   * one.
   *
   * @param owedNanos the bucket's debt now
   * @return the time until the turn; 0 if it has come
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
