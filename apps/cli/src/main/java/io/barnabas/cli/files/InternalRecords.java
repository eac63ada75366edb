package io.barnabas.cli.files;

import static java.util.stream.Collectors.joining;

import io.barnabas.admin.units.Amounts;
import io.barnabas.log.inspect.InternalRecord;
import io.barnabas.reports.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Formats the records of groups, offsets and transactions. */
final class InternalRecords {
  private InternalRecords() {}

  /** Formats a decoded record of an internal topic as one human-readable line. */
  static String text(InternalRecord record) {
    String value = record.value().map(InternalRecords::fields).orElse("is gone");
    return "%s of %s: %s".formatted(splitCamelCase(record.kind()), fields(record.key()), value);
  }

  private static String fields(Map<?, ?> fields) {
    return fields.entrySet().stream()
        .map(field ->
            splitCamelCase(field.getKey().toString()) + " " + formatValue(field.getValue()))
        .collect(joining(", "));
  }

  private static String formatValue(Object value) {
    return switch (value) {
      case String text -> Json.of(text);
      case InternalRecord.Time time -> Amounts.time(time.millis());
      case List<?> list ->
          list.stream().map(InternalRecords::formatValue).collect(joining(", ", "[", "]"));
      case Map<?, ?> map -> "(" + fields(map) + ")";
      default -> value.toString();
    };
  }

  /** Splits a name in camel case into words. */
  private static String splitCamelCase(String name) {
    return name.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
  }

  /** The JSON form of a decoded record of an internal topic. The value is empty for a tombstone. */
  record Decoded(String kind, Object key, Optional<Object> value) {}

  static Decoded json(InternalRecord record) {
    return new Decoded(
        record.kind(), toJsonValue(record.key()), record.value().map(InternalRecords::toJsonValue));
  }

  private static Object toJsonValue(Object value) {
    return switch (value) {
      case InternalRecord.Time time -> time.millis();
      case List<?> list -> list.stream().map(InternalRecords::toJsonValue).toList();
      case Map<?, ?> map -> {
        Map<String, Object> plain = new LinkedHashMap<>();
        map.forEach((name, field) -> plain.put(name.toString(), toJsonValue(field)));
        yield plain;
      }
      case String text -> text;
      case Number number -> number.longValue();
      default -> value.toString();
    };
  }
}
