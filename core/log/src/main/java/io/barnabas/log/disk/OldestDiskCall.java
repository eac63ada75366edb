package io.barnabas.log.disk;

import io.barnabas.world.Clock;
import io.barnabas.world.RecentPeak;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/** How long the oldest pending call to a disk has been running. Thread-safe. */
final class OldestDiskCall {
  private static final long NOT = 0;

  /** The place of a call that is not recorded. */
  private static final int UNNOTED = -1;

  /**
   * The number of calls that are recorded at a time, a power of two. Further calls wait for the
   * same disk, so the recorded ones tell enough.
   */
  private static final int PLACES = 64;

  /**
   * Each place has a cache line of its own, because other threads write to the places beside it.
   */
  private static final int APART = 8;

  /** Quicker calls are not remembered. */
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Clock clock;
  private final RecentPeak slowest = new RecentPeak();
  private final AtomicLongArray sinceNanos = new AtomicLongArray(PLACES * APART);

  OldestDiskCall(Clock clock) {
    this.clock = clock;
  }

  /**
   * Records that a call begins.
   *
   * @return the call's place, for {@link #end}
   */
  int begin() {
    // The last bit keeps a time from being 0, which marks a free place.
    long now = clock.nanoTime() | 1;
    int first = (int) Thread.currentThread().threadId();
    for (int i = 0; i < PLACES; i++) {
      int place = ((first + i) & (PLACES - 1)) * APART;
      if (sinceNanos.getPlain(place) == NOT && sinceNanos.compareAndSet(place, NOT, now)) {
        return place;
      }
    }
    return UNNOTED;
  }

  void end(int call) {
    if (call != UNNOTED) {
      long now = clock.nanoTime();
      long tookNanos = now - sinceNanos.getPlain(call);
      if (tookNanos > SLOW_NANOS) {
        slowest.add(tookNanos, now);
      }
      sinceNanos.setRelease(call, NOT);
    }
  }

  /** The duration of the slowest call that is running or has ended lately. */
  long slowestNanos() {
    return Math.max(nanos(), slowest.nanos(clock.nanoTime()));
  }

  /** How long the oldest call has been running; 0 if there is none. */
  long nanos() {
    long now = clock.nanoTime();
    long longest = 0;
    for (int i = 0; i < PLACES; i++) {
      long since = sinceNanos.get(i * APART);
      longest = since == NOT ? longest : Math.max(longest, now - since);
    }
    return longest;
  }
}
