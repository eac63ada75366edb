package io.barnabas.net.memory;

import io.barnabas.world.Monitor;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/**
 * The part of one lane of {@link RequestMemory} that clients may use before authentication. Their
 * requests wait here, and not in the lane's own queue. So they never stand before a request of a
 * client that has authenticated. Thread-safe.
 */
public final class UnauthenticatedShare {
  private final Monitor monitor;

  // Under the monitor.
  private final Queue<Object> waiters = new ArrayDeque<>(1);
  private long freePlaces;

  private volatile boolean isScarce;

  /** A share for so many requests at a time. */
  UnauthenticatedShare(Monitor monitor, long places) {
    this.monitor = monitor;
    freePlaces = places;
  }

  /**
   * Takes a place, and waits until one is free. The first to wait is the first served.
   *
   * @param givenUp whether the caller no longer needs the place; see {@link #wakeWaiters}
   * @throws ClosedChannelException if the caller has given up
   */
  @SuppressWarnings("ReferenceEquality") // A ticket is only its identity.
  public void enter(BooleanSupplier givenUp) throws ClosedChannelException {
    Object ticket = new Object();
    monitor.lock();
    try {
      waiters.add(ticket);
      while (waiters.peek() != ticket || freePlaces == 0) {
        if (givenUp.getAsBoolean()) {
          throw new ClosedChannelException();
        }
        isScarce = true;
        monitor.await();
      }
      freePlaces--;
    } finally {
      waiters.remove(ticket);
      isScarce = !waiters.isEmpty();
      signalIfFree();
      monitor.unlock();
    }
  }

  public void leave() {
    monitor.lock();
    try {
      freePlaces++;
      signalIfFree();
    } finally {
      monitor.unlock();
    }
  }

  private void signalIfFree() {
    if (freePlaces > 0) {
      monitor.signalAll();
    }
  }

  /** Whether a request waits for a place. */
  boolean isScarce() {
    return isScarce;
  }

  /** Wakes the waiting requests, so that each checks whether it has given up. */
  public void wakeWaiters() {
    monitor.runLocked(monitor::signalAll);
  }
}
