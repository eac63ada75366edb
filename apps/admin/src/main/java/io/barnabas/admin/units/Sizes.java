package io.barnabas.admin.units;

import io.barnabas.admin.InvalidArgumentException;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses sizes and rates with binary units, such as 10MiB. */
public final class Sizes {
  private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");
  private static final Pattern SIZE =
      Pattern.compile("([0-9]{1,18})(%s)?".formatted(String.join("|", UNITS)));

  private Sizes() {}

  /** The bytes of a size such as 1000 or 10MiB; empty if the text is none, or too large. */
  public static OptionalLong parse(String text) {
    Matcher matcher = SIZE.matcher(text);
    if (!matcher.matches()) {
      return OptionalLong.empty();
    }
    long number = Long.parseLong(matcher.group(1));
    int shift = matcher.group(2) == null ? 0 : 10 * UNITS.indexOf(matcher.group(2));
    return number > Long.MAX_VALUE >> shift
        ? OptionalLong.empty()
        : OptionalLong.of(number << shift);
  }

  /** Bytes per second, from a number with or without a unit. */
  public static long parseRate(String text) {
    long rate = parse(text).orElse(0);
    if (rate > 0) {
      return rate;
    }
    throw new InvalidArgumentException(
        "The rate '%s' is not like 1000000, 500KiB or 20MiB.".formatted(text));
  }
}
