package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.formats.schema.Direction;
import io.barnabas.formats.schema.Incompatibility;
import io.barnabas.formats.schema.Steps;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** The rules for the reader's {@code anyOf} and {@code oneOf}. */
final class JsonAlternatives {
  /** The number of comparisons of small outlines that count as one step. */
  private static final int OUTLINES_PER_STEP = 64;

  private static final int OUTLINE_ENTRY_BYTES = 120;

  private final Subschemas subschemas;
  private final Direction direction;
  private final Steps steps;
  private final Steps heapBytes;
  private final IdentityHashMap<JsonNode, List<Outline>> knownOutlines = new IdentityHashMap<>();

  /**
   * The index of the alternative that fitted last, for each list. Versions mostly keep their order,
   * so the search starts there.
   */
  private final IdentityHashMap<JsonNode, Integer> lastFitting = new IdentityHashMap<>();

  JsonAlternatives(Subschemas subschemas, Direction direction, Steps steps, Steps heapBytes) {
    this.subschemas = subschemas;
    this.direction = direction;
    this.steps = steps;
    this.heapBytes = heapBytes;
  }

  /**
   * Checks that for each of the writer's types one of the reader's alternatives accepts all values,
   * and returns the problems otherwise.
   *
   * @param isExclusive whether all other alternatives must also refuse these values, as for oneOf
   */
  List<Incompatibility> compare(
      JsonNode read, boolean isExclusive, Conjunction written, String path) {
    List<Outline> outlines = outlines(read, written);
    Outline own = Outline.of(written);
    for (JsonType type : written.types()) {
      steps.consume(1 + (long) own.size() * read.size() / OUTLINES_PER_STEP);
      Conjunction values = written.restrictedToTypes(Set.of(type));
      List<Integer> candidates =
          IntStream.range(0, read.size())
              .filter(index -> !own.isDisjointFrom(outlines.get(index), type))
              .boxed()
              .toList();
      Optional<Integer> fitting = findFitting(read, candidates, values);
      if (fitting.isEmpty() && !subschemas.isEmpty(values)) {
        List<Integer> ofType =
            IntStream.range(0, read.size())
                .filter(index -> outlines.get(index).types().contains(type))
                .boxed()
                .toList();
        return explain(read, ofType.size() == 1 ? ofType : candidates, values, path);
      }
      if (fitting.isPresent() && isExclusive) {
        for (int other : candidates) {
          if (other != fitting.get() && !subschemas.refuses(read.get(other), values)) {
            return List.of(overlap(fitting.get(), other, values, path));
          }
        }
      }
    }
    return List.of();
  }

  private List<Outline> outlines(JsonNode read, Conjunction written) {
    List<Outline> outlines = knownOutlines.get(read);
    if (outlines == null) {
      outlines = read.valueStream().map(it -> Outline.of(written.of(List.of(it)))).toList();
      if (heapBytes.tryConsume(
          OUTLINE_ENTRY_BYTES * outlines.stream().mapToLong(Outline::size).sum())) {
        knownOutlines.put(read, outlines);
      }
    }
    return outlines;
  }

  /**
   * Returns the index of a candidate alternative that accepts all the values, if any. It tries
   * unchanged alternatives first, because they need no proof.
   */
  private Optional<Integer> findFitting(
      JsonNode read, List<Integer> candidates, Conjunction values) {
    steps.consume(candidates.size() / 8);
    int last = lastFitting.getOrDefault(read, 0);
    Optional<Integer> fitting =
        candidates.stream()
            .filter(index -> values.includes(read.get(index)))
            .findFirst()
            .or(() ->
                candidates.stream()
                    .sorted(Comparator.comparing(index -> index < last))
                    .filter(index -> subschemas.fitsInPlace(read.get(index), values))
                    .findFirst());
    fitting.ifPresent(index -> lastFitting.put(read, index));
    return fitting;
  }

  /**
   * Returns the problems to report when no alternative accepts the values. If only one can be meant
   * for them, its own problems are the most precise.
   */
  private List<Incompatibility> explain(
      JsonNode read, List<Integer> meant, Conjunction values, String path) {
    List<Incompatibility> problems =
        meant.size() == 1
            ? subschemas.compareInPlace(read.get(meant.getFirst()), values, path)
            : List.of();
    return problems.isEmpty() ? List.of(noAlternative(values, path)) : problems;
  }

  Incompatibility noAlternative(Conjunction values, String path) {
    return new Incompatibility(
        "SUM_TYPE_NARROWED",
        path,
        "%s may write a value of type %s that no alternative in %s takes"
            .formatted(direction.writer(), JsonType.describe(values.types()), direction.reader()),
        direction.choose("Keep each alternative.", "Put the new alternative into a new property."));
  }

  private Incompatibility overlap(int one, int other, Conjunction values, String path) {
    return new Incompatibility(
        "COMBINED_TYPE_CHANGED",
        path,
        "%s may write a value of type %s that fits both oneOf/%s and oneOf/%s, which %s refuses"
            .formatted(
                direction.writer(),
                JsonType.describe(values.types()),
                Math.min(one, other),
                Math.max(one, other),
                direction.reader()),
        direction.choose(
            "Use anyOf, or give the alternatives different types, or a required property with"
                + " different constants.",
            "Keep the oneOf and its alternatives as they were."));
  }
}
