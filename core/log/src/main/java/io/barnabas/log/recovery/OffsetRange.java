package io.barnabas.log.recovery;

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

  public long count() {
    return toOffset - fromOffset;
  }

  /** Returns the range as "first to last", with both offsets inclusive. */
  @Override
  public String toString() {
    return fromOffset + " to " + (toOffset - 1);
  }
}
