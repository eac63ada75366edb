package io.barnabas.coordinator.runtime;

import io.barnabas.world.Clock;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.BoundedExecutor;
import io.barnabas.world.concurrent.BoundedExecutor.Limits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The platform threads that load a coordinator's partitions. A load that takes very long, because
 * its disk hangs or a defect keeps it from ending, raises the thread limit by one while it runs, so
 * that the other partitions are still loaded. Thread-safe.
 */
final class LoadThreads {
  /** The number of loads that run at once while none is slow. */
  private static final int MAX_QUICK = 2;

  /** The most threads that slow loads can add to the limit. */
  private static final int MAX_SLOW = 14;

  private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Clock clock;
  private final BoundedExecutor executor;
  private final AtomicInteger slowLoads = new AtomicInteger();

  LoadThreads(World world, String name) {
    clock = world.clock();
    Limits limits = Limits.ofThreads(() -> MAX_QUICK + Math.min(MAX_SLOW, slowLoads.get()));
    executor = new BoundedExecutor(world, name, limits);
  }

  void submit(Runnable load) {
    executor.execute(() -> runTimed(load));
  }

  private void runTimed(Runnable load) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    Clock.Timer timer = clock.schedule(SLOW_NANOS, () -> countAsSlowUntil(ended));
    load.run();
    timer.cancel();
    ended.complete(null);
  }

  private void countAsSlowUntil(CompletableFuture<Void> ended) {
    slowLoads.incrementAndGet();
    var _ = ended.thenRun(slowLoads::decrementAndGet);
    executor.onThreadLimitRaised();
  }
}
