package io.barnabas.world;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Lets one background thread pause between its steps. A pause ends after a timeout, when another
 * thread calls {@link #wake}, or when the signal is closed to stop the thread. Thread-safe.
 */
public final class Signal implements AutoCloseable {
  private final World world;
  private final Monitor monitor;
  private boolean woken;
  private boolean abandoned;
  private boolean closed;

  public Signal(World world) {
    this.world = world;
    monitor = world.threads().newMonitor();
  }

  /** Ends the thread's current pause. If the thread is not pausing, its next pause ends at once. */
  public void wake() {
    monitor.update(() -> woken = true);
  }

  /**
   * Wakes the thread, and makes it stop waiting for a future in {@link #await}. Later waits for
   * futures end at once too, until {@link #clearAbandoned} is called.
   */
  public void abandonAwait() {
    monitor.update(() -> {
      woken = true;
      abandoned = true;
    });
  }

  /**
   * Clears the effect of an earlier {@link #abandonAwait} on waits for futures. The thread calls
   * this before it starts a request whose result it will {@link #await}.
   */
  public void clearAbandoned() {
    monitor.update(() -> abandoned = false);
  }

  /** Ends the current pause or wait, and makes all later ones return at once. */
  @Override
  public void close() {
    monitor.update(() -> closed = true);
  }

  public boolean isClosed() {
    return monitor.locked(() -> closed);
  }

  /**
   * Blocks until the time has passed, or until the signal is woken or closed.
   *
   * @return whether the signal was woken
   */
  public boolean pause(long nanos) {
    long deadline = world.clock().nanoTime() + nanos;
    monitor.lock();
    try {
      boolean waiting = true;
      while (!woken && !closed && waiting) {
        waiting = monitor.awaitUntil(deadline);
      }
      boolean wasWoken = woken;
      woken = false;
      return wasWoken;
    } finally {
      monitor.unlock();
    }
  }

  /** Blocks without a timeout until the signal is woken or closed. */
  public void pause() {
    monitor.lock();
    try {
      while (!woken && !closed) {
        monitor.await();
      }
      woken = false;
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Blocks until the time has passed or the signal is closed. A wake-up does not end this wait, but
   * is kept for the next pause.
   *
   * @return false if the signal is closed, so that the thread must stop
   */
  public boolean sleepUnlessClosed(long nanos) {
    long deadline = world.clock().nanoTime() + nanos;
    monitor.lock();
    try {
      while (!closed && deadline - world.clock().nanoTime() > 0) {
        monitor.awaitUntil(deadline);
      }
      return !closed;
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Waits for a future and returns its result. The result is empty if the future fails, the time
   * passes, the wait is abandoned, or the signal is closed.
   */
  public <A> Optional<A> await(CompletableFuture<? extends A> future, long nanos) {
    long deadline = world.clock().nanoTime() + nanos;
    CompletableFuture<?> _ =
        future.whenComplete((response, failure) -> monitor.runLocked(monitor::signalAll));
    monitor.lock();
    try {
      boolean waiting = true;
      while (!future.isDone() && !abandoned && !closed && waiting) {
        waiting = monitor.awaitUntil(deadline);
      }
    } finally {
      monitor.unlock();
    }
    try {
      return future.isDone() ? Optional.ofNullable(future.join()) : Optional.empty();
    } catch (CompletionException e) {
      return Optional.empty();
    }
  }
}
