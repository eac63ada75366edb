package io.barnabas.chaos.clients;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Queue;

/** Collects how long a client waited for its responses. Thread-safe. */
final class Latencies {
  static final String HEADING = "ms median / 99 % / longest";

  /** The slowest responses vary more than the median. */
  private static final int TAIL_FACTOR = 10;

  private static final int LONGEST_FACTOR = 100;

  private final List<Long> nanos = new ArrayList<>();

  /** When each request without a response was sent, the oldest first. */
  private final Queue<Long> unanswered = new ArrayDeque<>();

  /**
   * The waits of one period.
   *
   * @param longestMs also counts a wait that has not ended
   */
  record Summary(int count, double medianMs, double percentile99Ms, double longestMs) {
    /**
     * Whether the client has had responses, and has waited little longer than in another period.
     */
    boolean isLike(Summary before, double slowerMs) {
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
  static String tolerance(double slowerMs) {
    return "%s ms in the median, %s ms in the 99th percentile and %s ms in the longest wait"
        .formatted(slowerMs, TAIL_FACTOR * slowerMs, LONGEST_FACTOR * slowerMs);
  }

  /** A wait begins now. Returns the argument for {@link #answered}. */
  synchronized long asked() {
    long askedNanos = System.nanoTime();
    unanswered.add(askedNanos);
    return askedNanos;
  }

  /** A response has come now. */
  synchronized void answered(long askedNanos) {
    unanswered.remove(askedNanos);
    nanos.add(System.nanoTime() - askedNanos);
  }

  /** The waits that have ended since the last call. */
  synchronized Summary take() {
    Collections.sort(nanos);
    Long oldestNanos = unanswered.peek();
    double waitingMs = oldestNanos == null ? 0 : (System.nanoTime() - oldestNanos) / 1e6;
    Summary summary = new Summary(nanos.size(), ms(0.5), ms(0.99), Math.max(ms(1), waitingMs));
    nanos.clear();
    return summary;
  }

  private double ms(double share) {
    return nanos.isEmpty() ? 0 : nanos.get((int) Math.ceil(share * nanos.size()) - 1) / 1e6;
  }
}
