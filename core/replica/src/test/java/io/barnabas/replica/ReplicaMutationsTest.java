package io.barnabas.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.replica.fetcher.LeaderFetcherTest;
import io.barnabas.replica.isr.LeaderStateTest;
import io.barnabas.world.simulated.mutation.MutatedClasses;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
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
  private static final String REPLICA = "io.barnabas.replica.";
  private static final String LEADER = REPLICA + "isr.LeaderState";
  private static final ClassDesc MATH = ClassDesc.of("java.lang.Math");

  private static List<SafetyRule> inSync() {
    return List.of(
        SafetyRule.ofTest(
            "A follower joins the in-sync replicas only with all acknowledged records",
            LeaderStateTest.class,
            "aFollowerJoinsOnlyWithAllRecordsThatWereAcknowledged",
            "Expecting an empty Optional",
            Mutation.call(LEADER, "expansion", MATH, "max", code -> code.pop2().pop2().lconst_0())),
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
            Mutation.body(LEADER, "doubtOthers", CodeBuilder::return_)));
  }

  /** The leader forgets the proposed replicas where it computes the pause after a failure. */
  private static Mutation leaderThatForgetsItsProposal() {
    ClassDesc set = ClassDesc.of("java.util.Set");
    return Mutation.call(
        LEADER,
        "responded",
        MATH,
        "min",
        code ->
            code.aload(0)
                .getfield(ClassDesc.of(LEADER), "perhapsAdded", set)
                .invokeinterface(set, "clear", MethodTypeDesc.of(ConstantDescs.CD_void))
                .invokestatic(MATH, "min", MethodTypeDesc.ofDescriptor("(II)I")));
  }

  private static List<SafetyRule> epochs() {
    return List.of(
        SafetyRule.ofTest(
            "Producers that wait are refused when the leadership ends",
            ReplicasFaultTest.class,
            "whoWaitsForAnAcknowledgementIsRefusedWhenTheLeadershipEnds",
            "could not find the following elements:\\s+\\[NOT_LEADER_OR_FOLLOWER",
            Mutation.call(
                REPLICA + "ReplicationState",
                "take",
                ClassDesc.of(REPLICA + "ReplicationState"),
                "refuse",
                code -> code.pop2().pop())),
        SafetyRule.ofTest(
            "A follower keeps no record behind its own end of the last common epoch",
            LeaderFetcherTest.class,
            "aLogIsTruncatedWhereItsOwnRecordsOfTheCommonEpochEnd",
            "to contain exactly",
            // The end of the leader's epoch is the first argument of two.
            Mutation.call(
                REPLICA + "fetcher.FollowedPartition",
                "truncateDivergent",
                MATH,
                "min",
                CodeBuilder::pop2)),
        SafetyRule.ofTest(
            "A restarted node does not lead on in its old leader epoch",
            EarlierEpochTest.class,
            "aRestartedNodeDoesNotLeadOnInItsOldEpoch",
            "to be false but was true",
            Mutation.body(
                REPLICA + "manager.NodeInImage", "isMember", code -> code.iconst_1().ireturn())),
        SafetyRule.ofTest(
            "A log refuses a write of an earlier leader epoch",
            EarlierEpochTest.class,
            "aLateWriteOfAnEarlierEpochIsRefused",
            "Expecting code to raise a throwable",
            logThatTakesAnyEpoch()));
  }

  private static Mutation logThatTakesAnyEpoch() {
    ClassDesc epochs = ClassDesc.of("io.barnabas.log.partition.LogEpochs");
    return Mutation.call(
        "io.barnabas.log.partition.LogAppender",
        "append",
        epochs,
        "checkEpoch",
        code ->
            code.pop()
                .loadConstant(Integer.MAX_VALUE)
                .invokevirtual(epochs, "checkEpoch", MethodTypeDesc.ofDescriptor("(I)V")));
  }

  private static List<SafetyRule> offsets() {
    ClassDesc found = ClassDesc.of("io.barnabas.log.partition.OffsetAndTimestamp");
    return List.of(
        SafetyRule.ofTest(
            "A new leader's search by time hides no offset that its predecessor returned (KIP-207)",
            LeadershipTest.class,
            "aNewLeaderFindsNoOffsetByTimeUntilItsHighWatermarkHasSettled",
            "Expecting code to raise a throwable",
            Mutation.call(
                REPLICA + "ReplicaReads",
                "mayHaveBeenServed",
                found,
                "offset",
                code -> code.pop().loadConstant(-1L))));
  }

  /** The signs are the reasons that a node reports for its task {@code CONSISTENCY_CHECKS}. */
  private static List<SafetyRule> consistencyChecks() {
    String truncation = "aTruncationRemovesABatchAnEpochAndAnAbortMarker";
    ClassDesc aborted = ClassDesc.of("io.barnabas.log.segment.AbortedTransaction");
    return List.of(
        SafetyRule.ofTest(
            "A node reports a high watermark beyond its log end",
            ConsistencyChecksTest.class,
            "aFollowerIsBehindItsLeadersHighWatermarkAndThenTruncatesBelowItsOwn",
            "The high watermark rose to 5, but the log is durable only up to offset",
            Mutation.call(
                REPLICA + "ReplicationState", "replicatedEnd", MATH, "min", CodeBuilder::pop2)),
        SafetyRule.ofTest(
            "A node reports an aborted transaction whose marker was truncated",
            ConsistencyChecksTest.class,
            truncation,
            "its state has an abort marker at offset 2",
            Mutation.call(
                "io.barnabas.log.segment.TransactionIndex",
                "truncatedTo",
                aborted,
                "lastOffset",
                code ->
                    code.invokevirtual(
                        aborted, "firstOffset", MethodTypeDesc.ofDescriptor("()J")))),
        SafetyRule.ofTest(
            "A node reports a leader epoch whose records were truncated",
            ConsistencyChecksTest.class,
            truncation,
            "its state has the start of leader epoch 1 at offset 2",
            Mutation.body(
                "io.barnabas.log.partition.LogEpochs", "truncateFromEnd", CodeBuilder::return_)),
        SafetyRule.ofTest(
            "A node reports a producer's batch that was truncated",
            ConsistencyChecksTest.class,
            truncation,
            "its state has a batch of producer 7 at offset 1",
            Mutation.body(
                "io.barnabas.log.partition.LogProducers", "reload", CodeBuilder::return_)));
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
