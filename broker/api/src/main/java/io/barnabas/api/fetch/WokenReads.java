package io.barnabas.api.fetch;

import io.barnabas.world.World;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs the reads of woken fetches, in their order and a limited number at once. One record may wake
 * thousands, and each that waits for a file would keep a stack and a buffer on the heap. Reads that
 * all stand still lose their turns, so that a hung disk does not stop the fetches of others. A
 * fetch has at most one read in the queue. Thread-safe, and never blocks.
 */
public final class WokenReads {
  static final int MAX_RUNNING = 128;
  private static final long STALL_NANOS = 50_000_000;

  /** Runs on a thread of its own, and ends its turn once. */
  interface Read {
    void run(Runnable endTurn);
  }

  private final World world;
  private final Queue<Read> queued = new ConcurrentLinkedQueue<>();
  private final AtomicLong started = new AtomicLong();
  private final AtomicBoolean watching = new AtomicBoolean();

  /** Replaced after a stall. The stalled reads go on with the old one. */
  private volatile AtomicInteger running = new AtomicInteger();

  public WokenReads(World world) {
    this.world = world;
  }

  void start(Read read) {
    queued.add(read);
    startQueued();
  }

  private void startQueued() {
    while (!queued.isEmpty()) {
      AtomicInteger turns = running;
      if (turns.getAndUpdate(count -> Math.min(count + 1, MAX_RUNNING)) == MAX_RUNNING) {
        watchForStall();
        return;
      }
      Read next = queued.poll();
      if (next == null) {
        turns.decrementAndGet();
      } else {
        started.incrementAndGet();
        world.threads().startVirtual("barnabas-fetch", () -> next.run(() -> endTurn(turns)));
      }
    }
  }

  private void endTurn(AtomicInteger turns) {
    turns.decrementAndGet();
    startQueued();
  }

  private void watchForStall() {
    if (watching.compareAndSet(false, true)) {
      long before = started.get();
      var _ = world.clock().schedule(STALL_NANOS, () -> endWatch(before));
    }
  }

  private void endWatch(long startedBefore) {
    if (started.get() == startedBefore) {
      running = new AtomicInteger();
    }
    watching.set(false);
    startQueued();
  }
}
