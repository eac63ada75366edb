package io.barnabas.console.web;

import io.barnabas.api.SharedDeclarations;
import io.barnabas.console.endpoint.ApiException;
import io.barnabas.console.endpoint.ApiException.Code;
import io.barnabas.net.http.Workers;
import io.barnabas.world.Clock;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.heap.HeapAllowance;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the running requests within the console's share of the heap. One may always run, so that
 * the console can show why the heap is full. Thread-safe.
 */
final class ConsoleMemory {
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final Clock clock;
  private final Monitor monitor;
  private final HeapAllowance heap;

  ConsoleMemory(World world) {
    clock = world.clock();
    monitor = world.threads().newMonitor();
    heap = world.heap().of(SharedDeclarations.CONSOLE);
  }

  /**
   * Runs a task that takes so many bytes, once they fit.
   *
   * @throws ApiException if they do not fit in time
   */
  void run(long bytes, Workers.Task task) throws IOException {
    monitor.runLocked(() -> take(bytes));
    try {
      task.run();
    } finally {
      monitor.update(() -> heap.add(-bytes));
    }
  }

  private void take(long bytes) {
    long deadlineNanos = clock.nanoTime() + WAIT_NANOS;
    while (heap.usedBytes() > 0 && bytes > heap.freeBytes()) {
      if (!monitor.awaitUntil(deadlineNanos)) {
        heap.recordRefusal();
        throw new ApiException(
            Code.UNAVAILABLE, "The node's heap has no room for another request now. Try again.");
      }
    }
    heap.add(bytes);
  }
}
