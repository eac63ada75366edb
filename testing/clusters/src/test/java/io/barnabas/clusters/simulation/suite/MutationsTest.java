package io.barnabas.clusters.simulation.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.barnabas.world.simulated.mutation.MutatedClasses;
import io.barnabas.world.simulated.mutation.SafetyRule;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The simulation guards each of the {@link SafetyRules}: it finds the bug that breaks the rule. The
 * log says with which seed. That seed also runs without the bug, so the build fails if the bug is
 * real.
 */
class MutationsTest {
  private static final Logger LOG = LoggerFactory.getLogger(MutationsTest.class);
  private static final int SEEDS = 2_000;

  /** Below full scale the seeds choose a share of the rules. */
  static Stream<Arguments> rules() {
    List<SafetyRule> all = SafetyRules.all();
    List<SafetyRule> rules =
        Seeds.scaled(all.size()).stream()
            .limit(all.size())
            .mapToObj(seed -> all.get(Math.floorMod(seed, all.size())))
            .toList();
    MutatedClasses classes = new MutatedClasses(rules);
    return rules.stream().map(rule -> Arguments.argumentSet(rule.text(), classes, rule));
  }

  @Test
  void eachPlantedBugFitsTheSource() {
    assertThatNoException().isThrownBy(() -> new MutatedClasses(SafetyRules.all()));
  }

  @Tag("slow")
  @Tag("seeded")
  @ParameterizedTest
  @MethodSource("rules")
  void theSimulationFindsTheBugThatBreaksARule(MutatedClasses classes, SafetyRule rule)
      throws Exception {
    Optional<String> failure = classes.failure(rule, 0, SEEDS);
    LOG.info("{}: {}", rule.text(), failure);
    assertThat(failure)
        .as("found within %s seeds", SEEDS)
        .hasValueSatisfying(found -> assertThat(found).containsPattern(rule.signs()));
  }
}
