package io.barnabas.admin.units;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.function.Function;

/** Times as people write them. */
public final class Times {
  private Times() {}

  /** Parses a date or time, by default in this machine's zone; empty if the text is neither. */
  public static Optional<Instant> parse(String text) {
    return attempt(text, t -> OffsetDateTime.parse(t).toInstant())
        .or(() -> attempt(text, t -> LocalDateTime.parse(t).atZone(zone()).toInstant()))
        .or(() -> attempt(text, t -> LocalDate.parse(t).atStartOfDay(zone()).toInstant()));
  }

  /**
   * Parses a duration such as 30m, 1h30m, 7d or PT1H30M; empty unless the text is a positive
   * duration.
   */
  public static Optional<Duration> duration(String text) {
    int days = text.indexOf('d') + 1;
    String time = days == text.length() ? "" : "T" + text.substring(days);
    return attempt("P" + text.substring(0, days) + time, Duration::parse)
        .or(() -> attempt(text, Duration::parse))
        .filter(Duration::isPositive)
        .filter(duration -> duration.compareTo(Duration.ofMillis(Long.MAX_VALUE)) <= 0);
  }

  private static ZoneId zone() {
    return ZoneId.systemDefault();
  }

  /** The parser's result; empty if the parser refuses the text. */
  private static <T> Optional<T> attempt(String text, Function<String, T> parser) {
    try {
      return Optional.of(parser.apply(text));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
