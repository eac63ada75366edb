package io.barnabas.admin.units;

import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.HOURS;
import static java.time.temporal.ChronoUnit.MINUTES;
import static java.time.temporal.ChronoUnit.SECONDS;

import io.barnabas.admin.world.AdminWorld;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/** Parses and formats times and durations, and reads the clock that a simulation can replace. */
public final class Times {
  private Times() {}

  /** Parses a date or time, by default in this machine's zone; empty if the text is neither. */
  public static Optional<Instant> parse(String text) {
    return tryParse(text, t -> OffsetDateTime.parse(t).toInstant())
        .or(() -> tryParse(text, t -> LocalDateTime.parse(t).atZone(zone()).toInstant()))
        .or(() -> tryParse(text, t -> LocalDate.parse(t).atStartOfDay(zone()).toInstant()));
  }

  /**
   * Parses a duration such as 30m, 1h30m, 7d or PT1H30M; empty unless the text is a positive
   * duration.
   */
  public static Optional<Duration> duration(String text) {
    int days = text.indexOf('d') + 1;
    String time = days == text.length() ? "" : "T" + text.substring(days);
    return tryParse("P" + text.substring(0, days) + time, Duration::parse)
        .or(() -> tryParse(text, Duration::parse))
        .filter(Duration::isPositive)
        .filter(duration -> duration.compareTo(Duration.ofMillis(Long.MAX_VALUE)) <= 0);
  }

  /** A duration in its largest whole unit, such as 7d, 90m or 500 ms. */
  public static String format(long millis) {
    for (ChronoUnit unit : List.of(DAYS, HOURS, MINUTES, SECONDS)) {
      long unitMs = unit.getDuration().toMillis();
      if (millis > 0 && millis % unitMs == 0) {
        return millis / unitMs + unit.name().substring(0, 1).toLowerCase(Locale.ROOT);
      }
    }
    return millis + " ms";
  }

  /** The time on this machine's clock, in milliseconds since 1970. */
  public static long nowMs() {
    return AdminWorld.current().time().milliseconds();
  }

  /** Nanoseconds since an arbitrary origin, for durations. */
  public static long nanos() {
    return AdminWorld.current().time().nanoseconds();
  }

  private static ZoneId zone() {
    return ZoneId.systemDefault();
  }

  /** The parser's result; empty if the parser refuses the text. */
  private static <T> Optional<T> tryParse(String text, Function<String, T> parser) {
    try {
      return Optional.of(parser.apply(text));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
