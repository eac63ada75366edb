package io.barnabas.log.disk;

import io.barnabas.world.Clock;
import io.barnabas.world.RecentPeak;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Tracks the pending calls to a disk, to tell how long the oldest has been running. Thread-safe.
 */
final class OldestDiskCall {
  private static final long FREE_SLOT = 0;

  /** The slot number of a call that is not tracked because all slots were in use. */
  private static final int UNTRACKED = -1;

  /**
   * The number of calls that are tracked at a time, a power of two. Further calls wait for the same
   * disk, so the tracked calls are representative.
   */
  private static final int SLOTS = 64;

  /**
   * The distance between two slots in the array. It gives each slot its own cache line, because
   * different threads write to neighbouring slots.
   */
  private static final int SLOT_STRIDE = 8;

  /** The duration above which a completed call is remembered as slow. */
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Clock clock;
  private final RecentPeak slowest = new RecentPeak();
  private final AtomicLongArray sinceNanos = new AtomicLongArray(SLOTS * SLOT_STRIDE);

  OldestDiskCall(Clock clock) {
    this.clock = clock;
  }

  /**
   * Records that a disk call begins.
   *
   * @return the call's slot, to be passed to {@link #endCall}
   */
  int beginCall() {
    // The lowest bit is set so that a time is never 0, which marks a free slot.
    long now = clock.nanoTime() | 1;
    int first = (int) Thread.currentThread().threadId();
    for (int i = 0; i < SLOTS; i++) {
      int place = ((first + i) & (SLOTS - 1)) * SLOT_STRIDE;
      if (sinceNanos.getPlain(place) == FREE_SLOT
          && sinceNanos.compareAndSet(place, FREE_SLOT, now)) {
        return place;
      }
    }
    return UNTRACKED;
  }

  void endCall(int call) {
    if (call != UNTRACKED) {
      long now = clock.nanoTime();
      long tookNanos = now - sinceNanos.getPlain(call);
      if (tookNanos > SLOW_NANOS) {
        slowest.add(tookNanos, now);
      }
      sinceNanos.setRelease(call, FREE_SLOT);
    }
  }

  /** Returns the duration of the slowest disk call that is running or has ended recently. */
  long slowestNanos() {
    return Math.max(oldestCallNanos(), slowest.nanos(clock.nanoTime()));
  }

  /**
   * Returns how many nanoseconds the oldest pending disk call has been running, or 0 if there is
   * none.
   */
  long oldestCallNanos() {
    long now = clock.nanoTime();
    long longest = 0;
    for (int i = 0; i < SLOTS; i++) {
      long since = sinceNanos.get(i * SLOT_STRIDE);
      longest = since == FREE_SLOT ? longest : Math.max(longest, now - since);
    }
    return longest;
  }
}
