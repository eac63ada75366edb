package io.barnabas.chaos.everything;

import java.util.Map;
import java.util.TreeMap;

/** What has really happened in a run, for its report. Any thread. */
final class Tally {
  private final Map<String, Long> counts = new TreeMap<>();

  synchronized void add(String what, long count) {
    counts.merge(what, count, Long::sum);
  }

  /** Says that this should happen in a long run. */
  synchronized void expect(String what) {
    add(what, 0);
  }

  synchronized Map<String, Long> counts() {
    return new TreeMap<>(counts);
  }
}
