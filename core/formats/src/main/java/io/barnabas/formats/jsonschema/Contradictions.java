package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Proves that no value meets all conditions of a conjunction, without splitting it into cases. This
 * shows that the alternatives of a {@code oneOf} do not overlap, and that a {@code not} holds.
 */
final class Contradictions {
  private final Subschemas subschemas;
  private final Patterns patterns;

  Contradictions(Subschemas subschemas, Patterns patterns) {
    this.subschemas = subschemas;
    this.patterns = patterns;
  }

  /**
   * Returns whether no value can exist, because the conditions contradict each other or imply one
   * of the schemas that are known to refuse the value.
   */
  boolean existIn(Conjunction written, Stream<JsonNode> refusing) {
    Set<JsonType> possible =
        written.types().stream()
            .filter(type -> !isImpossible(type, written))
            .collect(Collectors.toSet());
    if (possible.isEmpty()) {
      return true;
    }
    // With the negations, each failed proof below would try all of them again.
    Conjunction remaining = written.restrictedToTypes(possible).withoutNegations();
    return refusing.anyMatch(schema -> subschemas.fitsInPlace(schema, remaining));
  }

  private boolean isImpossible(JsonType type, Conjunction written) {
    return switch (type) {
      case NULL, BOOLEAN -> false;
      case INTEGER, DECIMAL_INTEGER, FRACTION -> areCrossed(written, "minimum", "maximum");
      case STRING -> areCrossed(written, "minLength", "maxLength") || arePatternsDisjoint(written);
      case ARRAY -> areCrossed(written, "minItems", "maxItems") || lacksItem(written);
      case OBJECT ->
          areCrossed(written, "minProperties", "maxProperties") || lacksProperty(written);
    };
  }

  private static boolean areCrossed(Conjunction written, String lower, String upper) {
    return written
        .bound(lower)
        .flatMap(bound -> written.bound(upper).filter(bound::contradicts))
        .isPresent();
  }

  private boolean arePatternsDisjoint(Conjunction written) {
    List<JsonNode> regexes = written.valuesOfKeyword("pattern");
    return IntStream.range(1, regexes.size())
        .anyMatch(i -> patterns.areDisjoint(regexes.get(i - 1).asText(), regexes.get(i).asText()));
  }

  /**
   * Returns whether no array is possible, because an item that every array must have can have no
   * value.
   */
  private boolean lacksItem(Conjunction written) {
    int positions = written.tupleSize() + 1;
    BigDecimal minItems = written.bound("minItems").map(Bound::value).orElse(BigDecimal.ZERO);
    for (int i = 0; i < positions && minItems.compareTo(BigDecimal.valueOf(i)) > 0; i++) {
      if (subschemas.isEmpty(written.schemasOfItem(i))) {
        return true;
      }
    }
    return written.parts().stream()
        .filter(part -> part.has("contains") && Keywords.minContains(part).signum() > 0)
        .anyMatch(part ->
            IntStream.range(0, positions)
                .allMatch(i -> {
                  List<JsonNode> schemas = new ArrayList<>(written.schemasOfItem(i));
                  schemas.add(part.get("contains"));
                  return subschemas.isEmpty(schemas);
                }));
  }

  /**
   * Returns whether no object is possible, because a required property can have no value or the
   * required properties exceed maxProperties.
   */
  private boolean lacksProperty(Conjunction written) {
    Set<String> required = written.required();
    BigDecimal count = BigDecimal.valueOf(required.size());
    return written.bound("maxProperties").filter(bound -> !bound.admits(count)).isPresent()
        || required.stream().anyMatch(name -> subschemas.isEmpty(written.schemasOfProperty(name)));
  }
}
