package io.barnabas.takeover.directory;

import io.barnabas.world.World;
import io.barnabas.world.concurrent.BoundedExecutor;
import io.barnabas.world.concurrent.BoundedExecutor.Limits;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Works on many partitions at once, because each waits for the disk repeatedly. */
final class Parallel {
  private static final int THREADS = 16;

  interface Work<T> {
    void on(T item) throws IOException;
  }

  private Parallel() {}

  /** Returns when all threads have ended. After a failure they begin no further item. */
  static <T> void forEach(World world, List<T> items, Work<T> work) throws IOException {
    Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    AtomicInteger done = new AtomicInteger();
    BoundedExecutor executor =
        new BoundedExecutor(world, i -> "barnabas-takeover-" + i, Limits.ofThreads(() -> THREADS));
    for (T item : items) {
      executor.execute(() -> {
        try {
          work.on(item);
          done.incrementAndGet();
        } catch (IOException | RuntimeException e) {
          failures.add(e);
          executor.close();
        }
      });
    }
    executor.joinThreads();
    if (failures.peek() instanceof IOException failure) {
      throw failure;
    }
    if (done.get() < items.size()) {
      throw new IllegalStateException("The work on a partition has failed", failures.peek());
    }
  }
}
