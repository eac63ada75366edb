package io.barnabas.admin.topics;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.units.Times;
import java.time.Duration;
import java.util.OptionalLong;

/** The place in a partition where reading begins. */
public sealed interface LogPosition {
  /** The oldest record. */
  record Beginning() implements LogPosition {}

  /** Behind the last record. */
  record End() implements LogPosition {}

  record Offset(long offset) implements LogPosition {}

  /** This many records before the end. */
  record BeforeEnd(long records) implements LogPosition {}

  /** The first record that is not older than a time. */
  record Time(long millis) implements LogPosition {}

  /** The first record that is not older than this age. */
  record Since(Duration age) implements LogPosition {}

  /**
   * The time of this start in milliseconds since 1970; empty if the start is not given by time.
   *
   * @param nowMs the time that durations end at
   */
  default OptionalLong time(long nowMs) {
    return switch (this) {
      case Time(long millis) -> OptionalLong.of(millis);
      case Since(Duration age) -> OptionalLong.of(Math.max(0, nowMs - age.toMillis()));
      default -> OptionalLong.empty();
    };
  }

  /**
   * Parses the user's text: {@code beginning}, {@code end}, an offset, a negative number of
   * records, a date or time (of this machine's zone if it names none), or a duration.
   *
   * @throws InvalidArgumentException if it is none of these
   */
  static LogPosition parse(String text) {
    if (text.equals("beginning")) {
      return new Beginning();
    }
    if (text.equals("end")) {
      return new End();
    }
    if (text.matches("-?[0-9]{1,18}")) {
      long number = Long.parseLong(text);
      return text.startsWith("-") ? new BeforeEnd(-number) : new Offset(number);
    }
    return Times.parse(text)
        .<LogPosition>map(instant -> new Time(instant.toEpochMilli()))
        .or(() -> Times.duration(text).map(Since::new))
        .orElseThrow(
            () ->
                new InvalidArgumentException(
                    "'%s' is not a position in a log: say beginning, end, an offset,"
                            .formatted(text)
                        + " -N for the last N records, a time such as 2026-11-21T13:00:00Z,"
                        + " or a duration such as 1h30m or 7d."));
  }
}
