package io.barnabas.admin.units;

import static java.time.format.DateTimeFormatter.BASIC_ISO_DATE;
import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.HOURS;
import static java.time.temporal.ChronoUnit.MINUTES;
import static java.time.temporal.ChronoUnit.SECONDS;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.world.AdminWorld;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Parses times, formats durations, and reads the clock that a simulation can replace. */
public final class Times {
  private Times() {}

  /**
   * Parses a date or time, by default in this machine's zone, or epoch milliseconds after an @. The
   * result is in epoch milliseconds, and empty if the text is no time. A time before 1970 gives 0,
   * because negative timestamps have special meanings in Kafka's protocol.
   *
   * @throws InvalidArgumentException if the text may mean more than one time
   */
  public static Optional<Long> parseMs(String text) {
    if (text.matches("@[0-9]{1,18}")) {
      return Optional.of(epochMs(Long.parseLong(text.substring(1))));
    }
    return tryParse(text, t -> OffsetDateTime.parse(t).toInstant())
        .or(() -> tryParse(text, t -> inZone(LocalDateTime.parse(t), zone())))
        .or(() -> tryParse(text, t -> LocalDate.parse(t).atStartOfDay(zone()).toInstant()))
        .filter(time -> time.isBefore(Instant.ofEpochMilli(Long.MAX_VALUE)))
        .map(time -> time.isBefore(Instant.EPOCH) ? 0 : time.toEpochMilli());
  }

  /**
   * Returns how {@link #parseMs} takes the time that a number may be: a date such as 20261121, or
   * seconds, milliseconds, microseconds or nanoseconds since 1970. Empty if it is no plausible
   * time.
   */
  public static Optional<String> spellingIfTime(long number) {
    for (long ms :
        new long[] {
          number, number / 1_000, number / 1_000_000, TimeUnit.SECONDS.toMillis(number)
        }) {
      if (isPlausibleMs(ms)) {
        return Optional.of("@%s (%s)".formatted(ms, Amounts.time(ms)));
      }
    }
    return tryParse(Long.toString(number), t -> LocalDate.parse(t, BASIC_ISO_DATE))
        .filter(date -> isPlausibleMs(TimeUnit.DAYS.toMillis(date.toEpochDay())))
        .map(LocalDate::toString);
  }

  /** Whether epoch milliseconds are between the years 2001 and 2100. */
  private static boolean isPlausibleMs(long ms) {
    return ms >= 1_000_000_000_000L && ms < 4_102_444_800_000L;
  }

  /** Other programs write seconds or microseconds after an @, which would be far off here. */
  private static long epochMs(long number) {
    if (!isPlausibleMs(number)) {
      throw new InvalidArgumentException(
          ("@%s would be %s. After an @, write milliseconds since 1970, which have 13 digits"
                  + " today, or write a time such as 2026-11-21T13:00:00Z.")
              .formatted(number, Amounts.time(number)));
    }
    return number;
  }

  static Instant inZone(LocalDateTime time, ZoneId zone) {
    List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
    if (offsets.size() != 1) {
      throw new InvalidArgumentException(
          "%s %s in the zone %s, because the clocks change. Add an offset, as in %s."
              .formatted(
                  time,
                  offsets.isEmpty() ? "does not occur" : "occurs twice",
                  zone,
                  time.atZone(zone).toOffsetDateTime()));
    }
    return time.toInstant(offsets.getFirst());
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
