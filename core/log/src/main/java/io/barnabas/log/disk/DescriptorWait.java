package io.barnabas.log.disk;

import io.barnabas.world.TooManyFilesException;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Lets a task wait for free file descriptors, if it cannot stop half-way. Descriptors cannot be
 * reserved for a thread, but an open that fails at the limit changes nothing, so it can be
 * repeated. Thread-safe.
 */
final class DescriptorWait {
  /**
   * The total time for which one task waits. It holds locks meanwhile, and the threads that would
   * close files may need them.
   */
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final World world;

  /** How long the current thread's task has waited. It is bound only inside {@link #runTask}. */
  private final ScopedValue<AtomicLong> waitedNanos = ScopedValue.newInstance();

  DescriptorWait(World world) {
    this.world = world;
  }

  /** Runs a task on this thread, during which {@link #open} waits for a free descriptor. */
  void runTask(Housekeeper.Task task) throws IOException {
    var _ =
        ScopedValue.where(waitedNanos, new AtomicLong())
            .call(() -> {
              task.run();
              return task;
            });
  }

  /** Makes a disk call. Inside {@link #runTask}, repeats it while too many files are open. */
  <T> T open(WatchedDisk.Call<T> call) throws IOException {
    while (true) {
      try {
        return call.run();
      } catch (TooManyFilesException e) {
        if (e.isDiskFull() || !mayWait()) {
          throw e;
        }
        long begunNanos = world.clock().nanoTime();
        world.threads().sleep(RETRY_NANOS);
        waitedNanos.get().addAndGet(world.clock().nanoTime() - begunNanos);
      }
    }
  }

  private boolean mayWait() {
    return waitedNanos.isBound() && waitedNanos.get().get() < MAX_WAIT_NANOS;
  }
}
