package io.barnabas.clusters.simulation;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What became of a seed.
 *
 * @param drawn the names that its plan had
 * @param story what happened, a line for each step
 * @param chances the pairs that it had, and that can meet
 * @param met the pairs that did
 */
public record Outcome(
    Plan plan,
    List<String> drawn,
    List<String> story,
    Map<String, Long> counts,
    Set<Pair> chances,
    Set<Pair> met,
    long traceHash,
    Optional<Failure> failure) {
  /** A feature, and an action or a later feature. */
  public record Pair(String feature, String other) {}

  /**
   * A broken rule.
   *
   * @param kind the same for failures that probably have one cause
   */
  public record Failure(String kind, String text, Throwable cause) {
    static Failure of(Throwable thrown, String state) {
      Throwable root = thrown;
      while (!(root instanceof AssertionError) && root.getCause() != null) {
        root = root.getCause();
      }
      String message = root instanceof AssertionError ? root.getMessage() : root.toString();
      String kind =
          String.valueOf(message)
              .strip()
              .replaceFirst("^not within \\d+ ms: ", "never ")
              .replaceFirst("(?s)[:\\]\\n].*", "")
              .replaceAll("\\[|\\d+", "");
      return new Failure(kind, message + state, thrown);
    }
  }

  /** Throws the failure with its story, if there is one. */
  public Outcome orThrow() {
    if (failure.isPresent()) {
      throw new AssertionError(toString(), failure.get().cause());
    }
    return this;
  }

  @Override
  public String toString() {
    return "seed %s: %s%n  It had: %s%n  %s%n  Again: ManySeeds %s"
        .formatted(
            plan.seed(),
            failure.map(Failure::text).orElse("passed"),
            String.join(", ", drawn),
            String.join(System.lineSeparator() + "  ", story),
            plan);
  }
}
