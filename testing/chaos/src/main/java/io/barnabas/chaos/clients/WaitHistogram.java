package io.barnabas.chaos.clients;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/** Counts waits by the millisecond, rounded up. Those above a minute count as one. Any thread. */
public final class WaitHistogram {
  private final AtomicLongArray counts = new AtomicLongArray(60_001);

  void add(long nanos) {
    long ms = Math.ceilDiv(nanos, TimeUnit.MILLISECONDS.toNanos(1));
    counts.incrementAndGet(Math.clamp(ms, 0, counts.length() - 1));
  }

  /** Empties this into a new histogram. */
  WaitHistogram take() {
    WaitHistogram taken = new WaitHistogram();
    for (int ms = 0; ms < counts.length(); ms++) {
      taken.counts.set(ms, counts.getAndSet(ms, 0));
    }
    return taken;
  }

  /** How many waits there are. */
  public long count() {
    return IntStream.range(0, counts.length()).mapToLong(counts::get).sum();
  }

  /** The wait that this share of all waits does not exceed; 0 if there is none. */
  public int ms(double share) {
    long left = (long) Math.ceil(share * count());
    int ms = -1;
    while (left > 0) {
      left -= counts.get(++ms);
    }
    return Math.max(0, ms);
  }
}
