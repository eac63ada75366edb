package io.barnabas.log.partition;

import io.barnabas.log.segment.AbortedTransaction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Finds the aborted transactions that may have records in an offset range. Not thread-safe. */
final class AbortedSearch {
  private final List<AbortedTransaction> found = new ArrayList<>();
  private final int maxTransactions;
  private long upToOffset;

  /**
   * Searches the transaction indexes of the segments from {@code fromOffset} on.
   *
   * @param maxTransactions the number of transactions after whose last marker the range is cut
   *     short. Transactions that are open at that point are still included
   */
  AbortedSearch(LogState log, long fromOffset, long upToOffset, int maxTransactions)
      throws IOException {
    this.upToOffset = upToOffset;
    this.maxTransactions = maxTransactions;
    boolean more = true;
    for (int i = log.indexOf(fromOffset); i < log.segments().size() && more; i++) {
      more =
          log.segments()
              .get(i)
              .transactions()
              .read(fromOffset, this.upToOffset, this::collectIfOverlapping);
    }
  }

  /**
   * Collects an aborted transaction if it overlaps the range. Returns whether a later index entry
   * can still overlap it.
   */
  private boolean collectIfOverlapping(AbortedTransaction next) {
    if (next.firstOffset() < upToOffset) {
      found.add(next);
      if (found.size() == maxTransactions) {
        upToOffset = Math.min(upToOffset, next.lastOffset() + 1);
      }
    }
    return next.lastStableOffset() < upToOffset;
  }

  /** Returns the aborted transactions that were found, in the order of their markers. */
  List<AbortedTransaction> found() {
    return found;
  }

  /**
   * Returns the offset below which the search result is complete. It is below the requested end if
   * there were too many transactions.
   */
  long upToOffset() {
    return upToOffset;
  }
}
