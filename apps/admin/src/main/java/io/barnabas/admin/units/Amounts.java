package io.barnabas.admin.units;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats counts, sizes, durations, times and lists for messages. */
public final class Amounts {
  private static final String[] BYTE_UNITS = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};

  private static final int MAX_NAMED = 5;

  private Amounts() {}

  /** A count with thousands separators, such as {@code 12,345}. */
  public static String count(long count) {
    return String.format(Locale.ROOT, "%,d", count);
  }

  /**
   * Formats a count with the singular or plural of a noun, such as {@code 1 record} or {@code 2
   * records}.
   */
  public static String count(long count, String noun) {
    return count(count) + " " + noun + (count == 1 ? "" : "s");
  }

  /** A count as the subject of a sentence, such as {@code 1 partition is}. */
  public static String countIs(long count, String noun) {
    return count(count, noun) + (count == 1 ? " is" : " are");
  }

  /** One or more nodes, such as {@code node 1} or {@code nodes 1, 2 and 3}. */
  public static String nodes(List<Integer> ids) {
    return (ids.size() == 1 ? "node " : "nodes ") + list(ids);
  }

  /** One or more items, such as {@code a, b and c}. */
  public static String list(List<?> items) {
    List<String> texts = items.stream().map(String::valueOf).toList();
    return texts.size() == 1
        ? texts.getFirst()
        : String.join(", ", texts.subList(0, texts.size() - 1)) + " and " + texts.getLast();
  }

  /** The first few items, and how many more there are. */
  public static String abbreviatedList(List<?> items) {
    int more = items.size() - MAX_NAMED;
    return items.stream().limit(MAX_NAMED).map(String::valueOf).collect(Collectors.joining(", "))
        + (more > 0 ? " and " + count(more) + " more" : "");
  }

  /** A size such as {@code 17 B} or {@code 3.2 MiB}. */
  public static String bytes(long bytes) {
    double amount = bytes;
    int unit = 0;
    while (amount >= 1024 && unit < BYTE_UNITS.length - 1) {
      amount /= 1024;
      unit++;
    }
    return String.format(Locale.ROOT, unit == 0 ? "%.0f %s" : "%.1f %s", amount, BYTE_UNITS[unit]);
  }

  /** A rate such as {@code 3.2 MiB/s}. */
  public static String rate(double bytesPerSecond) {
    return bytes(Math.round(bytesPerSecond)) + "/s";
  }

  /** A duration such as {@code 0.25 s}. */
  public static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.2f s", nanos / 1e9);
  }

  /** A duration in its two largest units, such as {@code 3 min 20 s}. */
  public static String duration(long millis) {
    Duration duration = Duration.ofMillis(Math.max(0, millis));
    if (duration.toDays() > 0) {
      return "%s d %s h".formatted(duration.toDays(), duration.toHoursPart());
    } else if (duration.toHours() > 0) {
      return "%s h %s min".formatted(duration.toHours(), duration.toMinutesPart());
    } else if (duration.toMinutes() > 0) {
      return "%s min %s s".formatted(duration.toMinutes(), duration.toSecondsPart());
    }
    return duration.toSeconds() + " s";
  }

  /** A time to the second, such as {@code 2026-11-21T13:00:00Z}. */
  public static String timestampToSecond(long millis) {
    return Instant.ofEpochSecond(Math.floorDiv(millis, 1_000)).toString();
  }

  /** A time such as {@code 2026-11-21T13:00:00.125Z}; a dash if there is none. */
  public static String time(long millis) {
    return millis < 0 ? "-" : Instant.ofEpochMilli(millis).toString();
  }
}
