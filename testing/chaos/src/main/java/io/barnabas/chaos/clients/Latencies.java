package io.barnabas.chaos.clients;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Queue;

/** Collects how long a client waited for its responses. Thread-safe. */
public final class Latencies {
  public static final String HEADING = "ms median / 99 % / longest";

  /** The slowest responses vary more than the median. */
  private static final int TAIL_FACTOR = 10;

  private static final int LONGEST_FACTOR = 100;

  private List<Long> nanos = new ArrayList<>();

  /** When each request without a response was sent, the oldest first. */
  private final Queue<Long> pending = new ArrayDeque<>();

  /**
   * The waits of one period.
   *
   * @param longestMs also counts a wait that has not ended
   */
  public record Summary(int count, double medianMs, double percentile99Ms, double longestMs) {
    /**
     * Whether the client has had responses, and has waited little longer than in another period.
     */
    public boolean isLike(Summary before, double slowerMs) {
      return count > 0
          && medianMs <= before.medianMs + slowerMs
          && percentile99Ms <= before.percentile99Ms + TAIL_FACTOR * slowerMs
          && longestMs <= before.longestMs + LONGEST_FACTOR * slowerMs;
    }

    @Override
    public String toString() {
      return String.format(Locale.ROOT, "%.1f / %.1f / %.0f", medianMs, percentile99Ms, longestMs);
    }
  }

  /** What {@link Summary#isLike} allows, in words. */
  public static String tolerance(double slowerMs) {
    return "%s ms in the median, %s ms in the 99th percentile and %s ms in the longest wait"
        .formatted(slowerMs, TAIL_FACTOR * slowerMs, LONGEST_FACTOR * slowerMs);
  }

  /** A wait begins now. Returns the argument for {@link #responded}. */
  public synchronized long asked() {
    long askedNanos = System.nanoTime();
    pending.add(askedNanos);
    return askedNanos;
  }

  /** A response has come now. */
  public synchronized void responded(long askedNanos) {
    pending.remove(askedNanos);
    add(System.nanoTime() - askedNanos);
  }

  /** A wait that the caller has measured. */
  synchronized void add(long waitedNanos) {
    nanos.add(waitedNanos);
  }

  /** The waits that have ended since the last call. */
  public Summary take() {
    List<Long> ended;
    double waitingMs;
    synchronized (this) {
      ended = nanos;
      nanos = new ArrayList<>();
      Long oldestNanos = pending.peek();
      waitingMs = oldestNanos == null ? 0 : (System.nanoTime() - oldestNanos) / 1e6;
    }
    // Without the lock, or the clients would wait for it.
    Collections.sort(ended);
    return new Summary(
        ended.size(), ms(ended, 0.5), ms(ended, 0.99), Math.max(ms(ended, 1), waitingMs));
  }

  private static double ms(List<Long> sorted, double share) {
    return sorted.isEmpty() ? 0 : sorted.get((int) Math.ceil(share * sorted.size()) - 1) / 1e6;
  }
}
