package io.barnabas.coordinator.runtime;

import io.barnabas.world.Clock;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Mutex;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A few platform threads that load partitions. They end when no partition waits. A load that takes
 * very long, because its disk hangs or a defect keeps it from ending, soon no longer counts:
 * another thread loads the other partitions. Thread-safe.
 */
final class LoadThreads {
  /** How many quick loads run at once. */
  private static final int MAX_QUICK = 2;

  /** How many slow loads run beside them. Above that, the others wait. */
  private static final int MAX_SLOW = 14;

  private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final World world;
  private final String name;
  private final Mutex lock = new Mutex();

  // Under the lock.
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int quick;
  private int slow;

  /** The loads that count as quick and take very long, as there are too many slow ones. */
  private final Queue<Running> overdue = new ArrayDeque<>();

  /** A load that has begun. Its fields are under the lock. */
  private static final class Running {
    final Runnable load;
    boolean isSlow;
    boolean isOver;

    Running(Runnable load) {
      this.load = load;
    }
  }

  LoadThreads(World world, String name) {
    this.world = world;
    this.name = name;
  }

  void submit(Runnable load) {
    lock.runLocked(() -> waiting.add(load));
    startIfDue();
  }

  private void startIfDue() {
    lock.lock();
    try {
      if (waiting.isEmpty() || quick == MAX_QUICK) {
        return;
      }
      quick++;
    } finally {
      lock.unlock();
    }
    world.threads().startPlatform(name, this::run);
  }

  private void run() {
    for (Running next = next(); next != null; next = next()) {
      Running running = next;
      Clock.Timer timer = world.clock().schedule(SLOW_NANOS, () -> tookLong(running));
      running.load.run();
      timer.cancel();
      if (!over(running)) {
        return;
      }
    }
  }

  private @Nullable Running next() {
    lock.lock();
    try {
      Runnable load = waiting.poll();
      if (load == null) {
        quick--;
        return null;
      }
      return new Running(load);
    } finally {
      lock.unlock();
    }
  }

  private void tookLong(Running running) {
    lock.lock();
    try {
      if (running.isOver) {
        return;
      }
      overdue.add(running);
      if (!makeSpace()) {
        return;
      }
    } finally {
      lock.unlock();
    }
    startIfDue();
  }

  /** Counts an overdue load as slow, if there is one and the limit allows it. Under the lock. */
  private boolean makeSpace() {
    if (slow == MAX_SLOW || overdue.isEmpty()) {
      return false;
    }
    overdue.remove().isSlow = true;
    slow++;
    quick--;
    return true;
  }

  /** Returns whether the load's thread goes on with another one. */
  private boolean over(Running running) {
    lock.lock();
    try {
      running.isOver = true;
      if (!running.isSlow) {
        overdue.remove(running);
        return true;
      }
      slow--;
      makeSpace();
      if (quick == MAX_QUICK) {
        return false;
      }
      quick++;
      return true;
    } finally {
      lock.unlock();
    }
  }
}
