package io.barnabas.formats.jsonschema;

import io.barnabas.formats.schema.Incompatibility;
import io.barnabas.formats.schema.Steps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Remembers the results of comparing subschemas. A comparison that is in progress counts as
 * successful, which ends the recursion through recursive schemas. That is a valid proof by
 * induction, because the inner comparison is about a property or an item, which is a smaller value.
 */
final class Results {
  private static final int RESULT_BYTES = 160;
  private static final int WRITER_BYTES = 20;
  private static final int PROBLEM_BYTES = 800;

  /** The reader's subschema and the writer's, by their classes in the {@link SchemaGraph}. */
  record Key(int reader, List<Integer> writers) {}

  private static final class Result {
    private List<Incompatibility> problems = List.of();
    private boolean wasReused;
  }

  private final Steps successBytes;
  private final Steps failureBytes;
  private final Map<Key, Result> results = new HashMap<>();

  /** The comparisons without problems, in the order in which they ended. */
  private final List<Key> successes = new ArrayList<>();

  /**
   * Creates a cache with separate heap budgets for successes and failures. Once a budget is spent,
   * no more such results are kept, which only costs steps.
   */
  Results(Steps successBytes, Steps failureBytes) {
    this.successBytes = successBytes;
    this.failureBytes = failureBytes;
  }

  Optional<List<Incompatibility>> find(Key key) {
    Result result = results.get(key);
    if (result == null) {
      return Optional.empty();
    }
    result.wasReused = true;
    return Optional.of(result.problems);
  }

  List<Incompatibility> compute(Key key, Supplier<List<Incompatibility>> comparison) {
    Result result = new Result();
    results.put(key, result);
    int earlier = successes.size();
    List<Incompatibility> problems = comparison.get();
    result.problems = problems;
    long bytes =
        RESULT_BYTES
            + (long) WRITER_BYTES * key.writers().size()
            + (long) PROBLEM_BYTES * problems.size();
    if (!(problems.isEmpty() ? successBytes : failureBytes).tryConsume(bytes)) {
      results.remove(key);
    } else if (problems.isEmpty()) {
      successes.add(key);
    }
    // The successes within a failed comparison may have relied on its success.
    while (!problems.isEmpty() && result.wasReused && successes.size() > earlier) {
      results.remove(successes.removeLast());
    }
    return problems;
  }
}
