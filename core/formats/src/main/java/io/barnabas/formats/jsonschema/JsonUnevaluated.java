package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.formats.jsonschema.Evaluator.Place;
import io.barnabas.formats.schema.Incompatibility;
import io.barnabas.formats.schema.Steps;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The rules for the reader's {@code unevaluatedProperties} and {@code unevaluatedItems}. */
final class JsonUnevaluated {
  private final Subschemas subschemas;
  private final SchemaGraph graph;
  private final JsonKeywords keywords;
  private final Steps steps;

  JsonUnevaluated(Subschemas subschemas, SchemaGraph graph, JsonKeywords keywords, Steps steps) {
    this.subschemas = subschemas;
    this.graph = graph;
    this.keywords = keywords;
    this.steps = steps;
  }

  List<Incompatibility> compare(JsonNode read, Conjunction written, String path) {
    Problems problems = new Problems();
    if (read.has(Evaluator.PROPERTIES) && written.types().contains(JsonType.OBJECT)) {
      problems.addAll(compare(read, Evaluator.PROPERTIES, written, path));
    }
    if (read.has(Evaluator.ITEMS) && written.types().contains(JsonType.ARRAY)) {
      problems.addAll(compare(read, Evaluator.ITEMS, written, path));
    }
    return problems.list();
  }

  /**
   * Checks the reader's unevaluatedProperties or unevaluatedItems against the writer, first with
   * only the subschemas that always apply. If that fails, the writer must have the keyword too, and
   * the reader must evaluate everything that the writer evaluates.
   */
  private List<Incompatibility> compare(
      JsonNode read, String keyword, Conjunction written, String path) {
    List<Evaluator> readers = Evaluator.allOf(read, graph, steps);
    List<Evaluator> certain = readers.stream().filter(it -> it.guards().isEmpty()).toList();
    List<Incompatibility> problems =
        Evaluator.restate(keyword, certain, steps)
            .map(plain -> keywords.compare(plain, written, path))
            .orElse(List.of());
    for (JsonNode part : written.parts()) {
      if (!problems.isEmpty()
          && part.has(keyword)
          && subschemas.fits(read.get(keyword), List.of(part.get(keyword)))) {
        List<Evaluator> writers = Evaluator.allOf(part, graph, steps);
        Optional<Place> lost = Optional.empty();
        for (int i = 0; i < writers.size() && lost.isEmpty(); i++) {
          lost = firstUnevaluatedPlace(keyword, writers.get(i), startingAt(i, readers), written);
        }
        if (lost.isEmpty()) {
          return List.of();
        }
        if (readers.size() > 1) {
          problems = List.of(keywords.refusal("EVALUATED_PART_REMOVED", path, lost.get().path()));
        }
      }
    }
    return problems;
  }

  /**
   * Iterates over all evaluators, starting at an index and wrapping around. Versions mostly keep
   * their order, so the reader's evaluator at the writer's index is the likeliest match.
   */
  private static Iterator<Evaluator> startingAt(int first, List<Evaluator> all) {
    return IntStream.range(0, all.size())
        .mapToObj(offset -> all.get((first + offset) % all.size()))
        .iterator();
  }

  /**
   * Returns the first property or item that a writer's subschema evaluates and that the reader may
   * leave unevaluated in the same values.
   */
  private Optional<Place> firstUnevaluatedPlace(
      String keyword, Evaluator writer, Iterator<Evaluator> readers, Conjunction written) {
    Conjunction values = written.withChoices(List.of()).and(writer.guards());
    List<Place> lost = writer.places(keyword).toList();
    while (readers.hasNext() && !lost.isEmpty()) {
      Evaluator reader = readers.next();
      steps.consume(1 + lost.size() / 8);
      List<Place> left =
          lost.stream()
              .filter(it -> !reader.evaluatesAll(keyword) && !reader.covers(writer, it, subschemas))
              .toList();
      if (left.size() < lost.size()
          && reader.guards().stream().allMatch(guard -> subschemas.fitsInPlace(guard, values))) {
        lost = left;
      }
    }
    return lost.stream().findFirst().filter(_ -> !subschemas.isEmpty(values));
  }
}
