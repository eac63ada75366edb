package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.barnabas.formats.schema.Direction;
import io.barnabas.formats.schema.Incompatibility;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.Steps;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/**
 * Decides whether a reader's schema takes every value that a writer's takes. Where it cannot tell,
 * it refuses. But as in other registries, a {@code oneOf} may gain alternatives. For one use.
 */
final class JsonComparison {
  private static final int MAX_STEPS = 1_000_000;

  private static final int PAIR_STEPS = 4;

  private static final int RESULT_BYTES = 160;
  private static final int PROBLEM_BYTES = 800;
  private static final int MAX_DEPTH = 200;

  private final Direction direction;
  private final Steps steps = new Steps(MAX_STEPS);

  /** Once these are spent, nothing more is remembered, which only costs steps. */
  private final Steps heapBytes;

  private final Conjunction conjunction;
  private final JsonKeywords keywords;

  /** The outcome for a pair of schemas. While they are being compared, they count as fitting. */
  private static final class Result {
    private List<Incompatibility> problems = List.of();
    private boolean wasReused;
    private boolean isVoid;
  }

  /** By the reader's and the writer's schema. */
  private final IdentityHashMap<JsonNode, IdentityHashMap<JsonNode, Result>> results =
      new IdentityHashMap<>();

  /** The results without problems, in the order in which they were reached. */
  private final List<Result> fitting = new ArrayList<>();

  /** The alternative that fitted last. Versions mostly keep their order, so the next is likely. */
  private final IdentityHashMap<JsonNode, Integer> lastFitting = new IdentityHashMap<>();

  private int depth;

  private JsonComparison(Bundle reader, Bundle writer, Direction direction, long characters) {
    this.direction = direction;
    heapBytes = new Steps(SchemaLimits.rememberedBytes(characters));
    conjunction = new Conjunction(reader, writer, steps, heapBytes);
    keywords = new JsonKeywords(this::compare, direction, steps);
  }

  static List<Incompatibility> problems(
      Bundle reader, Bundle writer, Direction direction, long characters) {
    try {
      return new JsonComparison(reader, writer, direction, characters)
          .compare(reader.root(), writer.root(), "#");
    } catch (Steps.ExhaustedException | StackOverflowError e) {
      return Incompatibility.tooComplex();
    }
  }

  private List<Incompatibility> compare(JsonNode read, JsonNode written, String path) {
    steps.take(PAIR_STEPS);
    JsonNode reader = conjunction.followed(read);
    JsonNode writer = conjunction.followed(written);
    // A missing keyword, true and false are shared nodes, so their results have no one path.
    if (!reader.isObject() || !writer.isObject()) {
      return compareAll(reader, conjunction.parts(writer), path);
    }
    IdentityHashMap<JsonNode, Result> byWriter =
        results.computeIfAbsent(reader, _ -> new IdentityHashMap<>(2));
    Result known = byWriter.get(writer);
    if (known != null && !known.isVoid) {
      known.wasReused = true;
      return known.problems;
    }
    Result result = new Result();
    byWriter.put(writer, result);
    int earlier = fitting.size();
    result.problems = compareAll(reader, conjunction.parts(writer), path);
    if (!heapBytes.tryTake(RESULT_BYTES + (long) PROBLEM_BYTES * result.problems.size())) {
      byWriter.remove(writer);
      if (byWriter.isEmpty()) {
        results.remove(reader);
      }
    } else if (result.problems.isEmpty()) {
      fitting.add(result);
    }
    if (!result.problems.isEmpty() && result.wasReused) {
      // These may have counted on this pair.
      while (fitting.size() > earlier) {
        fitting.removeLast().isVoid = true;
      }
    }
    return result.problems;
  }

  private List<Incompatibility> compareAll(JsonNode reader, List<JsonNode> written, String path) {
    Problems problems = new Problems();
    for (JsonNode part : conjunction.parts(reader)) {
      problems.addAll(comparePart(part, written, path));
      if (becomesExclusive(part, written)) {
        problems.add(
            new Incompatibility(
                "COMBINED_TYPE_CHANGED",
                path,
                "%s may write a value that fits several alternatives, which oneOf in %s refuses"
                    .formatted(direction.writer(), direction.reader()),
                "Keep anyOf or oneOf as it was."));
      }
    }
    return problems.list();
  }

  /** Whether an anyOf has become a oneOf, of whose alternatives several take the same type. */
  private boolean becomesExclusive(JsonNode read, List<JsonNode> written) {
    if (!conjunction.isExclusive(read)
        || written.stream().noneMatch(JsonNode::isArray)
        || written.stream().anyMatch(conjunction::isExclusive)) {
      return false;
    }
    List<String> types =
        read.valueStream()
            .map(alternative ->
                keywords.writtenTypes(conjunction.merge(conjunction.parts(alternative))))
            .flatMap(own -> own.stream().map(type -> type.replace("integer", "number")).distinct())
            .toList();
    return Set.copyOf(types).size() < types.size();
  }

  private List<Incompatibility> comparePart(JsonNode read, List<JsonNode> written, String path) {
    steps.take(1L + written.size());
    if (++depth > MAX_DEPTH) {
      throw new Steps.ExhaustedException();
    }
    boolean fits =
        written.stream().anyMatch(JsonNode::isBoolean)
            || (written.size() > 1
                && written.stream().anyMatch(it -> comparePart(read, List.of(it), path).isEmpty()));
    List<Incompatibility> problems = fits ? List.of() : compareCases(read, written, path);
    depth--;
    return problems;
  }

  /** Each of the writer's alternatives must fit. */
  private List<Incompatibility> compareCases(JsonNode read, List<JsonNode> written, String path) {
    Problems problems = new Problems();
    for (int i = 0; i < written.size(); i++) {
      if (written.get(i).isArray()) {
        for (JsonNode alternative : written.get(i)) {
          List<JsonNode> chosen = new ArrayList<>(written);
          chosen.remove(i);
          chosen.addAll(conjunction.parts(alternative));
          problems.addAll(comparePart(read, chosen, path));
        }
        return problems.list();
      }
    }
    ObjectNode plain = conjunction.merge(written);
    if (read.isObject()) {
      return keywords.compare(read, plain, path);
    }
    for (String type : keywords.writtenTypes(plain)) {
      ObjectNode single = plain.objectNode().<ObjectNode>setAll(plain).put("type", type);
      problems.addAll(chooseAlternative(read, single, path));
    }
    // Merging keeps only one of two patterns, for example, and an alternative may ask for both.
    boolean fitsUnmerged =
        !problems.list().isEmpty()
            && written.size() > 1
            && read.valueStream().anyMatch(it -> compareAll(it, written, path).isEmpty());
    return fitsUnmerged ? List.of() : problems.list();
  }

  /** One of the reader's alternatives must fit. The schema false has none. */
  private List<Incompatibility> chooseAlternative(JsonNode read, ObjectNode written, String path) {
    List<List<Incompatibility>> ofSameType = new ArrayList<>();
    int first = lastFitting.getOrDefault(read, 0);
    for (int i = 0; i < read.size(); i++) {
      int index = (first + i) % read.size();
      List<Incompatibility> problems = compareAll(read.get(index), List.of(written), path);
      if (problems.isEmpty()) {
        lastFitting.put(read, index);
        return problems;
      }
      if (problems.stream()
          .noneMatch(it -> it.path().equals(path) && it.rule().contains("TYPE_"))) {
        ofSameType.add(problems);
      }
    }
    return ofSameType.size() == 1
        ? ofSameType.getFirst()
        : List.of(
            new Incompatibility(
                "SUM_TYPE_NARROWED",
                path,
                "%s may write a value of type %s that no alternative in %s takes"
                    .formatted(
                        direction.writer(), written.path("type").asText(), direction.reader()),
                direction.choose(
                    "Keep each alternative.", "Put the new alternative into a new property.")));
  }
}
