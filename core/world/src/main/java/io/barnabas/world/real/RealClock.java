package io.barnabas.world.real;

import io.barnabas.world.Clock;
import java.lang.Thread.UncaughtExceptionHandler;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The machine's clocks, and timers on one daemon thread, which ends after a while without timers.
 */
final class RealClock implements Clock {
  private static final long IDLE_SECONDS = 60;

  /**
   * The interval of a short dummy timer that is kept pending while long timers are being set. A new
   * timer wakes the timer thread only if it is due before all others. Each request sets a long
   * timer and nearly always cancels it, so without the dummy each request would wake the thread.
   */
  private static final long DUMMY_TIMER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final UncaughtExceptionHandler uncaught;
  private final ScheduledThreadPoolExecutor timers;
  private final AtomicBoolean isDummyTimerPending = new AtomicBoolean();

  RealClock(UncaughtExceptionHandler uncaught) {
    this.uncaught = uncaught;
    timers =
        new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("barnabas-timers").factory());
    timers.setRemoveOnCancelPolicy(true);
    timers.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    timers.allowCoreThreadTimeOut(true);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public long wallTimeMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public Timer schedule(long delayNanos, Runnable action) {
    if (delayNanos > DUMMY_TIMER_NANOS
        && !isDummyTimerPending.get()
        && isDummyTimerPending.compareAndSet(false, true)) {
      Future<?> _ =
          timers.schedule(
              () -> isDummyTimerPending.set(false), DUMMY_TIMER_NANOS, TimeUnit.NANOSECONDS);
    }
    ScheduledFuture<?> timer = timers.schedule(() -> run(action), delayNanos, TimeUnit.NANOSECONDS);
    return () -> timer.cancel(false);
  }

  private void run(Runnable action) {
    try {
      action.run();
    } catch (Throwable e) {
      // The executor would keep the exception in a future that no code reads.
      uncaught.uncaughtException(Thread.currentThread(), e);
    }
  }
}
