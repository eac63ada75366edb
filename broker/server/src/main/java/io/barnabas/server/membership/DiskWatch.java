package io.barnabas.server.membership;

import io.barnabas.control.membership.BrokerLifecycle.Health;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Checks the health of a broker's disks every 250 ms. It has its own platform thread, because a
 * thread that also does I/O would be blocked exactly when a disk hangs. Thread-safe.
 */
final class DiskWatch implements Supplier<Health>, AutoCloseable {
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Supplier<Health> health;
  private final List<Consumer<Health>> listeners = new CopyOnWriteArrayList<>();
  private final Signal signal;
  private volatile Health newest;
  private final WorldThread thread;

  /**
   * Runs a first check, and starts the thread.
   *
   * @param health is called by one thread at a time, and must not block
   */
  DiskWatch(World world, Supplier<Health> health) {
    this.health = health;
    newest = health.get();
    signal = new Signal(world);
    thread = world.threads().startPlatform("barnabas-disk-watch", this::run);
  }

  /**
   * Adds a listener that is called when the disks' health changes, and after every check while a
   * disk is hung. It must not block.
   */
  void addHealthListener(Consumer<Health> listener) {
    listeners.add(listener);
  }

  /** Returns the disks' health as of the last check. */
  @Override
  public Health get() {
    return newest;
  }

  private void run() {
    while (signal.sleepUnlessClosed(CHECK_INTERVAL_NANOS)) {
      Health before = newest;
      newest = health.get();
      if (!newest.equals(before) || newest.isHung()) {
        listeners.forEach(each -> each.accept(newest));
      }
    }
  }

  @Override
  public void close() {
    signal.close();
    thread.join();
  }
}
