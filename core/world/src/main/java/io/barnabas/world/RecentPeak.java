package io.barnabas.world;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Tracks the longest recent duration. The recorded peak decays with a half-life of five seconds.
 * Thread-safe.
 */
public final class RecentPeak {
  private static final double HALF_LIFE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private record Peak(long nanos, long atNanos) {
    long decayedNanosAt(long nowNanos) {
      return (long) (nanos * Math.pow(0.5, Math.max(0, nowNanos - atNanos) / HALF_LIFE_NANOS));
    }
  }

  private final AtomicReference<Peak> peak = new AtomicReference<>(new Peak(0, 0));

  /**
   * Records a duration that has just ended. It becomes the peak unless the decayed previous peak is
   * longer.
   */
  public void add(long nanos, long nowNanos) {
    peak.updateAndGet(
        known -> known.decayedNanosAt(nowNanos) > nanos ? known : new Peak(nanos, nowNanos));
  }

  public long nanos(long nowNanos) {
    return peak.get().decayedNanosAt(nowNanos);
  }
}
