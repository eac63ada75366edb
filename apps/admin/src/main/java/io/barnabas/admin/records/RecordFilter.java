package io.barnabas.admin.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.schemas.Decoded;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Conditions that a record must all meet, with its bytes or with the JSON that they are decoded to.
 * Texts are compared as UTF-8, and case matters.
 */
public final class RecordFilter {
  public static final RecordFilter ALL = new RecordFilter(List.of());

  /**
   * The maximum size of one filter condition. Together with the maximum number of conditions, it
   * bounds the work for one record.
   */
  static final int MAX_CONDITION_BYTES = 1_024;

  private static final int MAX_CONDITIONS = 16;

  private final List<Predicate<ReadableRecord>> conditions;

  private RecordFilter(List<Predicate<ReadableRecord>> conditions) {
    this.conditions = conditions;
  }

  /**
   * Parses a user's conditions.
   *
   * @param key the whole key
   * @param headers each NAME=VALUE, or NAME for any value
   * @param texts each a part of the key, of the value or of a header's value
   * @param fields each as {@link JsonField} parses it
   * @throws InvalidArgumentException if one is malformed or too long, or if there are too many
   */
  public static RecordFilter of(
      Optional<String> key, List<String> headers, List<String> texts, List<String> fields) {
    checkSize(
        Stream.of(key.stream().toList(), headers, texts, fields).flatMap(List::stream).toList());
    // The cheapest come first.
    List<Predicate<ReadableRecord>> conditions = new ArrayList<>();
    headers.forEach(header -> conditions.add(hasHeader(header)));
    key.ifPresent(text -> conditions.add(hasKey(text)));
    texts.forEach(text -> conditions.add(hasText(text)));
    fields.forEach(text -> conditions.add(hasField(JsonField.parse(text))));
    return new RecordFilter(conditions);
  }

  private static void checkSize(List<String> conditions) {
    if (conditions.size() > MAX_CONDITIONS
        || conditions.stream()
            .anyMatch(each -> each.getBytes(UTF_8).length > MAX_CONDITION_BYTES)) {
      throw new InvalidArgumentException(
          "A search takes at most %s filters of %s bytes each."
              .formatted(MAX_CONDITIONS, MAX_CONDITION_BYTES));
    }
  }

  /**
   * Returns a condition that the record's key equals the text, as raw bytes or decoded. A key that
   * is decoded to a string also matches without its quotes.
   */
  private static Predicate<ReadableRecord> hasKey(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    List<String> forms = List.of(text, Json.of(text));
    return record ->
        Arrays.equals(record.raw().key(), bytes)
            || record.key().flatMap(Decoded::json).filter(forms::contains).isPresent();
  }

  private static Predicate<ReadableRecord> hasField(JsonField field) {
    return record ->
        record
            .value()
            .flatMap(Decoded::json)
            .map(json -> json.getBytes(UTF_8))
            .or(() -> Optional.ofNullable(record.raw().value()))
            .filter(field::matches)
            .isPresent();
  }

  private static Predicate<ReadableRecord> hasHeader(String condition) {
    String[] parts = condition.split("=", 2);
    byte @Nullable [] value = parts.length == 2 ? parts[1].getBytes(UTF_8) : null;
    return record -> {
      for (Header header : record.raw().headers()) {
        if (header.key().equals(parts[0])
            && (value == null || Arrays.equals(header.value(), value))) {
          return true;
        }
      }
      return false;
    };
  }

  private static Predicate<ReadableRecord> hasText(String text) {
    String wanted = new String(text.getBytes(UTF_8), ISO_8859_1);
    return record -> {
      boolean found =
          contains(record.raw().value(), wanted) || contains(record.raw().key(), wanted);
      for (Header header : record.raw().headers()) {
        found = found || contains(header.value(), wanted);
      }
      return found || contains(record.value(), text) || contains(record.key(), text);
    };
  }

  private static boolean contains(Optional<Decoded> decoded, String text) {
    return decoded.flatMap(Decoded::json).filter(json -> json.contains(text)).isPresent();
  }

  /**
   * Returns whether the bytes contain a byte sequence, given as a Latin-1 string. Latin-1 maps each
   * byte to one character, which lets the JDK's vectorized string search do the work.
   */
  private static boolean contains(byte @Nullable [] bytes, String latin1) {
    return bytes != null && new String(bytes, ISO_8859_1).contains(latin1);
  }

  /** Whether every record matches. */
  public boolean isEmpty() {
    return conditions.isEmpty();
  }

  public boolean matches(ReadableRecord record) {
    for (Predicate<ReadableRecord> condition : conditions) {
      if (!condition.test(record)) {
        return false;
      }
    }
    return true;
  }
}
