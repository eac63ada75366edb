package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.simulation.invariants.Invariants;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes the rules whose planted bugs the simulation must find. */
final class SimulatedBugs {
  private SimulatedBugs() {}

  /**
   * A rule and its bug. Unless a hint names the {@link Invariants}, its seeds run without them.
   * They would find many bugs first, and so leave the clients' model untested.
   *
   * @param signs a regular expression for the text of the failure
   * @param hints names that each seed gets, or lacks if they begin with an exclamation mark. They
   *     only shorten the search: any seed could have drawn the same
   */
  static SafetyRule rule(String text, String signs, Mutation bug, String... hints) {
    boolean needsInvariants = Arrays.asList(hints).contains(Invariants.NAME);
    String options =
        Stream.concat(
                Arrays.stream(hints),
                Stream.of("!" + Invariants.NAME).filter(_ -> !needsInvariants))
            .map(hint -> hint.startsWith("!") ? "without=" + hint.substring(1) : "with=" + hint)
            .collect(Collectors.joining(";"));
    return new SafetyRule(text, guard(options), _ -> true, signs, bug);
  }

  /** Hints for seeds with one feature, and no other unless a further hint names it. */
  static String[] only(String feature, String... more) {
    return Stream.concat(Stream.of(feature, "!features", "!verdict"), Arrays.stream(more))
        .toArray(String[]::new);
  }

  static SafetyRule.Guard guard(String options) {
    return new SafetyRule.Guard(Features.class.getName(), "guard", options);
  }
}
