package io.barnabas.api;

import io.barnabas.world.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs an action once, either when all events that a request waits for have happened or when the
 * request times out. The action runs without a lock, on the thread of the last event or on the
 * timer thread, so it must not block.
 */
public final class Countdown {
  /**
   * The timeout for requests that specify 0 or less. Kafka writes to the page cache and can respond
   * at once, but this node must wait for an fsync.
   */
  private static final int DEFAULT_TIMEOUT_MS = 1_000;

  private final Runnable runActionOnce;
  private final AtomicBoolean ended = new AtomicBoolean();

  /**
   * The number of events still awaited, plus one until {@link #start} is called, so that the action
   * cannot run while events are being added.
   */
  private final AtomicInteger pending = new AtomicInteger(1);

  private volatile Clock.@Nullable Timer timer;

  public Countdown(Runnable runActionOnce) {
    this.runActionOnce = runActionOnce;
  }

  /** Adds one event to wait for. Must be called before {@link #start}. */
  public void expectEvent() {
    pending.incrementAndGet();
  }

  /** Records that one awaited event has happened, and runs the action if it was the last. */
  public void eventHappened() {
    if (pending.decrementAndGet() == 0) {
      runActionOnce();
    }
  }

  /** Whether the action has run, or is about to. */
  public boolean isOver() {
    return ended.get();
  }

  /**
   * Declares that all events have been added. Runs the action at once if none is outstanding, and
   * otherwise starts the timeout.
   *
   * @param timeoutMs zero or less is replaced by {@link #DEFAULT_TIMEOUT_MS}
   */
  public void start(Clock clock, int timeoutMs) {
    if (pending.decrementAndGet() == 0) {
      runActionOnce();
      return;
    }
    timer =
        clock.schedule(
            TimeUnit.MILLISECONDS.toNanos(timeoutMs > 0 ? timeoutMs : DEFAULT_TIMEOUT_MS),
            this::runActionOnce);
    if (ended.get()) {
      cancelTimer();
    }
  }

  private void runActionOnce() {
    if (ended.compareAndSet(false, true)) {
      cancelTimer();
      runActionOnce.run();
    }
  }

  private void cancelTimer() {
    Clock.Timer set = timer;
    if (set != null) {
      set.cancel();
    }
  }
}
