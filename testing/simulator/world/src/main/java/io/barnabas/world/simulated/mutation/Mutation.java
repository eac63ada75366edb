package io.barnabas.world.simulated.mutation;

import java.util.List;
import java.util.stream.Stream;

/**
 * A planted bug: one or more small replacements in the source text of methods or constructors.
 *
 * <p>A class that the caller cannot access is given by its name without {@code io.barnabas.}, such
 * as {@code "replica.ReplicaReads"}. A replacement may use the imports of the file that it changes.
 */
public record Mutation(List<Replacement> replacements) {
  static final String ROOT_PACKAGE = "io.barnabas.";

  /**
   * One change of a source file.
   *
   * @param className the file's top-level class
   * @param target the code to replace, or the name of the method if {@code isWholeBody}
   */
  record Replacement(String className, boolean isWholeBody, String target, String planted) {}

  /** Replaces code that occurs exactly once in a file, regardless of comments and white space. */
  public static Mutation replace(Class<?> type, String original, String planted) {
    return of(type.getNestHost().getName(), false, original, planted);
  }

  public static Mutation replace(String className, String original, String planted) {
    return of(ROOT_PACKAGE + className, false, original, planted);
  }

  /** Replaces all statements of the only method with this name in a file. */
  public static Mutation replaceBody(Class<?> type, String method, String statements) {
    return of(type.getNestHost().getName(), true, method, statements);
  }

  public static Mutation replaceBody(String className, String method, String statements) {
    return of(ROOT_PACKAGE + className, true, method, statements);
  }

  private static Mutation of(String className, boolean isWholeBody, String target, String planted) {
    return new Mutation(List.of(new Replacement(className, isWholeBody, target, planted)));
  }

  /** Both bugs at once, for a rule that the program keeps in several places. */
  public Mutation and(Mutation other) {
    return new Mutation(Stream.concat(replacements.stream(), other.replacements.stream()).toList());
  }
}
