package io.barnabas.api.fetch;

import io.barnabas.world.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Delays the responses to follower fetches that would carry only a higher high watermark and no
 * records, and then sends them together. New records usually arrive within the delay and carry the
 * high watermark, so responding at once would double the number of fetches. Thread-safe.
 */
public final class DelayedWatermark {
  /** The longest extra delay of a record for a consumer that reads from a follower. */
  private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();

  /**
   * The actions queued since the timer last fired. Many belong to fetches that have completed
   * meanwhile.
   */
  private List<Runnable> waiting = new ArrayList<>();

  public DelayedWatermark(Clock clock) {
    this.clock = clock;
  }

  /**
   * Runs an action within 5 ms. The action must not block, and must tolerate that its fetch has
   * already completed.
   */
  void runAfterDelay(Runnable action) {
    lock.lock();
    try {
      waiting.add(action);
      if (waiting.size() == 1) {
        clock.schedule(DELAY_NANOS, this::runWaitingActions);
      }
    } finally {
      lock.unlock();
    }
  }

  private void runWaitingActions() {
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
