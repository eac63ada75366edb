package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A limit for a number, or for the size of a string, an array or an object.
 *
 * @param keyword the inclusive keyword, such as {@code minimum} or {@code maxLength}
 */
record Bound(String keyword, BigDecimal value, boolean isExclusive) {
  /** The strictest bound that these schemas set with this keyword or with its exclusive form. */
  static Optional<Bound> strictest(List<JsonNode> schemas, String keyword) {
    return schemas.stream()
        .flatMap(schema -> of(schema, keyword))
        .reduce((one, other) -> one.implies(other) ? one : other);
  }

  /**
   * Returns the bounds that a schema sets with a keyword and with its exclusive form. In draft 4
   * the exclusive keyword is a boolean.
   */
  private static Stream<Bound> of(JsonNode schema, String keyword) {
    String exclusive = exclusiveForm(keyword).orElse(keyword);
    return Stream.of(keyword, exclusive)
        .filter(each -> schema.path(each).isNumber())
        .map(each ->
            new Bound(
                keyword,
                schema.path(each).decimalValue(),
                !each.equals(keyword) || schema.path(exclusive).booleanValue()));
  }

  static Optional<String> exclusiveForm(String keyword) {
    return switch (keyword) {
      case "minimum" -> Optional.of("exclusiveMinimum");
      case "maximum" -> Optional.of("exclusiveMaximum");
      default -> Optional.empty();
    };
  }

  boolean isLower() {
    return keyword.startsWith("min");
  }

  boolean admits(BigDecimal number) {
    int order = isLower() ? number.compareTo(value) : value.compareTo(number);
    return order > 0 || (order == 0 && !isExclusive);
  }

  /** Whether each number within this bound is within another bound of the same keyword. */
  boolean implies(Bound other) {
    return other.admits(value) || (isExclusive && value.compareTo(other.value) == 0);
  }

  /** Whether no number is within both this bound and an opposite one. */
  boolean contradicts(Bound opposite) {
    return !admits(opposite.value) || !opposite.admits(value);
  }

  /** The keyword that sets this bound in today's drafts. */
  String name() {
    return exclusiveForm(keyword).filter(_ -> isExclusive).orElse(keyword);
  }
}
