package io.barnabas.world.real;

import io.barnabas.world.Clock;
import io.barnabas.world.concurrent.Mutex;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the timeouts of requests out of the clock's single timer queue. Each request that waits
 * sets a long timer, and nearly always cancels it within milliseconds. So a long timer first waits
 * in one of several sets with their own locks, and is moved to the queue only if it is still set at
 * the next transfer. Thread-safe.
 */
final class RealLongTimers {
  private static final long TRANSFER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The shortest delay for which a timer reaches the queue well before it is due. */
  static final long MIN_DELAY_NANOS = 2 * TRANSFER_NANOS;

  /** The timer queue, which runs the actions. */
  interface TimerQueue {
    Clock.Timer enqueue(long delayNanos, Runnable action);
  }

  private record Stripe(Mutex lock, Set<LongTimer> waiting) {}

  private final TimerQueue queue;
  private final List<Stripe> stripes;
  private final AtomicBoolean isTransferScheduled = new AtomicBoolean();

  RealLongTimers(TimerQueue queue, int processors) {
    this.queue = queue;
    stripes =
        Stream.generate(() -> new Stripe(new Mutex(), new LinkedHashSet<>()))
            .limit(2L * processors + 1)
            .toList();
  }

  /** Runs an action once, after a delay of at least {@link #MIN_DELAY_NANOS}. */
  Clock.Timer schedule(long delayNanos, Runnable action) {
    Stripe stripe = stripes.get((int) (Thread.currentThread().threadId() % stripes.size()));
    LongTimer timer = new LongTimer(stripe, delayNanos, action);
    stripe.lock.lock();
    try {
      stripe.waiting.add(timer);
    } finally {
      stripe.lock.unlock();
    }
    if (!isTransferScheduled.get() && isTransferScheduled.compareAndSet(false, true)) {
      var _ = queue.enqueue(TRANSFER_NANOS, this::transferToQueue);
    }
    return timer;
  }

  private void transferToQueue() {
    // The flag is cleared first, so a timer that this transfer misses schedules the next one.
    isTransferScheduled.set(false);
    for (Stripe stripe : stripes) {
      stripe.lock.runLocked(() -> {
        stripe.waiting.forEach(LongTimer::enqueue);
        stripe.waiting.clear();
      });
    }
  }

  private final class LongTimer implements Clock.Timer {
    private final Stripe stripe;
    private final long beganNanos = System.nanoTime();
    private final long delayNanos;

    // The stripe's lock guards the following fields. The action is dropped at the transfer, so
    // that a timer which has run or was cancelled in the queue does not keep it in the heap.
    private @Nullable Runnable action;
    private Clock.@Nullable Timer queued;

    LongTimer(Stripe stripe, long delayNanos, Runnable action) {
      this.stripe = stripe;
      this.delayNanos = delayNanos;
      this.action = action;
    }

    void enqueue() {
      if (action != null) {
        queued = queue.enqueue(delayNanos - (System.nanoTime() - beganNanos), action);
        action = null;
      }
    }

    @Override
    public void cancel() {
      stripe.lock.lock();
      try {
        action = null;
        if (queued == null) {
          stripe.waiting.remove(this);
        } else {
          queued.cancel();
        }
      } finally {
        stripe.lock.unlock();
      }
    }
  }
}
