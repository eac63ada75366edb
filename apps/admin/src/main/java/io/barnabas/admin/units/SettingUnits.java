package io.barnabas.admin.units;

import io.barnabas.admin.InvalidArgumentException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Converts between the plain numbers that nodes store for settings and quotas, and values with
 * units. The name of a setting tells its unit.
 */
public final class SettingUnits {
  /**
   * The values that only the node judges: numbers, the empty value, and references to a config
   * provider.
   */
  private static final Pattern PLAIN =
      Pattern.compile("([+-]?[0-9]+(\\.[0-9]*)?([eE][+-]?[0-9]+)?|\\$\\{.*})?");

  private enum Quantity {
    DURATION(".*[.]ms"),
    RATE(".*([.]bytes[.]per[.]second|[.]throttled[.]rate|_byte_rate)"),
    SIZE(".*[.](bytes([.].*)?|buffer[.]size|receive[.]size)");

    private final Pattern names;

    Quantity(String names) {
      this.names = Pattern.compile(names);
    }

    static Optional<Quantity> of(String name) {
      return Arrays.stream(values()).filter(it -> it.names.matcher(name).matches()).findFirst();
    }
  }

  private SettingUnits() {}

  /**
   * Converts a value to the plain number that nodes accept: 7d to milliseconds, and 10MiB to bytes.
   * The value of a setting without a unit stays as it is.
   *
   * @throws InvalidArgumentException if the unit is ambiguous, unknown or of the wrong kind
   */
  public static String parse(String name, String written) {
    Optional<Quantity> quantity = Quantity.of(name);
    String text = written.strip();
    if (quantity.isEmpty() || PLAIN.matcher(text).matches()) {
      return written;
    }
    String error = "%s takes a number of %s or a %s, not '%s'. %s";
    return Long.toString(
        switch (quantity.get()) {
          case DURATION ->
              Durations.tryParse(text)
                  .map(Duration::toMillis)
                  .orElseThrow(() ->
                      new InvalidArgumentException(
                          error.formatted(
                              name, "milliseconds", "duration", text, Durations.UNITS)));
          case RATE, SIZE ->
              Sizes.tryParse(text)
                  .orElseThrow(() ->
                      new InvalidArgumentException(
                          error.formatted(name, "bytes", "size", text, Sizes.UNITS)));
        });
  }

  /** A stored value with its meaning, for a plan or a preview, such as {@code 360000 (6 min)}. */
  public static String describe(String name, String stored) {
    return Quantity.of(name)
        .flatMap(quantity ->
            amount(stored)
                .map(amount ->
                    switch (quantity) {
                      case DURATION -> Durations.format(amount, " ");
                      case RATE -> Amounts.bytes(amount) + "/s";
                      case SIZE -> Amounts.bytes(amount);
                    }))
        .map(meaning -> "%s (%s)".formatted(stored, meaning))
        .orElse(stored);
  }

  /** A stored value with its unit, such as 6min. {@link #parse} returns the same text from it. */
  public static String format(String name, String stored) {
    return Quantity.of(name)
        .flatMap(quantity ->
            amount(stored)
                .map(amount ->
                    switch (quantity) {
                      case DURATION -> Durations.format(amount, "");
                      case RATE, SIZE -> Sizes.format(amount);
                    }))
        .orElse(stored);
  }

  /** Zero, negative numbers and the largest long have special meanings, and so get no unit. */
  private static Optional<Long> amount(String stored) {
    return stored.matches("[1-9][0-9]{0,17}")
        ? Optional.of(Long.parseLong(stored))
        : Optional.empty();
  }
}
