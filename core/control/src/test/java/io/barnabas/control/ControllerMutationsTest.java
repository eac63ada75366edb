package io.barnabas.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.barnabas.metadata.partition.PartitionChange;
import io.barnabas.world.simulated.mutation.MutatedClasses;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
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
 * The rules that keep the cluster metadata and its elections safe. A simulation of controllers
 * guards them: it finds the bug that breaks a rule. The log says with which seed. A rule that
 * matters too rarely for that names the test that finds its bug.
 */
class ControllerMutationsTest {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerMutationsTest.class);
  private static final int SEEDS = 2_000;

  private static List<SafetyRule> elections() {
    return List.of(
        rule(
            "Only a replica with all acknowledged records is elected, if nobody allows others",
            "an unclean election that nobody allowed",
            Mutation.replaceBody(PartitionChange.class, "mayBeUnclean", "return true;")),
        rule(
            "A replica out of sync is eligible only while nothing is acknowledged without it",
            "eligible while records are acknowledged",
            Mutation.replace(
                PartitionChange.class,
                "PartitionImage.effectiveMinIsr(minimum, replicas, adding)",
                "Integer.MAX_VALUE")),
        rule(
            "Each change of the leader begins a new leader epoch",
            "no new epoch",
            electionWithoutEpoch()));
  }

  private static Mutation electionWithoutEpoch() {
    return Mutation.replace(PartitionChange.class, "lastLeaderEpoch + 1", "before.leaderEpoch()");
  }

  private static List<SafetyRule> metadata() {
    return List.of(
        rule(
            "A change is answered only if it was committed",
            "were not committed together",
            Mutation.replace(
                ControlLoop.class,
                "state.proposalOutcome()",
                "CommittedState.ProposalOutcome.COMMITTED")),
        new SafetyRule(
            "An answer is as new as everything that was answered before",
            ReplacedControllerSimulationTest.class,
            seed -> true,
            "said .* after",
            Mutation.replaceBody(PendingRead.class, "isConfirmed", "return true;")),
        SafetyRule.ofTest(
            "An entry of a replaced controller changes nothing",
            CommittedStateTest.class,
            "anEntryFromAnotherEpochThanTheActiveControllersChangesNothing",
            "expected: -?\\d+L\\s+but was",
            Mutation.replaceBody(MetadataEntry.class, "isFromCurrentController", "return true;")));
  }

  private static SafetyRule rule(String text, String signs, Mutation bug) {
    return new SafetyRule(text, ClusterSimulation.class, seed -> true, signs, bug);
  }

  static Stream<Arguments> rules() {
    List<SafetyRule> rules = Stream.of(elections(), metadata()).flatMap(List::stream).toList();
    MutatedClasses classes = new MutatedClasses(rules);
    return rules.stream().map(rule -> Arguments.argumentSet(rule.text(), classes, rule));
  }

  @Test
  void eachPlantedBugFitsTheSource() {
    assertThatNoException().isThrownBy(ControllerMutationsTest::rules);
  }

  @Tag("slow")
  @Tag("seeded")
  @ParameterizedTest
  @MethodSource("rules")
  void theSimulationFindsTheBugThatBreaksARule(MutatedClasses classes, SafetyRule rule)
      throws Exception {
    Optional<String> failure = classes.failure(rule, 1, SEEDS);
    LOG.info("{}: {}", rule.text(), failure);
    assertThat(failure)
        .as("found within %s seeds", SEEDS)
        .hasValueSatisfying(found -> assertThat(found).containsPattern(rule.signs()));
  }
}
