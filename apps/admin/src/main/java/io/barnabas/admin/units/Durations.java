package io.barnabas.admin.units;

import io.barnabas.admin.InvalidArgumentException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations such as 7d or 1h30m, and prints them so that they read back exactly. */
public final class Durations {
  /** The sentence with which an error names the valid spellings. */
  public static final String UNITS =
      "The units are ms, s, m or min, h, d and w, as in 7d or 1h30m.";

  private static final Pattern PART =
      Pattern.compile("([0-9]{1,19}(?:\\.[0-9]{1,9})?) ?([A-Za-z]+) ?");

  /** The units, the largest first. The first spelling of each is the one that is printed. */
  private enum Unit {
    WEEKS(604_800_000, "w", "week", "weeks"),
    DAYS(86_400_000, "d", "day", "days"),
    HOURS(3_600_000, "h", "hour", "hours"),
    MINUTES(60_000, "min", "m", "minute", "minutes"),
    SECONDS(1_000, "s", "sec", "second", "seconds"),
    MILLISECONDS(1, "ms", "millisecond", "milliseconds");

    private final long millis;

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list.
    private final List<String> spellings;

    Unit(long millis, String... spellings) {
      this.millis = millis;
      this.spellings = List.of(spellings);
    }
  }

  private Durations() {}

  /**
   * Parses a positive duration.
   *
   * @param what the option or setting that has the text, for the error
   * @throws InvalidArgumentException if the text is anything else
   */
  public static Duration parse(String what, String text) {
    return tryParse(text)
        .filter(Duration::isPositive)
        .orElseThrow(() ->
            new InvalidArgumentException(
                "%s takes a positive duration, not '%s'. %s".formatted(what, text, UNITS)));
  }

  /**
   * Parses a duration such as 90s, 1h30m, 7 days or PT1H30M, which may be zero. The result is empty
   * if the text is no duration, or not a whole number of milliseconds that fits into a long.
   *
   * @throws InvalidArgumentException if the text has a unit that may mean months or years
   */
  public static Optional<Duration> tryParse(String text) {
    try {
      Optional<BigDecimal> millis =
          text.regionMatches(true, 0, "P", 0, 1) ? Optional.of(isoMillis(text)) : sumOfParts(text);
      return millis
          .filter(it -> it.signum() >= 0)
          .map(it -> Duration.ofMillis(it.longValueExact()));
    } catch (DateTimeParseException | ArithmeticException _) {
      return Optional.empty();
    }
  }

  private static BigDecimal isoMillis(String text) {
    Duration duration = Duration.parse(text);
    return BigDecimal.valueOf(duration.getSeconds())
        .add(BigDecimal.valueOf(duration.getNano(), 9))
        .movePointRight(3);
  }

  /** Each unit must be smaller than the one before it, because 6m15d would mean months. */
  private static Optional<BigDecimal> sumOfParts(String text) {
    Matcher part = PART.matcher(text);
    BigDecimal sum = BigDecimal.ZERO;
    long previousUnitMs = Long.MAX_VALUE;
    int at = 0;
    do {
      Optional<Unit> unit =
          part.region(at, text.length()).lookingAt() ? unit(text, part.group(2)) : Optional.empty();
      if (unit.isEmpty() || unit.get().millis >= previousUnitMs) {
        return Optional.empty();
      }
      previousUnitMs = unit.get().millis;
      sum = sum.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(previousUnitMs)));
      at = part.end();
    } while (at < text.length());
    return Optional.of(sum);
  }

  private static Optional<Unit> unit(String text, String spelling) {
    String lowerCase = spelling.toLowerCase(Locale.ROOT);
    if (spelling.equals("M") || lowerCase.matches("mo|mon|months?|y|yrs?|years?")) {
      String reason =
          spelling.equals("M")
              ? "M may mean months or minutes"
              : "months and years differ in length";
      throw new InvalidArgumentException(
          "'%s' is ambiguous, because %s. Write months and years as days, such as 180d. %s"
              .formatted(text, reason, UNITS));
    }
    return Arrays.stream(Unit.values()).filter(it -> it.spellings.contains(lowerCase)).findFirst();
  }

  /**
   * Prints a positive duration exactly, such as 1d12h. Weeks are printed as days.
   *
   * @param separator what stands between numbers and units; a space gives "1 d 12 h"
   */
  static String format(long millis, String separator) {
    List<String> parts = new ArrayList<>();
    long restMs = millis;
    for (Unit unit : Unit.values()) {
      if (unit != Unit.WEEKS && restMs >= unit.millis) {
        parts.add(restMs / unit.millis + separator + unit.spellings.getFirst());
        restMs %= unit.millis;
      }
    }
    return String.join(separator, parts);
  }
}
