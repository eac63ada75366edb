package io.barnabas.net.clients;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Chooses which entries to evict from a full table, so that an owner that floods the table
 * displaces only its own entries.
 */
final class FairShare {
  private FairShare() {}

  private record Ranked<T>(T entry, long bytesOfOwner) {}

  /**
   * Sorts entries so that every prefix of the result gives all owners about the same number of
   * bytes, unless an owner needs less. The entries of one owner keep their order.
   */
  static <T> List<T> interleaveByOwner(
      List<T> entries, Function<T, ?> owner, ToLongFunction<T> bytes) {
    Map<Object, Long> used = new HashMap<>();
    List<Ranked<T>> ranked = new ArrayList<>(entries.size());
    for (T entry : entries) {
      long sum = used.merge(owner.apply(entry), bytes.applyAsLong(entry), Long::sum);
      ranked.add(new Ranked<>(entry, sum));
    }
    ranked.sort(Comparator.comparingLong(Ranked::bytesOfOwner));
    return ranked.stream().map(Ranked::entry).toList();
  }

  /**
   * Returns the entries at the end of the list that must be evicted so that the rest fit into three
   * quarters of the limit. The free quarter avoids sorting the table for each new entry.
   */
  static <T> List<T> entriesToEvict(List<T> ordered, ToLongFunction<T> bytes, long maxBytes) {
    long leftBytes = maxBytes - maxBytes / 4;
    int kept = 0;
    for (; kept < ordered.size(); kept++) {
      leftBytes -= bytes.applyAsLong(ordered.get(kept));
      if (leftBytes < 0) {
        break;
      }
    }
    return ordered.subList(kept, ordered.size());
  }
}
