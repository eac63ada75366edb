package io.barnabas.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.mutation.MutatedClasses;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The simulation guards each of the {@link SafetyRules}: it finds the bug that breaks the rule. The
 * log says with which seed. {@code -Dsimulation.first=17} begins at another seed.
 */
class MutationsTest {
  private static final Logger LOG = LoggerFactory.getLogger(MutationsTest.class);
  private static final int FIRST = Integer.getInteger("simulation.first", 0);
  private static final int SEEDS = 2_000;

  @TestFactory
  Stream<DynamicTest> theSimulationFindsTheBugThatBreaksARule() {
    List<SafetyRule> rules = SafetyRules.all();
    MutatedClasses classes = new MutatedClasses(rules);
    return rules.stream()
        .map(rule -> DynamicTest.dynamicTest(rule.text(), () -> assertFound(classes, rule)));
  }

  private static void assertFound(MutatedClasses classes, SafetyRule rule) throws Exception {
    Optional<String> failure = classes.failure(rule, FIRST, SEEDS);
    LOG.info("{}: {}", rule.text(), failure);
    assertThat(failure)
        .as("found within %s seeds", SEEDS)
        .hasValueSatisfying(found -> assertThat(found).containsPattern(rule.signs()));
  }
}
