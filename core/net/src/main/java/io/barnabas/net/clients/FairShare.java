package io.barnabas.net.clients;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** Chooses the entries that stay in a full table, so that a flood displaces only its own. */
final class FairShare {
  private FairShare() {}

  private record Ranked<T>(T entry, long bytesOfOwner) {}

  /**
   * Orders entries so that each prefix gives all owners about the same bytes, unless an owner needs
   * less. The entries of one owner keep their order.
   */
  static <T> List<T> order(List<T> entries, Function<T, ?> owner, ToLongFunction<T> bytes) {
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
   * The entries to drop from a full table. Some space is left free, so that the table is not sorted
   * for each new entry.
   */
  static <T> List<T> surplus(List<T> ordered, ToLongFunction<T> bytes, long maxBytes) {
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
