package io.barnabas.world;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * The named counters and duration histograms of a node, for metrics and tests. Counting takes a few
 * nanoseconds and never blocks. Thread-safe.
 */
public final class Counters {
  private final ConcurrentMap<Name, LongAdder> counts = new ConcurrentHashMap<>();
  private final ConcurrentMap<Name, Durations> durations = new ConcurrentHashMap<>();

  /**
   * The name of a counter or histogram.
   *
   * @param labels distinguish counters of the same kind, for example by API. They must come from a
   *     set that clients cannot extend, so that the number of counters is bounded.
   */
  public record Name(String kind, List<String> labels) implements Comparable<Name> {
    public Name {
      labels = List.copyOf(labels);
    }

    @Override
    public int compareTo(Name other) {
      return toString().compareTo(other.toString());
    }

    @Override
    public String toString() {
      return labels.isEmpty() ? kind : kind + labels;
    }
  }

  /**
   * Returns the counter with this kind and these labels, and creates it with the value 0 if
   * necessary. Callers keep the result, because the lookup is slower than counting.
   */
  public LongAdder count(String kind, String... labels) {
    return counts.computeIfAbsent(new Name(kind, List.of(labels)), _ -> new LongAdder());
  }

  /**
   * Returns the duration histogram with this kind and these labels, and creates it if necessary.
   * Callers keep the result, because the lookup is slower than recording.
   */
  public Durations durations(String kind, String... labels) {
    return durations.computeIfAbsent(new Name(kind, List.of(labels)), _ -> new Durations());
  }

  /** Returns the current values of all counters, sorted by name. */
  public Map<Name, Long> counts() {
    Map<Name, Long> now = new TreeMap<>();
    counts.forEach((name, count) -> now.put(name, count.sum()));
    return now;
  }

  /**
   * Returns the current values of the counters of one kind, sorted by name. Counters with the value
   * 0 are left out.
   */
  public Map<Name, Long> countsOf(String kind) {
    Map<Name, Long> now = new TreeMap<>();
    for (Map.Entry<Name, LongAdder> each : counts.entrySet()) {
      long count = each.getKey().kind().equals(kind) ? each.getValue().sum() : 0;
      if (count != 0) {
        now.put(each.getKey(), count);
      }
    }
    return now;
  }

  public Map<Name, Durations> durationsOf(String kind) {
    Map<Name, Durations> found = new TreeMap<>();
    for (Map.Entry<Name, Durations> each : durations.entrySet()) {
      if (each.getKey().kind().equals(kind)) {
        found.put(each.getKey(), each.getValue());
      }
    }
    return found;
  }
}
