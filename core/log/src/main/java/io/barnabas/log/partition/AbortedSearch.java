package io.barnabas.log.partition;

import io.barnabas.log.segment.AbortedTransaction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Finds the aborted transactions that may have records between two offsets. For one thread. */
final class AbortedSearch {
  private final List<AbortedTransaction> found = new ArrayList<>();
  private final int enough;
  private long upToOffset;

  /**
   * Searches the transaction indexes.
   *
   * @param enough the range ends with the marker of so many transactions. Those that are open there
   *     are found, too
   */
  AbortedSearch(LogState log, long fromOffset, long upToOffset, int enough) throws IOException {
    this.upToOffset = upToOffset;
    this.enough = enough;
    boolean more = true;
    for (int i = log.indexOf(fromOffset); i < log.segments().size() && more; i++) {
      more = log.segments().get(i).transactions().read(fromOffset, this.upToOffset, this::take);
    }
  }

  /** Returns whether a later transaction can have records in the range. */
  private boolean take(AbortedTransaction next) {
    if (next.firstOffset() < upToOffset) {
      found.add(next);
      if (found.size() == enough) {
        upToOffset = Math.min(upToOffset, next.lastOffset() + 1);
      }
    }
    return next.lastStableOffset() < upToOffset;
  }

  /** The transactions, in the order of their markers. */
  List<AbortedTransaction> found() {
    return found;
  }

  /** The end of the range that they cover. */
  long upToOffset() {
    return upToOffset;
  }
}
