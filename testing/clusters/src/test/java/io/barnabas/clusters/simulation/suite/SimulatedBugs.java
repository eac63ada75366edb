package io.barnabas.clusters.simulation.suite;

import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.util.Arrays;
import java.util.stream.Collectors;

/** Makes the rules whose planted bugs the simulation must find. */
final class SimulatedBugs {
  private SimulatedBugs() {}

  /**
   * A rule and its bug.
   *
   * @param signs a regular expression for the text of the failure
   * @param hints names that each seed gets, or lacks if they begin with an exclamation mark. They
   *     only shorten the search: any seed could have drawn the same
   */
  static SafetyRule rule(String text, String signs, Mutation bug, String... hints) {
    String options =
        Arrays.stream(hints)
            .map(hint -> hint.startsWith("!") ? "without=" + hint.substring(1) : "with=" + hint)
            .collect(Collectors.joining(";"));
    return new SafetyRule(text, guard(options), _ -> true, signs, bug, 0);
  }

  static SafetyRule.Guard guard(String options) {
    return new SafetyRule.Guard(Features.class.getName(), "guard", options);
  }
}
