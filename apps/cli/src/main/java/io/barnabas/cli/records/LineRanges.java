package io.barnabas.cli.records;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A set of input line numbers, stored as ranges such as 1 to 17 and 20. Not thread-safe. */
final class LineRanges {
  /** The maximum number of ranges that a message lists. */
  private static final int MAX_NAMED = 10;

  /**
   * The last line of each range, by its first line. At least one line is missing between two
   * ranges.
   */
  private final NavigableMap<Long, Long> ranges = new TreeMap<>();

  /** Adds a line number that is not yet in the set, and merges adjacent ranges. */
  void add(long line) {
    Map.Entry<Long, Long> before = ranges.floorEntry(line);
    long first = before != null && before.getValue() == line - 1 ? before.getKey() : line;
    Long last = ranges.remove(line + 1);
    ranges.put(first, last == null ? line : last);
  }

  boolean isEmpty() {
    return ranges.isEmpty();
  }

  boolean isSingleLine() {
    return ranges.size() == 1
        && ranges.firstEntry().getKey().equals(ranges.firstEntry().getValue());
  }

  /** Formats the ranges for a message, such as {@code line 1} or {@code lines 1 to 17, 20}. */
  @Override
  public String toString() {
    List<String> named = new ArrayList<>();
    for (Map.Entry<Long, Long> range : ranges.entrySet()) {
      if (named.size() == MAX_NAMED) {
        named.add("and some more up to " + ranges.lastEntry().getValue());
        break;
      }
      boolean isOne = range.getKey().equals(range.getValue());
      named.add(isOne ? "" + range.getKey() : range.getKey() + " to " + range.getValue());
    }
    return (isSingleLine() ? "line " : "lines ") + String.join(", ", named);
  }
}
