package io.barnabas.admin.topics;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.units.Durations;
import io.barnabas.admin.units.Times;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalLong;

/** The place in a partition where reading begins. */
public sealed interface LogPosition {
  /** The oldest record. */
  record Beginning() implements LogPosition {}

  /** The end of the partition, just after its last record. */
  record End() implements LogPosition {}

  record Offset(long offset) implements LogPosition {}

  /** The position that lies this many offsets before the end of the partition. */
  record BeforeEnd(long records) implements LogPosition {}

  /** The first record that is not older than a time. */
  record Time(long millis) implements LogPosition {}

  /** The first record that is not older than this age. */
  record Since(Duration age) implements LogPosition {}

  /**
   * Returns the timestamp that this position refers to, in epoch milliseconds, or empty if it is
   * not given by time.
   *
   * @param nowMs the current time, from which an age is counted back
   */
  default OptionalLong time(long nowMs) {
    return switch (this) {
      case Time(long millis) -> OptionalLong.of(millis);
      case Since(Duration age) -> OptionalLong.of(Math.max(0, nowMs - age.toMillis()));
      default -> OptionalLong.empty();
    };
  }

  /**
   * The offset of this position in a partition, between its first offset and its end.
   *
   * @param atTime the first offset at or after {@link #time}; -1 if all records are older
   */
  default long offset(long start, long end, long atTime) {
    long wanted =
        switch (this) {
          case Beginning() -> start;
          case End() -> end;
          case Offset(long offset) -> offset;
          case BeforeEnd(long records) -> end - records;
          case Time _, Since _ -> atTime < 0 ? end : atTime;
        };
    // Retention may have moved the start since the end was read.
    return Math.clamp(wanted, start, Math.max(start, end));
  }

  /**
   * Refuses an offset that no chosen partition has, and that looks like a time. It would be clamped
   * to the end, and so skip all the records that the user meant to read.
   *
   * @param ends the end offsets of all chosen partitions
   * @throws InvalidArgumentException with the spelling of that time
   */
  default void refuseIfMeantAsTime(Collection<Long> ends) {
    if (this instanceof Offset(long offset) && ends.stream().allMatch(end -> offset > end)) {
      Optional<String> spelling = Times.spellingIfTime(offset);
      if (spelling.isPresent()) {
        throw new InvalidArgumentException(
            ("A plain number is an offset, and %s is beyond the end of every partition. If it is a"
                    + " time, write %s. For the end, write end.")
                .formatted(offset, spelling.get()));
      }
    }
  }

  /**
   * Parses the user's text: {@code beginning}, {@code end}, an offset, a negative number of
   * records, a date or time (of this machine's zone if it names none), @ with epoch milliseconds,
   * or a duration. Kafka's words {@code earliest} and {@code latest} mean the beginning and the
   * end.
   *
   * @throws InvalidArgumentException if it is none of these
   */
  static LogPosition parse(String text) {
    if (text.equals("beginning") || text.equals("earliest")) {
      return new Beginning();
    }
    if (text.equals("end") || text.equals("latest")) {
      return new End();
    }
    if (text.matches("-?[0-9]{1,18}")) {
      long number = Long.parseLong(text);
      return text.startsWith("-") ? new BeforeEnd(-number) : new Offset(number);
    }
    return Times.parseMs(text)
        .<LogPosition>map(Time::new)
        .or(() -> Durations.tryParse(text).filter(Duration::isPositive).map(Since::new))
        .orElseThrow(() ->
            new InvalidArgumentException(
                "'%s' is not a position in a log: say beginning, end, an offset,".formatted(text)
                    + " -N for the last N records, a time such as 2026-11-21T13:00:00Z or"
                    + " @1795266000000, or a duration. "
                    + Durations.UNITS));
  }
}
