package io.barnabas.conformance.load;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** Collects how long a client waited for its answers. Thread-safe. */
final class Latencies {
  static final String HEADING = "ms median / 99 % / longest";

  private final List<Long> nanos = new ArrayList<>();

  /** The waits of one period. */
  record Summary(int count, double medianMs, double percentile99Ms, double longestMs) {
    /** The slowest answers vary more than the median. */
    private static final int TAIL_FACTOR = 10;

    /** Whether the client has had answers, and has waited little longer than in another period. */
    boolean isLike(Summary before, double slowerMs) {
      return count > 0
          && medianMs <= before.medianMs + slowerMs
          && percentile99Ms <= before.percentile99Ms + TAIL_FACTOR * slowerMs;
    }

    @Override
    public String toString() {
      return String.format(Locale.ROOT, "%.1f / %.1f / %.0f", medianMs, percentile99Ms, longestMs);
    }
  }

  /** An answer has come now. */
  synchronized void answered(long askedNanos) {
    nanos.add(System.nanoTime() - askedNanos);
  }

  /** The waits that have ended since the last call. */
  synchronized Summary take() {
    Collections.sort(nanos);
    Summary summary = new Summary(nanos.size(), ms(0.5), ms(0.99), ms(1));
    nanos.clear();
    return summary;
  }

  private double ms(double share) {
    return nanos.isEmpty() ? 0 : nanos.get((int) Math.ceil(share * nanos.size()) - 1) / 1e6;
  }
}
