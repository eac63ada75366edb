package io.barnabas.api.fetch;

import io.barnabas.world.Threads;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs the reads of woken fetches, in their order and a limited number at once. One record may wake
 * thousands, and each that waits for its turn at a file would keep a stack and a buffer on the
 * heap. A fetch has at most one read in the queue. Thread-safe, and never blocks.
 */
public final class WokenReads {
  /** More than can be in file calls at once. */
  static final int MAX_RUNNING = 128;

  private final Threads threads;
  private final Queue<Runnable> queued = new ConcurrentLinkedQueue<>();
  private final AtomicInteger running = new AtomicInteger();

  public WokenReads(Threads threads) {
    this.threads = threads;
  }

  /** Runs this on a thread of its own in its turn. It must call {@link #endTurn} once. */
  void start(Runnable read) {
    queued.add(read);
    startQueued();
  }

  void endTurn() {
    running.decrementAndGet();
    startQueued();
  }

  private void startQueued() {
    while (!queued.isEmpty() && takeTurn()) {
      Runnable next = queued.poll();
      if (next == null) {
        running.decrementAndGet();
      } else {
        threads.startVirtual("barnabas-fetch", next);
      }
    }
  }

  private boolean takeTurn() {
    return running.getAndUpdate(count -> Math.min(count + 1, MAX_RUNNING)) < MAX_RUNNING;
  }
}
