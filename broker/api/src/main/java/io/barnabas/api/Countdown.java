package io.barnabas.api;

import io.barnabas.world.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs an action once: when all events that a request waits for have happened, or when its time is
 * up. The thread of the last event or of the clock runs the action, without any lock. The action
 * must not block.
 */
public final class Countdown {
  /**
   * The time limit for a request with a limit of 0. Kafka writes to memory and can respond at once.
   * This node must wait for the disk.
   */
  private static final int WITHOUT_TIME_MS = 1_000;

  private final Runnable end;
  private final AtomicBoolean ended = new AtomicBoolean();

  /** The awaited events, plus one until {@link #start}. */
  private final AtomicInteger pending = new AtomicInteger(1);

  private volatile Clock.@Nullable Timer timer;

  public Countdown(Runnable end) {
    this.end = end;
  }

  /** Adds an event to wait for; only before {@link #start}. */
  public void add() {
    pending.incrementAndGet();
  }

  /** One of the awaited events has happened. */
  public void done() {
    if (pending.decrementAndGet() == 0) {
      end();
    }
  }

  /** Whether the action has run, or is about to. */
  public boolean isOver() {
    return ended.get();
  }

  /**
   * Ends the adding. Starts the timer if an event is still awaited.
   *
   * @param timeoutMs zero or less counts as {@link #WITHOUT_TIME_MS}
   */
  public void start(Clock clock, int timeoutMs) {
    if (pending.decrementAndGet() == 0) {
      end();
      return;
    }
    timer =
        clock.schedule(
            TimeUnit.MILLISECONDS.toNanos(timeoutMs > 0 ? timeoutMs : WITHOUT_TIME_MS), this::end);
    if (ended.get()) {
      cancelTimer();
    }
  }

  private void end() {
    if (ended.compareAndSet(false, true)) {
      cancelTimer();
      end.run();
    }
  }

  private void cancelTimer() {
    Clock.Timer set = timer;
    if (set != null) {
      set.cancel();
    }
  }
}
