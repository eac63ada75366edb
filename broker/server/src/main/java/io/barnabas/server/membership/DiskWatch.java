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
 * Checks a broker's disks at intervals, on a platform thread of its own. A thread that also waits
 * for disks or connections would be late at the worst time. Thread-safe.
 */
final class DiskWatch implements Supplier<Health>, AutoCloseable {
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Supplier<Health> health;
  private final List<Consumer<Health>> listeners = new CopyOnWriteArrayList<>();
  private final Signal signal;
  private volatile Health newest;
  private final WorldThread thread;

  /**
   * Begins to check.
   *
   * @param health called by one thread at a time; must not wait
   */
  DiskWatch(World world, Supplier<Health> health) {
    this.health = health;
    newest = health.get();
    signal = new Signal(world);
    thread = world.threads().startPlatform("barnabas-disk-watch", this::run);
  }

  /**
   * Adds a listener. It is called when the state changes, and after every check while a disk keeps
   * the broker from leading. It must not wait.
   */
  void onLook(Consumer<Health> listener) {
    listeners.add(listener);
  }

  /** The state at the last check. */
  @Override
  public Health get() {
    return newest;
  }

  private void run() {
    while (signal.sleepUnlessClosed(LOOK_NANOS)) {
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
