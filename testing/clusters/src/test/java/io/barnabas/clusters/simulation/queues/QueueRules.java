package io.barnabas.clusters.simulation.queues;

import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.stream.Stream;

/** The {@code SafetyRules} of queues. */
public final class QueueRules {
  private static final String PARTITION = "io.barnabas.queues.partition.";
  private static final String WINDOW = "io.barnabas.queues.window.";
  private static final String STATE = "io.barnabas.queues.state.";
  private static final ClassDesc WRITER = ClassDesc.of(PARTITION + "StateWriter");

  /** A confirmed acknowledgement did not last. */
  private static final String UNDONE =
      "delivered after its end|finished twice|delivery not counted|dead letter despite accept";

  private QueueRules() {}

  public static List<SafetyRule> all() {
    return Stream.of(durability(), fencing(), deadLetters(), deliveries())
        .flatMap(List::stream)
        .toList();
  }

  private static SafetyRule rule(String text, String signs, Mutation bug) {
    return new SafetyRule(text, QueuesRun.class, seed -> true, signs, bug);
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
                noWait("SharePartition", "awaitDurable"))
            .lastFoundBy(27),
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
                    code -> code.pop().iconst_0()))
            .lastFoundBy(38),
        rule(
                "A fetch gets records only after a state write has confirmed its leader",
                UNDONE + "|held twice",
                Mutation.call(
                    PARTITION + "FetchClaim",
                    "acquire",
                    WRITER,
                    "isConfirmed",
                    code -> code.pop2().pop().iconst_1()))
            .lastFoundBy(1324));
  }

  private static List<SafetyRule> deadLetters() {
    return List.of(
        rule(
                "A record is archived only after its dead letter is acknowledged",
                "lost record|lost dead letter",
                archivingStoredAsArchived())
            .lastFoundBy(37),
        rule(
                "A dead letter is written only after its record is stored as archiving",
                "dead letter despite accept",
                noWait("DeadLetterSender", "run"))
            .lastFoundBy(105));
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
                    code -> code.pop().loadConstant(QueueSettings.LOCK_MS / 4)))
            .lastFoundBy(21),
        rule(
                "Only the holder of a record acknowledges it",
                "held twice|" + UNDONE,
                Mutation.body(WINDOW + "DeliveryWindow", "check", CodeBuilder::return_))
            .lastFoundBy(38),
        rule(
                "A partition has no more locks than its group allows",
                "too many locks",
                Mutation.body(
                    WINDOW + "DeliveryWindow",
                    "freeLocks",
                    code -> code.loadConstant(10_000L).lreturn()))
            .lastFoundBy(12),
        rule(
                "With read_committed, aborted records are not delivered",
                "aborted read",
                Mutation.body(
                    PARTITION + "BatchReader", "isHidden", code -> code.iconst_0().ireturn()))
            .lastFoundBy(6));
  }
}
