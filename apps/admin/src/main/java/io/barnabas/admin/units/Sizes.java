package io.barnabas.admin.units;

import io.barnabas.admin.InvalidArgumentException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses sizes and rates with binary units, such as 10MiB, and prints them exactly. */
public final class Sizes {
  /** The sentence with which an error names the valid spellings. */
  static final String UNITS = "The units are B, KiB, MiB, GiB and TiB, as in 20MiB.";

  private static final List<String> PREFIXES = List.of("", "Ki", "Mi", "Gi", "Ti");
  private static final String NUMBER = "([0-9]{1,19}(?:\\.[0-9]{1,9})?) ?";

  /** The B may be left out, as Kubernetes does in 10Gi. */
  private static final Pattern SIZE = Pattern.compile(NUMBER + "([KMGT]i|)B?");

  private static final Pattern AMBIGUOUS = Pattern.compile(NUMBER + "(?i)([KMGT])B?");

  private Sizes() {}

  /**
   * Parses a size such as 1000, 10MiB or 1.5Gi. The result is empty if the text is no size, or not
   * a whole number of bytes that fits into a long.
   *
   * @throws InvalidArgumentException if the unit may be decimal or binary, as in 10GB
   */
  public static OptionalLong tryParse(String text) {
    Matcher ambiguous = AMBIGUOUS.matcher(text);
    if (ambiguous.matches()) {
      String prefix = ambiguous.group(2).toUpperCase(Locale.ROOT) + "i";
      BigDecimal decimal =
          new BigDecimal(ambiguous.group(1)).movePointRight(3 * PREFIXES.indexOf(prefix));
      throw new InvalidArgumentException(
          "'%s' is ambiguous. Write %s%sB for powers of 1024, or %s for powers of 1000. %s"
              .formatted(text, ambiguous.group(1), prefix, decimal.toPlainString(), UNITS));
    }
    Matcher size = SIZE.matcher(text);
    if (!size.matches()) {
      return OptionalLong.empty();
    }
    BigDecimal unit = BigDecimal.valueOf(1L << (10 * PREFIXES.indexOf(size.group(2))));
    try {
      return OptionalLong.of(new BigDecimal(size.group(1)).multiply(unit).longValueExact());
    } catch (ArithmeticException _) {
      return OptionalLong.empty();
    }
  }

  /** Bytes per second, from a number with or without a unit. */
  public static long parseRate(String text) {
    long rate = tryParse(text).orElse(0);
    if (rate > 0) {
      return rate;
    }
    throw new InvalidArgumentException(
        "The rate '%s' is not like 1000000, 500KiB or 20MiB.".formatted(text));
  }

  /** Prints a positive size in the largest unit that divides it, such as 1536MiB. */
  static String format(long bytes) {
    int prefix = Math.min(Long.numberOfTrailingZeros(bytes) / 10, PREFIXES.size() - 1);
    return (bytes >> (10 * prefix)) + PREFIXES.get(prefix) + "B";
  }
}
