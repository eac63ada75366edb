package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.formats.jsonschema.Conjunction.Choice;
import io.barnabas.formats.schema.Direction;
import io.barnabas.formats.schema.Incompatibility;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.Steps;
import io.barnabas.world.Printable;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Proves that a reader's schema accepts every value that a writer's schema accepts. If it finds no
 * proof, the schemas count as incompatible. For one use.
 *
 * <p>The writer's schema gives the known conditions, as a {@link Conjunction}. Each keyword of the
 * reader must follow from them. If it does not follow directly, it must follow in each case of one
 * of the writer's {@code anyOf}, {@code oneOf} or {@code if}.
 */
final class JsonComparison implements Subschemas {
  private static final int MAX_STEPS = 1_000_000;
  private static final int PAIR_STEPS = 4;
  private static final int MAX_DEPTH = 200;

  /**
   * The maximum number of the writer's choices whose cases are combined in a proof. Cases multiply,
   * so more choices are tried only one at a time.
   */
  private static final int MAX_COMBINED_CHOICES = 3;

  /**
   * The number of failed subschemas after which a comparison stops. A failed proof costs more than
   * a successful one, and further ones only add to the report.
   */
  private static final int MAX_FAILED_PARTS = 3;

  /** The result of a failed proof that no value exists. It is never shown. */
  private static final List<Incompatibility> NOT_EMPTY =
      List.of(new Incompatibility("NOT_EMPTY", TOP, "a value may exist", ""));

  /** One condition of the reader. It returns no problems if it follows from the writer's. */
  private interface Check extends Function<Conjunction, List<Incompatibility>> {}

  private final SchemaGraph graph;
  private final Steps steps = new Steps(MAX_STEPS);
  private final Conjunction anyValue;
  private final Results results;
  private final JsonKeywords keywords;
  private final JsonAlternatives alternatives;
  private final JsonUnevaluated unevaluated;
  private final Contradictions contradictions;

  private int depth;
  private int openConditions;

  private JsonComparison(SchemaGraph graph, Direction direction, long characters) {
    this.graph = graph;
    Patterns patterns = new Patterns(steps);
    // Failed attempts have their own share, so that they cannot crowd out the proofs.
    long rememberedBytes = SchemaLimits.maxCachedBytes(characters);
    Steps proofBytes = new Steps(rememberedBytes - rememberedBytes / 3);
    anyValue = new Conjunction(graph, patterns, steps);
    results = new Results(proofBytes, new Steps(rememberedBytes / 3));
    contradictions = new Contradictions(this, patterns);
    JsonProperties properties = new JsonProperties(this, graph, patterns, direction, steps);
    keywords = new JsonKeywords(this, properties, direction, steps);
    alternatives = new JsonAlternatives(this, direction, steps, proofBytes);
    unevaluated = new JsonUnevaluated(this, graph, keywords, steps);
  }

  static List<Incompatibility> findIncompatibilities(
      Bundle reader, Bundle writer, Direction direction, long characters) {
    Optional<String> ambiguous = reader.ambiguousRef().or(writer::ambiguousRef);
    if (ambiguous.isPresent()) {
      return List.of(
          new Incompatibility(
              "REFERENCE_AMBIGUOUS",
              TOP,
              "the reference '%s' does not have exactly one target, so it cannot be compared"
                  .formatted(Printable.shortened(ambiguous.get(), 200)),
              "Use a plain $ref instead, and register that version with the level NONE."));
    }
    try {
      return new JsonComparison(new SchemaGraph(reader, writer), direction, characters)
          .compare(reader.root(), List.of(writer.root()), TOP);
    } catch (Steps.ExhaustedException | StackOverflowError e) {
      return Incompatibility.tooComplex();
    }
  }

  @Override
  public List<Incompatibility> compare(JsonNode read, List<JsonNode> written, String path) {
    steps.consume(1 + written.size() / 4);
    if (graph.acceptsAll(read)
        || written.stream().anyMatch(it -> graph.acceptsNothing(it) || graph.areEqual(it, read))) {
      return List.of();
    }
    List<Integer> writers =
        written.stream().filter(it -> !graph.acceptsAll(it)).map(graph::idOf).distinct().toList();
    Results.Key key = new Results.Key(graph.idOf(read), writers);
    List<Incompatibility> problems =
        results
            .find(key)
            .orElseGet(() -> {
              Conjunction values = anyValue.of(written);
              // Pairs of different constants are many and cheap, so they are not remembered.
              return values.types().isEmpty()
                  ? List.of()
                  : results.compute(key, () -> compareInPlace(read, values, TOP));
            });
    steps.consume(problems.size() / 4);
    return problems.stream().map(problem -> withParentPath(path, problem)).toList();
  }

  /**
   * Returns a problem with its relative path placed under a parent path. Results are cached with
   * relative paths, because references can lead to them from anywhere.
   */
  private static Incompatibility withParentPath(String parent, Incompatibility problem) {
    String path =
        problem.path().startsWith(TOP)
            ? SchemaLimits.path(parent, "", problem.path().substring(TOP.length()))
            : problem.path();
    return new Incompatibility(problem.rule(), path, problem.problem(), problem.remedy());
  }

  @Override
  public List<Incompatibility> compareInPlace(JsonNode read, Conjunction written, String path) {
    steps.consume(PAIR_STEPS);
    enter(written);
    Problems problems = new Problems();
    Set<JsonNode> seen = Collections.newSetFromMap(new IdentityHashMap<>(2));
    Deque<JsonNode> due = new ArrayDeque<>(List.of(read));
    int failedParts = 0;
    while (!due.isEmpty() && !written.types().isEmpty() && failedParts < MAX_FAILED_PARTS) {
      steps.consume(1);
      JsonNode schema = graph.resolve(due.remove());
      if (Keywords.isFalse(schema) && !isEmpty(written)) {
        problems.add(alternatives.noAlternative(written, path));
      } else if (schema.isObject() && !written.includes(schema) && seen.add(schema)) {
        graph.target(schema).ifPresent(due::add);
        schema.path("allOf").forEach(due::add);
        List<Incompatibility> own = compareOwnKeywords(schema, written, path);
        failedParts += own.isEmpty() ? 0 : 1;
        problems.addAll(own);
      }
    }
    leave(written);
    return problems.list();
  }

  /**
   * Accounts for entering a nested proof, and throws if nested proofs would take too much stack or
   * heap.
   */
  private void enter(Conjunction written) {
    depth++;
    openConditions += written.size();
    if (depth > MAX_DEPTH || openConditions > Conjunction.MAX_SIZE) {
      throw new Steps.ExhaustedException();
    }
  }

  private void leave(Conjunction written) {
    depth--;
    openConditions -= written.size();
  }

  private List<Incompatibility> compareOwnKeywords(
      JsonNode read, Conjunction written, String path) {
    Problems problems = new Problems();
    if (Keywords.hasPlainKeyword(read)) {
      problems.addAll(prove(written, values -> keywords.compare(read, values, path)));
      problems.addAll(prove(written, values -> unevaluated.compare(read, values, path)));
    }
    for (String keyword : List.of("anyOf", "oneOf")) {
      JsonNode list = read.path(keyword);
      if (list.isArray() && !written.includes(list)) {
        Check check = values -> alternatives.compare(list, keyword.equals("oneOf"), values, path);
        problems.addAll(proveCasesFirst(written, check));
      }
    }
    if (read.has("not") && !refuses(read.get("not"), written)) {
      problems.add(keywords.refusal("NOT_TYPE_EXTENDED", path, "not"));
    }
    if (read.has("if")) {
      compareBranch(read, "then", written, path, problems);
      compareBranch(read, "else", written, path, problems);
    }
    return problems.list();
  }

  @Override
  public boolean refuses(JsonNode schema, Conjunction written) {
    return written.excludes(schema)
        || written.negated().anyMatch(wider -> fitsInPlace(wider, anyValue.of(List.of(schema))))
        || isEmpty(written.and(schema));
  }

  private void compareBranch(
      JsonNode read, String branch, Conjunction written, String path, Problems problems) {
    if (!read.has(branch)) {
      return;
    }
    Conjunction values = written.assuming(read.path("if"), branch.equals("then"));
    List<Incompatibility> found =
        compareInPlace(read.path(branch), values, SchemaLimits.path(path, "/", branch));
    if (!found.isEmpty() && !isEmpty(values)) {
      problems.addAll(
          written.conditionalsOn(read.path("if")).isEmpty()
              ? List.of(keywords.refusal("CONDITION_CHANGED", path, "if"))
              : found);
    }
  }

  @Override
  public boolean isEmpty(Conjunction written) {
    Check check =
        values ->
            contradictions.existIn(
                    values, Stream.concat(values.negated(), values.unchosenAlternatives()))
                ? List.of()
                : NOT_EMPTY;
    return prove(written, check).isEmpty();
  }

  private List<Incompatibility> prove(Conjunction written, Check check) {
    List<Incompatibility> problems = written.types().isEmpty() ? List.of() : check.apply(written);
    return problems.isEmpty() || written.choices().isEmpty()
        ? problems
        : proveByCases(written, check);
  }

  /**
   * Proves a check by splitting the writer's alternatives into cases before trying it directly.
   * They mostly match the reader's alternatives one by one, and rarely all match the same.
   */
  private List<Incompatibility> proveCasesFirst(Conjunction written, Check check) {
    if (written.choices().isEmpty()) {
      return check.apply(written);
    }
    List<Incompatibility> problems = proveByCases(written, check);
    return written.choices().size() > MAX_COMBINED_CHOICES
            && !problems.isEmpty()
            && check.apply(written).isEmpty()
        ? List.of()
        : problems;
  }

  /**
   * Tries to prove a check separately for each case of one of the writer's choices, and then of
   * several combined. Of the single attempts it prefers the one with the fewest problems, because
   * its choice is the relevant one.
   */
  private List<Incompatibility> proveByCases(Conjunction written, Check check) {
    List<Choice> choices = written.choices();
    Conjunction decided = written.withChoices(List.of());
    List<Incompatibility> fewest = proveEachCase(decided, choices.getFirst(), check);
    List<Choice> others = choices.subList(1, choices.size());
    for (int i = 0; i < others.size() && !fewest.isEmpty(); i++) {
      List<Incompatibility> problems = proveEachCase(decided, others.get(i), check);
      fewest = problems.size() < fewest.size() ? problems : fewest;
    }
    return fewest.isEmpty() || others.isEmpty() || choices.size() > MAX_COMBINED_CHOICES
        ? fewest
        : proveEachCase(written.withChoices(others), choices.getFirst(), check);
  }

  /** Returns the problems of the first case that fails and may have a value. */
  private List<Incompatibility> proveEachCase(Conjunction written, Choice choice, Check check) {
    for (Conjunction each : (Iterable<Conjunction>) written.cases(choice)::iterator) {
      enter(each);
      List<Incompatibility> problems = prove(each, check);
      leave(each);
      if (!problems.isEmpty() && !contradictions.existIn(each, each.negated())) {
        return problems;
      }
    }
    return List.of();
  }
}
