package io.barnabas.formats.avro;

import io.barnabas.formats.schema.MismatchException;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Optional;
import org.apache.avro.Schema;

/** Converts Avro's logical types for dates and times to and from ISO 8601 text. */
final class AvroTimes {
  private AvroTimes() {}

  /**
   * Formats the number of an Avro date or time as ISO 8601. Returns empty if the type is not a date
   * or time, or the number is out of range.
   */
  static Optional<String> format(Schema type, long number) {
    String name = AvroLogicalTypes.name(type);
    try {
      return Optional.ofNullable(
              switch (name) {
                case "date" -> LocalDate.ofEpochDay(number);
                case "time-millis", "time-micros" ->
                    LocalTime.ofNanoOfDay(Math.multiplyExact(number, nanosPerUnit(name)));
                case "timestamp-millis", "timestamp-micros", "timestamp-nanos" ->
                    instant(number, name);
                case "local-timestamp-millis", "local-timestamp-micros", "local-timestamp-nanos" ->
                    LocalDateTime.ofInstant(instant(number, name), ZoneOffset.UTC);
                default -> null;
              })
          .map(Object::toString);
    } catch (DateTimeException | ArithmeticException e) {
      return Optional.empty();
    }
  }

  /**
   * Parses ISO 8601 text into the number of an Avro date or time. Returns empty if the type is not
   * a date or time.
   *
   * @throws MismatchException if the text is malformed, or more precise than the type
   */
  static Optional<Long> parse(Schema type, String text, String path) {
    String name = AvroLogicalTypes.name(type);
    try {
      return Optional.ofNullable(
          switch (name) {
            case "date" -> days(LocalDate.parse(text));
            case "time-millis", "time-micros" ->
                toUnits(Instant.EPOCH.plusNanos(LocalTime.parse(text).toNanoOfDay()), name);
            case "timestamp-millis", "timestamp-micros", "timestamp-nanos" ->
                toUnits(Instant.parse(text), name);
            case "local-timestamp-millis", "local-timestamp-micros", "local-timestamp-nanos" ->
                toUnits(LocalDateTime.parse(text).toInstant(ZoneOffset.UTC), name);
            default -> null;
          });
    } catch (DateTimeException | ArithmeticException e) {
      throw MismatchException.expected(
          path, "a %s: a number, or written as %s".formatted(name, format(type, 1).orElseThrow()));
    }
  }

  private static Long days(LocalDate date) {
    return Integer.valueOf(Math.toIntExact(date.toEpochDay())).longValue();
  }

  /** Returns the length in nanoseconds of the unit of the logical type with this name. */
  private static long nanosPerUnit(String name) {
    if (name.endsWith("millis")) {
      return 1_000_000;
    }
    return name.endsWith("micros") ? 1_000 : 1;
  }

  private static Instant instant(long number, String name) {
    return Instant.EPOCH.plus(Duration.ofNanos(nanosPerUnit(name)).multipliedBy(number));
  }

  private static Long toUnits(Instant time, String name) {
    BigDecimal nanos =
        BigDecimal.valueOf(time.getEpochSecond(), -9).add(BigDecimal.valueOf(time.getNano()));
    return nanos.divide(BigDecimal.valueOf(nanosPerUnit(name))).longValueExact();
  }
}
