package io.barnabas.net.server;

import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.util.concurrent.CompletionStage;

/**
 * Tracks why reading from a connection is suspended: a handler still uses a request's bytes, or a
 * timed pause such as a quota's is running. Thread-safe.
 */
final class ReadPauses {
  private final World world;
  private final Monitor monitor;

  /**
   * Whether reading is suspended, by a timed pause or because a request's bytes are in use. Written
   * under the monitor.
   */
  private volatile boolean held;

  /** Whether the bytes of a request are still in use. Written under the monitor. */
  private volatile boolean bytesInUse;

  // Under the monitor.
  private int pendingStages;
  private boolean pausing;
  private long pausedUntilNanos;
  private boolean ending;

  ReadPauses(World world) {
    this.world = world;
    monitor = world.threads().newMonitor();
  }

  /**
   * Suspends reading from the connection, and keeps the current request's bytes valid, until the
   * given stage completes.
   */
  void pauseUntil(CompletionStage<?> done) {
    addPendingStages(1);
    var _ = done.whenComplete((result, failure) -> addPendingStages(-1));
  }

  private void addPendingStages(int by) {
    monitor.lock();
    try {
      pendingStages += by;
      bytesInUse = pendingStages > 0;
      held = pendingStages > 0 || pausing;
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Suspends reading from the connection for the given time, unless a longer pause is already
   * running.
   */
  void pauseForNanos(long nanos) {
    long until = world.clock().nanoTime() + nanos;
    monitor.lock();
    try {
      if (!pausing || until - pausedUntilNanos > 0) {
        pausedUntilNanos = until;
      }
      pausing = true;
      held = true;
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Returns whether reading is suspended. It takes no lock, because the reading thread calls it for
   * each request.
   */
  boolean isPaused() {
    return held;
  }

  /**
   * Returns whether a handler still uses a request's bytes, so that the receive buffer must not be
   * overwritten.
   */
  boolean areBytesInUse() {
    return bytesInUse;
  }

  /** Waits until no request's bytes are in use. */
  void awaitRequestBytesReleased() {
    monitor.lock();
    try {
      while (pendingStages > 0) {
        monitor.await();
      }
    } finally {
      monitor.unlock();
    }
  }

  /** Waits until the connection may be read again. */
  void awaitResumed() {
    monitor.lock();
    try {
      while (pendingStages > 0 || isPausing()) {
        if (pendingStages > 0) {
          monitor.await();
        } else {
          monitor.awaitUntil(pausedUntilNanos);
        }
      }
    } finally {
      monitor.unlock();
    }
  }

  private boolean isPausing() {
    pausing = pausing && !ending && pausedUntilNanos - world.clock().nanoTime() > 0;
    held = pendingStages > 0 || pausing;
    return pausing;
  }

  /**
   * Cancels the current timed pause and all later ones, because the connection is about to close.
   */
  void endPauses() {
    monitor.update(() -> ending = true);
  }
}
