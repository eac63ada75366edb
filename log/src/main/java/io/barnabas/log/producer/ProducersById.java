package io.barnabas.log.producer;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The producers of a log, in the order of their ids. A hash map would take 40 bytes more for each.
 * A cluster gives out rising ids, so a new producer's place is near the end. Under the log's lock.
 */
final class ProducersById {
  private final ArrayList<Producer> sorted = new ArrayList<>();

  @Nullable Producer get(long id) {
    int place = placeOf(id);
    return isAt(place, id) ? sorted.get(place) : null;
  }

  Producer getOrAdd(long id) {
    int place = placeOf(id);
    if (!isAt(place, id)) {
      sorted.add(place, new Producer(id));
    }
    return sorted.get(place);
  }

  private boolean isAt(int place, long id) {
    return place < sorted.size() && sorted.get(place).id == id;
  }

  /** The number of producers with a lower id. */
  private int placeOf(long id) {
    int low = 0;
    int high = sorted.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (sorted.get(middle).id < id) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  List<Producer> all() {
    return Collections.unmodifiableList(sorted);
  }

  /** Forgets all producers, and takes these. They may come in any order. */
  void replaceAll(List<Producer> producers) {
    sorted.clear();
    sorted.addAll(producers);
    sorted.sort(Comparator.comparingLong(producer -> producer.id));
    sorted.trimToSize();
  }

  void removeIf(Predicate<Producer> isGone) {
    if (sorted.removeIf(isGone)) {
      sorted.trimToSize();
    }
  }
}
