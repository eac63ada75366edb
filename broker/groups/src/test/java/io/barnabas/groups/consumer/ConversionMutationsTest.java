package io.barnabas.groups.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.barnabas.groups.classic.ClassicMembers;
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
 * The rules for converting a group between the classic and the consumer protocol. For each rule,
 * {@link ConversionSimulation} must find a planted bug that breaks it.
 */
class ConversionMutationsTest {
  private static final Logger LOG = LoggerFactory.getLogger(ConversionMutationsTest.class);
  private static final int SEEDS = 2_000;
  private static final String TWO_OWNERS = "has two owners";
  private static final String WRONG_IN_THE_END = "the owned partitions in the end";
  private static final String FATAL = "INCONSISTENT_GROUP_PROTOCOL";

  private static List<SafetyRule> toConsumerProtocol() {
    return List.of(
        rule(
            "A converted group gets a new target if a partition has no owner",
            WRONG_IN_THE_END,
            Mutation.replace(
                GroupUpgrade.class,
                "taken.size() == countPartitions(group.topics(), image)",
                "true")),
        rule(
            "A converted member keeps only partitions that exist",
            WRONG_IN_THE_END,
            Mutation.replace(
                    GroupUpgrade.class,
                    "topic.partitions().containsKey(partition.number())",
                    "true")
                .and(Mutation.replace(GroupUpgrade.class, "taken.size() ==", "taken.size() >="))),
        rule(
            "A converted member holds the partitions that it is still revoking",
            TWO_OWNERS,
            Mutation.replaceBody(
                GroupUpgrade.class, "reportedPartitions", "return new TreeSet<>();")),
        rule(
            "A SyncGroup request may name the assignor that the classic group had chosen",
            FATAL,
            Mutation.replace(
                MixedMembers.class,
                "!request.protocolType().equals(ConsumerGroup.TYPE)",
                "!protocol.equals(protocols.getFirst().name())")),
        rule(
            "The heartbeats of classic members make a consumer group follow its topics",
            WRONG_IN_THE_END,
            Mutation.replaceBody(ConsumerMembership.class, "followTopics", "return before;")));
  }

  private static List<SafetyRule> toClassicProtocol() {
    return List.of(
        rule(
            "A new coordinator repeats the rebalance that follows a conversion",
            WRONG_IN_THE_END + "|" + FATAL,
            Mutation.replace(
                "groups.machine.GroupMachine",
                "rebalance.resume(step, classic)",
                "classic.members().values().forEach(it -> step.restartSessionTimer(classic, it))")),
        rule(
            "A SyncGroup request may name the assignor that the consumer group had chosen",
            FATAL,
            Mutation.replace(
                ClassicMembers.class,
                "else if (group.is(State.PREPARING))",
                "else if (group.is(State.PREPARING)"
                    + " && !differs(request.protocolName(), group.protocol()))")),
        rule(
            "A group is converted only when it knows the names of its topics",
            TWO_OWNERS,
            Mutation.replace(GroupDowngrade.class, "group.seenImage().isPresent()", "true")));
  }

  private static SafetyRule rule(String text, String signs, Mutation bug) {
    return new SafetyRule(text, ConversionSimulation.class, _ -> true, signs, bug);
  }

  static Stream<Arguments> rules() {
    List<SafetyRule> rules =
        Stream.of(toConsumerProtocol(), toClassicProtocol()).flatMap(List::stream).toList();
    MutatedClasses classes = new MutatedClasses(rules);
    return rules.stream().map(rule -> Arguments.argumentSet(rule.text(), classes, rule));
  }

  @Test
  void eachPlantedBugFitsTheSource() {
    assertThatNoException().isThrownBy(ConversionMutationsTest::rules);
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
