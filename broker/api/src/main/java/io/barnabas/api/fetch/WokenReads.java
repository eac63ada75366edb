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
  private static final long LOOK_NANOS = 25_000_000;

  /** A stall is counted in looks, because a pause of the garbage collector then counts once. */
  private static final int STALL_LOOKS = 10;

  /** Runs on a thread of its own, and ends its turn once. */
  interface Read {
    void run(Runnable endTurn);
  }

  private final World world;
  private final Queue<Read> queued = new ConcurrentLinkedQueue<>();
  private final AtomicLong ended = new AtomicLong();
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
        if (watching.compareAndSet(false, true)) {
          lookLater(ended.get(), 0);
        }
        return;
      }
      Read next = queued.poll();
      if (next == null) {
        turns.decrementAndGet();
      } else {
        world.threads().startVirtual("barnabas-fetch", () -> next.run(() -> endTurn(turns)));
      }
    }
  }

  private void endTurn(AtomicInteger turns) {
    ended.incrementAndGet();
    turns.decrementAndGet();
    startQueued();
  }

  private void lookLater(long endedBefore, int looks) {
    var _ = world.clock().schedule(LOOK_NANOS, () -> look(endedBefore, looks + 1));
  }

  private void look(long endedBefore, int looks) {
    if (ended.get() == endedBefore) {
      if (looks < STALL_LOOKS) {
        lookLater(endedBefore, looks);
        return;
      }
      running = new AtomicInteger();
    }
    watching.set(false);
    startQueued();
  }
}
