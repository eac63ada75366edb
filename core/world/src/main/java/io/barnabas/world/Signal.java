package io.barnabas.world;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Lets one thread pause. A pause ends after a time, when another thread calls {@link #wake}, or
 * when the owner of the thread closes this object. Safe for use by any thread.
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

  /** Ends the present pause, or the next one if the thread does not pause. */
  public void wake() {
    monitor.update(() -> woken = true);
  }

  /**
   * Like {@link #wake}, and also ends the present {@link #await}, if it began after the last {@link
   * #begin}.
   */
  public void abandon() {
    monitor.update(() -> {
      woken = true;
      abandoned = true;
    });
  }

  /** Must be called before a new {@link #await}: clears an earlier {@link #abandon}. */
  public void begin() {
    monitor.update(() -> abandoned = false);
  }

  /** Ends all present and later pauses. */
  @Override
  public void close() {
    monitor.update(() -> closed = true);
  }

  public boolean isClosed() {
    return monitor.locked(() -> closed);
  }

  /**
   * Returns after this time, when woken, or when closed.
   *
   * @return whether it was woken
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

  /** Returns when woken or closed. */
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
   * Returns after this time or when closed. A wake-up meanwhile counts for the next pause.
   *
   * @return whether the thread must go on
   */
  public boolean goesOnAfter(long nanos) {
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
   * Waits for a future. Returns its result, or empty if it fails, is abandoned, or takes longer.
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
