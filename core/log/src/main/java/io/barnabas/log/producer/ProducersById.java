package io.barnabas.log.producer;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The producers of a log, in a list that is sorted by ID. A hash map would need 40 more bytes for
 * each. A cluster assigns ascending IDs, so a new producer is usually inserted near the end.
 * Guarded by the log's lock.
 */
final class ProducersById {
  private static final Comparator<Producer> BY_ID = Comparator.comparingLong(each -> each.id);

  /** The maximum number of producers that an insertion shifts in the sorted list. */
  private static final int MOST_MOVED = 1_024;

  private final ArrayList<Producer> sorted = new ArrayList<>();

  /**
   * New producers whose insertion into the sorted list would have shifted too many others. {@link
   * #sortInLate} merges them later.
   */
  private Map<Long, Producer> late = Map.of();

  @Nullable Producer get(long id) {
    int place = placeOf(id);
    return isAt(place, id) ? sorted.get(place) : late.get(id);
  }

  Producer add(Producer added) {
    long id = added.id;
    int place = placeOf(id);
    if (sorted.size() - place <= MOST_MOVED) {
      sorted.add(place, added);
    } else {
      if (late.isEmpty()) {
        late = new HashMap<>();
      }
      late.put(id, added);
    }
    return added;
  }

  private void sortInLate() {
    if (!late.isEmpty()) {
      sorted.addAll(late.values());
      late = Map.of();
      sorted.sort(BY_ID);
    }
  }

  private boolean isAt(int place, long id) {
    return place < sorted.size() && sorted.get(place).id == id;
  }

  /** Returns the index at which a producer ID is, or belongs, in the sorted list. */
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
    sortInLate();
    return Collections.unmodifiableList(sorted);
  }

  void removeIf(Predicate<Producer> isGone) {
    sortInLate();
    if (sorted.removeIf(isGone)) {
      sorted.trimToSize();
    }
  }
}
