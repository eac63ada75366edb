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
 * Keeps the running console requests within the console's heap share. One request may always run,
 * so that the console can show why the heap is full. Thread-safe.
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
   * Waits until the given number of bytes is free in the console's heap share, and holds them while
   * the task runs.
   *
   * @throws ApiException if they do not become free in time
   */
  void run(long bytes, Workers.Task task) throws IOException {
    monitor.runLocked(() -> awaitAndReserve(bytes));
    try {
      task.run();
    } finally {
      monitor.update(() -> heap.add(-bytes));
    }
  }

  private void awaitAndReserve(long bytes) {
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
