package io.barnabas.world.simulated.mutation;

import java.util.function.LongPredicate;

/**
 * A rule that a simulation guards, and a bug that breaks it where the program keeps it.
 *
 * @param text the rule in one sentence
 * @param simulation has a static method {@code run(long seed)}, which throws an {@link
 *     AssertionError} for a broken rule
 * @param seeds the seeds whose faults suit the bug
 * @param signs a regular expression for the text of the bug's failure
 * @param likelySeed the search begins with it
 */
public record SafetyRule(
    String text,
    Class<?> simulation,
    LongPredicate seeds,
    String signs,
    Mutation bug,
    long likelySeed) {

  /** A rule whose bug the first seeds find. */
  public SafetyRule(
      String text, Class<?> simulation, LongPredicate seeds, String signs, Mutation bug) {
    this(text, simulation, seeds, signs, bug, 0);
  }

  /** The same rule with the seed that found its bug last time, as few seeds do. */
  public SafetyRule lastFoundBy(long seed) {
    return new SafetyRule(text, simulation, seeds, signs, bug, seed);
  }
}
