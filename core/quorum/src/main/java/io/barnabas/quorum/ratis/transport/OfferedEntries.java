package io.barnabas.quorum.ratis.transport;

import io.barnabas.world.Clock;

/**
 * Detects that a leader keeps sending entries that never reach this node's disk. After an entry
 * that it could not append, Ratis (3.3.0) refuses all further entries until it is restarted.
 * Thread-safe.
 */
public final class OfferedEntries {
  /**
   * A longer gap than this between incoming entries restarts the measurement. A leader whose
   * entries are refused resends them sooner.
   */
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

  synchronized void recordEntriesReceived() {
    long nowNanos = clock.nanoTime();
    if (!offered || nowNanos - lastNanos > PAUSE_NANOS) {
      offered = true;
      firstNanos = nowNanos;
    }
    lastNanos = nowNanos;
  }

  /**
   * Returns the time at which entries last arrived from a leader, or this node's start time if none
   * have.
   */
  synchronized long lastNanos() {
    return lastNanos;
  }

  /**
   * Returns for how long entries have kept arriving from the leader without any being flushed, or 0
   * if none are waiting. The supervisor calls this in each round.
   *
   * @param flushed the index of the last entry that is on the disk
   */
  public synchronized long unflushedArrivalNanos(long flushed) {
    if (flushed != flushedIndex) {
      flushedIndex = flushed;
      offered = false;
    }
    return offered ? lastNanos - firstNanos : 0;
  }
}
