package io.barnabas.quorum.ratis;

import io.barnabas.world.Clock;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** A clock that moves, and runs its timers, only when the test says so. */
public final class ManualClock implements Clock {
  private record Scheduled(long dueNanos, Runnable action) {}

  private final AtomicLong nowNanos = new AtomicLong(1);
  private final List<Scheduled> timers = new CopyOnWriteArrayList<>();

  public void advance(long nanos) {
    nowNanos.addAndGet(nanos);
  }

  public void advanceAndRunTimers(long nanos) {
    advance(nanos);
    List<Scheduled> due = timers.stream().filter(each -> each.dueNanos() <= nanoTime()).toList();
    timers.removeAll(due);
    due.forEach(each -> each.action().run());
  }

  @Override
  public long nanoTime() {
    return nowNanos.get();
  }

  @Override
  public long wallTimeMillis() {
    return nanoTime() / 1_000_000;
  }

  @Override
  public Timer schedule(long delayNanos, Runnable action) {
    Scheduled timer = new Scheduled(nanoTime() + delayNanos, action);
    timers.add(timer);
    return () -> timers.remove(timer);
  }
}
