package io.barnabas.quorum.ratis.transport;

import io.barnabas.world.Clock;

/**
 * Notices that a leader sends entries which do not come to this node's disk. Ratis (3.3.0) refuses
 * all entries after one that it could not append, until it starts again. Safe for use by any
 * thread.
 */
public final class OfferedEntries {
  /** A leader whose entries are refused sends them again before this. */
  private static final long PAUSE_NANOS = 5_000_000_000L;

  private final Clock clock;

  // Under this object's lock.
  private long flushedIndex;

  /** Whether entries have come since the last one was flushed. */
  private boolean offered;

  private long firstNanos;
  private long lastNanos;

  OfferedEntries(Clock clock) {
    this.clock = clock;
    lastNanos = clock.nanoTime();
  }

  synchronized void offer() {
    long nowNanos = clock.nanoTime();
    if (!offered || nowNanos - lastNanos > PAUSE_NANOS) {
      offered = true;
      firstNanos = nowNanos;
    }
    lastNanos = nowNanos;
  }

  /** When entries came last; before the first ones, when this node started. */
  synchronized long lastNanos() {
    return lastNanos;
  }

  /**
   * To be called in each round.
   *
   * @param flushed the index of the last entry that is on the disk
   * @return for how long entries have kept coming while none was flushed
   */
  public synchronized long refusedNanos(long flushed) {
    if (flushed != flushedIndex) {
      flushedIndex = flushed;
      offered = false;
    }
    return offered ? lastNanos - firstNanos : 0;
  }
}
