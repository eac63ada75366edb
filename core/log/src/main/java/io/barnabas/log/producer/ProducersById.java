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
  private static final int MAX_SHIFTED = 1_024;

  private final ArrayList<Producer> sorted = new ArrayList<>();

  /**
   * New producers whose insertion into the sorted list would have shifted too many others. {@link
   * #mergePendingInserts} merges them later.
   */
  private Map<Long, Producer> pendingInserts = Map.of();

  @Nullable Producer get(long id) {
    int place = insertionIndexOf(id);
    return isAt(place, id) ? sorted.get(place) : pendingInserts.get(id);
  }

  Producer add(Producer added) {
    long id = added.id;
    int place = insertionIndexOf(id);
    if (sorted.size() - place <= MAX_SHIFTED) {
      sorted.add(place, added);
    } else {
      if (pendingInserts.isEmpty()) {
        pendingInserts = new HashMap<>();
      }
      pendingInserts.put(id, added);
    }
    return added;
  }

  private void mergePendingInserts() {
    if (!pendingInserts.isEmpty()) {
      sorted.addAll(pendingInserts.values());
      pendingInserts = Map.of();
      sorted.sort(BY_ID);
    }
  }

  private boolean isAt(int place, long id) {
    return place < sorted.size() && sorted.get(place).id == id;
  }

  /** Returns the index at which a producer ID is, or belongs, in the sorted list. */
  private int insertionIndexOf(long id) {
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
    mergePendingInserts();
    return Collections.unmodifiableList(sorted);
  }

  void removeIf(Predicate<Producer> isGone) {
    mergePendingInserts();
    if (sorted.removeIf(isGone)) {
      sorted.trimToSize();
    }
  }
}
