package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.simulation.queues.QueueFailoverTest;
import io.barnabas.clusters.simulation.queues.QueueSettings;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.stream.Stream;

/** The {@link SafetyRules} of queues. */
final class QueueRules {
  private static final String PARTITION = "io.barnabas.queues.partition.";
  private static final String WINDOW = "io.barnabas.queues.window.";
  private static final String STATE = "io.barnabas.queues.state.";
  private static final ClassDesc WRITER = ClassDesc.of(PARTITION + "StateWriter");

  /** A confirmed acknowledgement did not last. */
  private static final String UNDONE =
      "delivered after its end|finished twice|delivery not counted|dead letter despite accept";

  private QueueRules() {}

  static List<SafetyRule> all() {
    return Stream.of(durability(), fencing(), deadLetters(), deliveries(), meetings())
        .flatMap(List::stream)
        .toList();
  }

  private static SafetyRule rule(String text, String signs, Mutation bug, String... hints) {
    return SimulatedBugs.rule(text, signs, bug, SimulatedBugs.only("queues", hints));
  }

  /** A method does not wait for its state write. */
  private static Mutation noWait(String className, String method) {
    return Mutation.call(
        PARTITION + className,
        method,
        WRITER,
        "await",
        code -> code.pop2().pop2().pop().iconst_1());
  }

  private static List<SafetyRule> durability() {
    return List.of(
        rule(
            "An acknowledgement is confirmed after its state write",
            UNDONE + "|held twice",
            noWait("SharePartition", "awaitDurable"),
            "hold up a queue's writes"),
        SafetyRule.ofTest(
            "A back-off is stored",
            QueueFailoverTest.class,
            "aBackoffOutlastsItsLeaderAndHoldsUpNoOtherRecord",
            "back-off cut short",
            Mutation.call(
                STATE + "RangeTags",
                "of",
                ClassDesc.of(STATE + "StateRange"),
                "notBeforeMs",
                code -> code.pop().lconst_0())),
        SafetyRule.ofTest(
            "The changes of a failed state write join the next one",
            QueueFailoverTest.class,
            "anAcceptWhoseWriteFailedIsStoredWithTheNextOne",
            "the accept is stored",
            Mutation.body(WINDOW + "StateChanges", "restore", CodeBuilder::return_)));
  }

  private static List<SafetyRule> fencing() {
    return List.of(
        rule(
            "The share coordinator refuses an earlier leader epoch",
            UNDONE + "|held twice",
            Mutation.call(
                STATE + "ShareStateMachine",
                "ledIn",
                ClassDesc.of(STATE + "SharePartitionState"),
                "leaderEpoch",
                code -> code.pop().iconst_0()),
            "depose a stalled worker's leader",
            "!depose a queue's leader",
            "!slow fsyncs"),
        SafetyRule.ofTest(
            "A fetch gets records only after a state write has confirmed its leader",
            QueueFailoverTest.class,
            "aDeposedLeaderThatReachesNoShareCoordinatorDeliversNothing",
            "delivered after its end",
            Mutation.call(
                PARTITION + "FetchClaim",
                "acquire",
                WRITER,
                "isConfirmed",
                code -> code.pop2().pop().iconst_1())));
  }

  private static List<SafetyRule> deadLetters() {
    return List.of(
        rule(
            "A record is archived only after its dead letter is acknowledged",
            "lost record|lost dead letter",
            archivingStoredAsArchived(),
            "hold up a queue's writes"),
        rule(
            "A dead letter is written only after its record is stored as archiving",
            "dead letter despite accept",
            noWait("DeadLetterSender", "run"),
            "hold up a queue's writes",
            "hold up a queue's writes again"));
  }

  private static Mutation archivingStoredAsArchived() {
    ClassDesc range = ClassDesc.of(WINDOW + "RecordRange");
    ClassDesc state = ClassDesc.of(STATE + "DeliveryState");
    MethodTypeDesc stored =
        MethodTypeDesc.of(ClassDesc.of(STATE + "StateRange"), state, ConstantDescs.CD_long);
    return Mutation.call(
        WINDOW + "DeliveryWindow",
        "giveUp",
        range,
        "stored",
        code ->
            code.pop2()
                .pop()
                .getstatic(state, "ARCHIVED", state)
                .lconst_0()
                .invokevirtual(range, "stored", stored));
  }

  /** Where queues meet reassignments and transactions. */
  private static List<SafetyRule> meetings() {
    ClassDesc replica = ClassDesc.of("io.barnabas.replica.Replica");
    MethodTypeDesc ofEpoch = MethodTypeDesc.of(ConstantDescs.CD_boolean, ConstantDescs.CD_int);
    return List.of(
        rule(
            "Locks outlast a new epoch of the same leader",
            "held twice",
            Mutation.call(
                PARTITION + "SharePartition",
                "leads",
                replica,
                "leadsSince",
                code -> code.invokevirtual(replica, "leadsIn", ofEpoch)),
            "drop a follower"),
        rule(
            "A redrive sends no aborted record back",
            "an aborted record is redriven",
            Mutation.call(
                "io.barnabas.admin.queues.SourceRecords",
                "checked",
                ClassDesc.of("io.barnabas.admin.queues.DeadLetter"),
                "transaction",
                code -> SimulatedBugs.optionalOf(code.pop().loadConstant("none"))),
            "transactions",
            "!committed jobs",
            "a last redrive"));
  }

  private static List<SafetyRule> deliveries() {
    return List.of(
        rule(
            "An acquired record is not acquired again before its lock ends",
            "held twice|too many locks",
            Mutation.call(
                WINDOW + "DeliveryWindow",
                "lockEndMs",
                ClassDesc.of("io.barnabas.queues.settings.ShareGroupConfig"),
                "lockDurationMs",
                code -> code.pop().loadConstant(QueueSettings.LOCK_MS / 4))),
        rule(
            "Only the holder of a record acknowledges it",
            "held twice|" + UNDONE,
            Mutation.body(WINDOW + "DeliveryWindow", "check", CodeBuilder::return_),
            "stall a worker"),
        rule(
            "A partition has no more locks than its group allows",
            "too many locks",
            Mutation.body(
                WINDOW + "DeliveryWindow",
                "freeLocks",
                code -> code.loadConstant(10_000L).lreturn()),
            "!many locks"),
        rule(
            "With read_committed, aborted records are not delivered",
            "aborted read",
            Mutation.body(PARTITION + "BatchReader", "isHidden", code -> code.iconst_0().ireturn()),
            "transactions",
            "committed jobs"));
  }
}
