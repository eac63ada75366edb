package io.barnabas.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.partition.LogAppender;
import io.barnabas.log.partition.LogEpochs;
import io.barnabas.log.partition.LogProducers;
import io.barnabas.log.segment.TransactionIndex;
import io.barnabas.replica.fetcher.LeaderFetcherTest;
import io.barnabas.replica.isr.LeaderState;
import io.barnabas.replica.isr.LeaderStateTest;
import io.barnabas.world.simulated.mutation.MutatedClasses;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The rules of replication that matter too rarely for the simulation of a whole cluster. Each entry
 * has a rule, the test that guards it, what that test says, and the bug that breaks the rule. The
 * server's {@code SafetyRules} has the other rules.
 */
class ReplicaMutationsTest {

  private static List<SafetyRule> inSync() {
    return List.of(
        SafetyRule.ofTest(
            "A follower joins the in-sync replicas only with all acknowledged records",
            LeaderStateTest.class,
            "aFollowerJoinsOnlyWithAllRecordsThatWereAcknowledged",
            "Expecting an empty Optional",
            Mutation.replace(LeaderState.class, "Math.max(own.end(), epochStartOffset)", "0")),
        SafetyRule.ofTest(
            "A proposed replica counts as in sync while the outcome of the proposal is unknown",
            LeaderStateTest.class,
            "whoPerhapsGotInCountsUntilALaterProposalGetsAResponse",
            "expected: 10L\\s+but was: 12L",
            leaderThatForgetsItsProposal()),
        SafetyRule.ofTest(
            "A leader whose log is opened anew counts the replicas that it may have proposed",
            IsrDoubtTest.class,
            "aLeaderThatIsOpenedAnewWaitsForThoseThatItPerhapsProposed",
            "expected: 0L\\s+but was: 1L",
            Mutation.replaceBody(LeaderState.class, "assumeAllReplicasProposed", "")));
  }

  private static Mutation leaderThatForgetsItsProposal() {
    return Mutation.replace(
        LeaderState.class,
        "if (!hasUnknownOutcome) { possiblyAddedToIsr.clear(); }",
        "possiblyAddedToIsr.clear();");
  }

  private static List<SafetyRule> epochs() {
    return List.of(
        SafetyRule.ofTest(
            "Producers that wait are refused when the leadership ends",
            ReplicasFaultTest.class,
            "whoWaitsForAnAcknowledgementIsRefusedWhenTheLeadershipEnds",
            "could not find the following elements:\\s+\\[NOT_LEADER_OR_FOLLOWER",
            Mutation.replace(
                    ReplicationState.class,
                    "failAllWaiters(Errors.NOT_LEADER_OR_FOLLOWER, callbacks); ledSinceEpoch",
                    "ledSinceEpoch")
                .and(
                    Mutation.replace(
                        ReplicationState.class,
                        "leaderWatermark = -1; failAllWaiters(Errors.NOT_LEADER_OR_FOLLOWER,"
                            + " callbacks);",
                        "leaderWatermark = -1;"))),
        SafetyRule.ofTest(
            "A follower keeps no record behind its own end of the last common epoch",
            LeaderFetcherTest.class,
            "aLogIsTruncatedWhereItsOwnRecordsOfTheCommonEpochEnd",
            "to contain exactly",
            Mutation.replace(
                "replica.fetcher.FollowedPartition",
                "Math.min(leaders.endOffset(), end)",
                "leaders.endOffset()")),
        SafetyRule.ofTest(
            "A restarted node does not lead on in its old leader epoch",
            EarlierEpochTest.class,
            "aRestartedNodeDoesNotLeadOnInItsOldEpoch",
            "to be false but was true",
            Mutation.replaceBody("replica.manager.NodeInImage", "isRegistered", "return true;")),
        SafetyRule.ofTest(
            "A log refuses a write of an earlier leader epoch",
            EarlierEpochTest.class,
            "aLateWriteOfAnEarlierEpochIsRefused",
            "Expecting code to raise a throwable",
            logThatTakesAnyEpoch()));
  }

  private static Mutation logThatTakesAnyEpoch() {
    return Mutation.replace(
        LogAppender.class, "checkEpoch(context.leaderEpoch())", "checkEpoch(Integer.MAX_VALUE)");
  }

  private static List<SafetyRule> offsets() {
    return List.of(
        SafetyRule.ofTest(
            "A new leader's search by time hides no offset that its predecessor returned (KIP-207)",
            LeadershipTest.class,
            "aNewLeaderFindsNoOffsetByTimeUntilItsHighWatermarkHasSettled",
            "Expecting code to raise a throwable",
            Mutation.replace(
                ReplicaReads.class,
                "findOffsetBelow(timestampMs, end, role.leaderEpoch()).offset() >= upTo",
                "false")));
  }

  /** The signs are the reasons that a node reports for its task {@code CONSISTENCY_CHECKS}. */
  private static List<SafetyRule> consistencyChecks() {
    String truncation = "aTruncationRemovesABatchAnEpochAndAnAbortMarker";
    return List.of(
        SafetyRule.ofTest(
            "A node reports a high watermark beyond its log end",
            ConsistencyChecksTest.class,
            "aFollowerIsBehindItsLeadersHighWatermarkAndThenTruncatesBelowItsOwn",
            "The high watermark rose to 5, but the log is durable only up to offset",
            Mutation.replace(
                ReplicationState.class,
                "Math.min(leaderWatermark, acknowledgedEnd)",
                "leaderWatermark")),
        SafetyRule.ofTest(
            "A node reports an aborted transaction whose marker was truncated",
            ConsistencyChecksTest.class,
            truncation,
            "its state has an abort marker at offset 2",
            Mutation.replace(
                TransactionIndex.class, "one.lastOffset() < offset", "one.firstOffset() < offset")),
        SafetyRule.ofTest(
            "A node reports a leader epoch whose records were truncated",
            ConsistencyChecksTest.class,
            truncation,
            "its state has the start of leader epoch 1 at offset 2",
            Mutation.replaceBody(LogEpochs.class, "truncateFromEnd", "")),
        SafetyRule.ofTest(
            "A node reports a producer's batch that was truncated",
            ConsistencyChecksTest.class,
            truncation,
            "its state has a batch of producer 7 at offset 1",
            Mutation.replaceBody(LogProducers.class, "reload", "")));
  }

  static Stream<Arguments> rules() {
    List<SafetyRule> rules =
        Stream.of(inSync(), epochs(), offsets(), consistencyChecks())
            .flatMap(List::stream)
            .toList();
    MutatedClasses classes = new MutatedClasses(rules);
    return rules.stream().map(rule -> Arguments.argumentSet(rule.text(), classes, rule));
  }

  @ParameterizedTest
  @MethodSource("rules")
  void aTestFindsTheBugThatBreaksARule(MutatedClasses classes, SafetyRule rule) throws Exception {
    assertThat(classes.failure(rule, 0, 1))
        .as("found by %s", rule.guard())
        .hasValueSatisfying(found -> assertThat(found).containsPattern(rule.signs()));
  }
}
