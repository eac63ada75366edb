package io.barnabas.net.memory;

import io.barnabas.world.Monitor;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/**
 * The part of one lane of {@link RequestMemory} that clients may use before authentication. Their
 * requests wait for a permit of this class instead of in the lane's own queue, so they never queue
 * ahead of an authenticated client's request. Thread-safe.
 */
public final class UnauthenticatedShare {
  private final Monitor monitor;

  // Under the monitor.
  private final Queue<Object> waiters = new ArrayDeque<>(1);
  private long freePermits;

  private volatile boolean hasWaiters;

  /** Creates a share that admits the given number of requests at a time. */
  UnauthenticatedShare(Monitor monitor, long places) {
    this.monitor = monitor;
    freePermits = places;
  }

  /**
   * Acquires a permit for one unauthenticated request, and blocks until one is free. Waiters are
   * served in order.
   *
   * @param givenUp whether the caller no longer needs the permit; see {@link #wakeWaiters}
   * @throws ClosedChannelException if the caller no longer needs the permit
   */
  @SuppressWarnings("ReferenceEquality") // Tickets are compared by identity.
  public void acquirePermit(BooleanSupplier givenUp) throws ClosedChannelException {
    Object ticket = new Object();
    monitor.lock();
    try {
      waiters.add(ticket);
      while (waiters.peek() != ticket || freePermits == 0) {
        if (givenUp.getAsBoolean()) {
          throw new ClosedChannelException();
        }
        hasWaiters = true;
        monitor.await();
      }
      freePermits--;
    } finally {
      waiters.remove(ticket);
      hasWaiters = !waiters.isEmpty();
      signalIfFree();
      monitor.unlock();
    }
  }

  public void releasePermit() {
    monitor.lock();
    try {
      freePermits++;
      signalIfFree();
    } finally {
      monitor.unlock();
    }
  }

  private void signalIfFree() {
    if (freePermits > 0) {
      monitor.signalAll();
    }
  }

  /** Returns whether any request is currently waiting for a permit. */
  boolean hasWaiters() {
    return hasWaiters;
  }

  /**
   * Wakes the requests that wait for a permit, so that each checks whether its connection has
   * ended.
   */
  public void wakeWaiters() {
    monitor.runLocked(monitor::signalAll);
  }
}
