package io.barnabas.chaos.clients;

import java.util.concurrent.atomic.AtomicLong;

/** Measures how long this machine lets a thread wait for a processor. */
final class SchedulingDelay implements AutoCloseable {
  private static final int SLEEP_MS = 5;

  private final AtomicLong longestNanos = new AtomicLong();
  private final Thread thread = Thread.ofPlatform().daemon().start(this::run);

  private void run() {
    try {
      while (true) {
        long began = System.nanoTime();
        Thread.sleep(SLEEP_MS);
        longestNanos.accumulateAndGet(System.nanoTime() - began - SLEEP_MS * 1_000_000L, Math::max);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** The longest wait since the last call. */
  long takeMs() {
    return longestNanos.getAndSet(0) / 1_000_000;
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
