package io.barnabas.api.fetch;

import io.barnabas.world.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Responds to waiting followers that have no new records to fetch but could learn a higher high
 * watermark. Does so for all of them at once, after a short delay: mostly new records come first
 * and bring the high watermark, and a response for it alone would double the rounds. Thread-safe.
 */
public final class DelayedWatermark {
  /** The longest extra delay of a record for a consumer that reads from a follower. */
  private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();

  /** The actions since the last round. Many of them have nothing left to do. */
  private List<Runnable> waiting = new ArrayList<>();

  public DelayedWatermark(Clock clock) {
    this.clock = clock;
  }

  /** Runs an action soon. It must not block, and may run when it has nothing left to do. */
  void tell(Runnable action) {
    lock.lock();
    try {
      waiting.add(action);
      if (waiting.size() == 1) {
        clock.schedule(DELAY_NANOS, this::tellAll);
      }
    } finally {
      lock.unlock();
    }
  }

  private void tellAll() {
    List<Runnable> told;
    lock.lock();
    try {
      told = waiting;
      waiting = new ArrayList<>();
    } finally {
      lock.unlock();
    }
    told.forEach(Runnable::run);
  }
}
