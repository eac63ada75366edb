package io.barnabas.world.simulated.mutation;

import java.util.function.LongPredicate;

/**
 * A rule that a simulation or a test guards, and a bug that breaks it where the program keeps it.
 *
 * @param text the rule in one sentence
 * @param guard finds the bug
 * @param seeds the seeds whose faults suit the bug
 * @param signs a regular expression for the text of the bug's failure
 */
public record SafetyRule(
    String text, Guard guard, LongPredicate seeds, String signs, Mutation bug) {

  /**
   * A method that throws an {@link AssertionError} for a broken rule. It takes a seed as a {@code
   * long} and perhaps the argument, or nothing. JUnit does not run it, so it must need no set-up
   * but its constructor.
   */
  public record Guard(String className, String method, String argument) {
    public Guard(String className, String method) {
      this(className, method, "");
    }

    @Override
    public String toString() {
      return className + "." + method;
    }
  }

  /**
   * A rule whose bug the first seeds of a simulation find.
   *
   * @param simulation has a static method {@code run(long seed)}
   */
  public SafetyRule(
      String text, Class<?> simulation, LongPredicate seeds, String signs, Mutation bug) {
    this(text, new Guard(simulation.getName(), "run"), seeds, signs, bug);
  }

  /** A rule that matters too rarely for a simulation. A test of its own finds its bug. */
  public static SafetyRule ofTest(
      String text, Class<?> test, String method, String signs, Mutation bug) {
    return new SafetyRule(text, new Guard(test.getName(), method), seed -> true, signs, bug);
  }
}
