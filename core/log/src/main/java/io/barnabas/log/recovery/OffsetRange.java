package io.barnabas.log.recovery;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The offsets from one up to another, which is not included. */
public record OffsetRange(long fromOffset, long toOffset) {
  private static final Pattern TEXT = Pattern.compile("(\\d{1,18}) to (\\d{1,18})");

  /** Reads the form of {@link #toString}; empty for any other text. */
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

  /** Names the first and the last offset. */
  @Override
  public String toString() {
    return fromOffset + " to " + (toOffset - 1);
  }
}
