package io.barnabas.api.fetch;

import io.barnabas.world.World;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs the reads of delayed fetches that were woken, in order and with limited concurrency. One
 * record can wake thousands of fetches, and each running read holds a stack and a buffer. If all
 * running reads stall, their slots are given to others, so that a hung disk does not block fetches
 * from other disks. Thread-safe, and never blocks.
 */
public final class WokenReads {
  static final int MAX_RUNNING = 128;
  private static final long STALL_CHECK_NANOS = 25_000_000;

  /**
   * The number of consecutive checks without a finished read that count as a stall. Counting checks
   * instead of time makes a garbage collection pause count only once.
   */
  private static final int CHECKS_UNTIL_STALL = 10;

  /**
   * A read that runs on its own virtual thread. It must call {@code endTurn} exactly once to free
   * its slot.
   */
  interface Read {
    void run(Runnable endTurn);
  }

  private final World world;
  private final Queue<Read> queued = new ConcurrentLinkedQueue<>();
  private final AtomicLong ended = new AtomicLong();
  private final AtomicBoolean watching = new AtomicBoolean();

  /**
   * The number of occupied read slots. After a stall it is replaced by a new counter, and the
   * stalled reads decrement the old one.
   */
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
          scheduleStallCheck(ended.get(), 0);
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

  private void scheduleStallCheck(long endedBefore, int looks) {
    var _ = world.clock().schedule(STALL_CHECK_NANOS, () -> checkForStall(endedBefore, looks + 1));
  }

  private void checkForStall(long endedBefore, int looks) {
    if (ended.get() == endedBefore) {
      if (looks < CHECKS_UNTIL_STALL) {
        scheduleStallCheck(endedBefore, looks);
        return;
      }
      running = new AtomicInteger();
    }
    watching.set(false);
    startQueued();
  }
}
