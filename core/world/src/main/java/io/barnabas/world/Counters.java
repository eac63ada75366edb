package io.barnabas.world;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * The counters and durations of a node's work, for metrics and tests. Counting costs some
 * nanoseconds and never waits. Thread-safe.
 */
public final class Counters {
  private final ConcurrentMap<Name, LongAdder> counts = new ConcurrentHashMap<>();
  private final ConcurrentMap<Name, Durations> durations = new ConcurrentHashMap<>();

  /**
   * The name of a counter.
   *
   * @param labels distinguish counters of one kind, such as by API; only from a set that clients
   *     cannot extend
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
   * The counter with this name, which begins at 0. Callers keep it, because the lookup is slower
   * than counting.
   */
  public LongAdder count(String kind, String... labels) {
    return counts.computeIfAbsent(new Name(kind, List.of(labels)), _ -> new LongAdder());
  }

  /**
   * The durations with this name. Callers keep them, because the lookup is slower than counting.
   */
  public Durations durations(String kind, String... labels) {
    return durations.computeIfAbsent(new Name(kind, List.of(labels)), _ -> new Durations());
  }

  /** All counts as they are now, sorted by name. */
  public Map<Name, Long> counts() {
    Map<Name, Long> now = new TreeMap<>();
    counts.forEach((name, count) -> now.put(name, count.sum()));
    return now;
  }

  /** The counts of one kind that are not 0, sorted by name. */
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
