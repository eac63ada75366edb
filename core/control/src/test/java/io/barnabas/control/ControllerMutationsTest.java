package io.barnabas.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.mutation.MutatedClasses;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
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
@Tag("slow")
@Tag("seeded")
class ControllerMutationsTest {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerMutationsTest.class);
  private static final int SEEDS = 2_000;
  private static final String CONTROL = "io.barnabas.control.";
  private static final String CHANGE = "io.barnabas.metadata.partition.PartitionChange";
  private static final ClassDesc PARTITION = ClassDesc.of("io.barnabas.metadata.PartitionImage");

  private static List<SafetyRule> elections() {
    return List.of(
        rule(
            "Only a replica with all acknowledged records is elected, if nobody allows others",
            "an unclean election that nobody allowed",
            Mutation.body(CHANGE, "mayBeUnclean", returning(1))),
        rule(
            "A replica out of sync is eligible only while nothing is acknowledged without it",
            "eligible while records are acknowledged",
            Mutation.call(
                CHANGE,
                "eligible",
                PARTITION,
                "enoughInSync",
                code -> code.pop2().pop().loadConstant(Integer.MAX_VALUE))),
        rule(
            "Each change of the leader begins a new leader epoch",
            "no new epoch",
            electionWithoutEpoch()));
  }

  private static Mutation electionWithoutEpoch() {
    ClassDesc change = ClassDesc.of(CHANGE);
    MethodTypeDesc toInt = MethodTypeDesc.of(ConstantDescs.CD_int);
    MethodTypeDesc image =
        MethodTypeDesc.of(
            PARTITION,
            ClassDesc.of(CHANGE + "$Result"),
            ConstantDescs.CD_int,
            ConstantDescs.CD_int);
    return Mutation.call(
        CHANGE,
        "next",
        change,
        "image",
        code ->
            // The leader epoch is the second argument of three.
            code.swap()
                .pop()
                .aload(0)
                .getfield(change, "before", PARTITION)
                .invokevirtual(PARTITION, "leaderEpoch", toInt)
                .swap()
                .invokevirtual(change, "image", image));
  }

  private static List<SafetyRule> metadata() {
    ClassDesc fate = ClassDesc.of(CONTROL + "CommittedState$Fate");
    return List.of(
        rule(
            "A change is answered only if it was committed",
            "were not committed together",
            Mutation.call(
                CONTROL + "ControlLoop",
                "settle",
                ClassDesc.of(CONTROL + "CommittedState"),
                "fate",
                code -> code.pop().getstatic(fate, "COMMITTED", fate))),
        new SafetyRule(
            "An answer is as new as everything that was answered before",
            ReplacedControllerSimulationTest.class,
            seed -> true,
            "said .* after",
            Mutation.body(CONTROL + "PendingRead", "holds", returning(1))),
        SafetyRule.ofTest(
            "An entry of a replaced controller changes nothing",
            CommittedStateTest.class,
            "whatIsDecidedInAnotherEpochThanThatOfTheControllerInChargeChangesNothing",
            "expected: -?\\d+L\\s+but was",
            Mutation.body(CONTROL + "MetadataEntry", "isOfControllerInCharge", returning(1))));
  }

  private static SafetyRule rule(String text, String signs, Mutation bug) {
    return new SafetyRule(text, ClusterSimulation.class, seed -> true, signs, bug);
  }

  private static Consumer<CodeBuilder> returning(int value) {
    return code -> code.loadConstant(value).ireturn();
  }

  static Stream<Arguments> rules() {
    List<SafetyRule> rules = Stream.of(elections(), metadata()).flatMap(List::stream).toList();
    MutatedClasses classes = new MutatedClasses(rules);
    return rules.stream().map(rule -> Arguments.argumentSet(rule.text(), classes, rule));
  }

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
