package io.barnabas.log.recovery;

import static java.util.Comparator.comparingLong;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A range of offsets, from {@code fromOffset} inclusive to {@code toOffset} exclusive. */
public record OffsetRange(long fromOffset, long toOffset) {
  private static final Pattern TEXT = Pattern.compile("(\\d{1,18}) to (\\d{1,18})");

  /**
   * Parses a range in the form that {@link #toString} produces, or returns empty for any other
   * text.
   */
  public static Optional<OffsetRange> parse(String text) {
    Matcher found = TEXT.matcher(text);
    return found.matches()
        ? Optional.of(
            new OffsetRange(Long.parseLong(found.group(1)), Long.parseLong(found.group(2)) + 1))
        : Optional.empty();
  }

  /** Returns the ranges in ascending order, with overlapping ones joined and without empty ones. */
  public static List<OffsetRange> disjoint(List<OffsetRange> ranges) {
    List<OffsetRange> joined = new ArrayList<>();
    for (OffsetRange next :
        ranges.stream().sorted(comparingLong(OffsetRange::fromOffset)).toList()) {
      if (!joined.isEmpty() && next.fromOffset < joined.getLast().toOffset) {
        OffsetRange last = joined.removeLast();
        joined.add(new OffsetRange(last.fromOffset, Math.max(last.toOffset, next.toOffset)));
      } else if (next.count() > 0) {
        joined.add(next);
      }
    }
    return List.copyOf(joined);
  }

  /** Returns the first range that ends above an offset, in a result of {@link #disjoint}. */
  public static Optional<OffsetRange> firstEndingAbove(List<OffsetRange> disjoint, long offset) {
    int found =
        Collections.binarySearch(
            disjoint, new OffsetRange(offset, offset), comparingLong(OffsetRange::toOffset));
    int index = found >= 0 ? found + 1 : -found - 1;
    return index < disjoint.size() ? Optional.of(disjoint.get(index)) : Optional.empty();
  }

  public long count() {
    return toOffset - fromOffset;
  }

  /** Returns the range as "first to last", with both offsets inclusive. */
  @Override
  public String toString() {
    return fromOffset + " to " + (toOffset - 1);
  }
}
