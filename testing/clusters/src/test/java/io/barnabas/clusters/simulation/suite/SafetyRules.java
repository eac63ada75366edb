package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.disks.RestoredClusterTest;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Opcode;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DirectMethodHandleDesc.Kind;
import java.lang.constant.DynamicCallSiteDesc;
import java.lang.constant.MethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The rules that keep records, the commits of groups and transactions safe. Each entry has a rule,
 * the moment that the faults aim at, what the simulation says, and the bug that breaks the rule
 * where the program keeps it.
 *
 * <p>A simulation finds each bug of this class. Other classes have the other rules:
 *
 * <ul>
 *   <li>{@code ControllerMutationsTest}: the cluster metadata and its elections. Simulations of
 *       controllers find these bugs. {@code CommittedStateTest} finds the bug that takes in entries
 *       of a replaced controller.
 *   <li>{@code ReplicaMutationsTest}: rules that matter so rarely that single tests find their
 *       bugs:
 *       <ul>
 *         <li>{@code LeaderStateTest}: which followers join the in-sync replicas, and proposals
 *             without a known outcome
 *         <li>{@code IsrDoubtTest}: proposals of a leader whose log is opened anew
 *         <li>{@code ReplicasFaultTest}: producers that wait when a leadership ends
 *         <li>{@code LeaderFetcherTest}: logs that part more than once
 *         <li>{@code EarlierEpochTest}: writes in an earlier leader epoch, also by a restarted
 *             leader
 *       </ul>
 * </ul>
 */
final class SafetyRules {
  private static final String REPLICA = "io.barnabas.replica.";
  private static final String VERIFIED = "io.barnabas.records.produce.VerifiedBatches";
  private static final String PRODUCERS = "io.barnabas.log.producer.ProducerStates";
  private static final String LOG_PRODUCERS = "io.barnabas.log.partition.LogProducers";

  /** What was acknowledged is gone, or something else is in its place. */
  static final String LOSS =
      "lost-write|lost-read|unseen|inconsistent-offsets|a gap before|producers go on"
          // A consumer that read what is lost asks behind the log's end.
          + "|out-of-range";

  /** A reader of committed records saw too much or too little. */
  static final String WRONG_READ = "lost write|aborted read|torn|duplicate|deleted key";

  /** Not that a cluster cannot even begin. */
  static final String ANY = "anomalies|is whole again|producers go on|replicas are the same";

  private static final ClassDesc LOG = ClassDesc.of("io.barnabas.log.PartitionLog");
  private static final ClassDesc VIEW = ClassDesc.of("io.barnabas.log.LogView");
  private static final ClassDesc LIST = ClassDesc.of("java.util.List");
  private static final ClassDesc CONSUMER = ClassDesc.of("java.util.function.Consumer");
  private static final ClassDesc SET = ClassDesc.of("java.util.Set");
  private static final ClassDesc OPTIONAL = ClassDesc.of("java.util.Optional");
  private static final ClassDesc ERRORS = ClassDesc.of("org.apache.kafka.common.protocol.Errors");
  private static final ClassDesc PARTITION = ClassDesc.of("io.barnabas.metadata.PartitionImage");
  private static final MethodTypeDesc TO_VOID = MethodTypeDesc.of(ConstantDescs.CD_void);
  private static final MethodTypeDesc TO_INT = MethodTypeDesc.of(ConstantDescs.CD_int);
  private static final MethodTypeDesc TO_LONG = MethodTypeDesc.of(ConstantDescs.CD_long);

  private SafetyRules() {}

  /** Only the plain producers and consumers run, while faults aim at a moment. */
  private static SafetyRule rule(
      String text, String moment, String signs, Mutation bug, String... more) {
    String[] hints =
        Stream.concat(
                Stream.of("!features", "!verdict", "aim at " + moment, "consumer", "producer of b"),
                Stream.of(more))
            .toArray(String[]::new);
    return SimulatedBugs.rule(text, signs, bug, hints);
  }

  private static SafetyRule ofGroups(String text, String signs, Mutation bug, String... more) {
    String[] hints =
        Stream.concat(
                Stream.of("!features", "!verdict", "classic group", "consumer group"),
                Stream.of(more))
            .toArray(String[]::new);
    return SimulatedBugs.rule(text, signs, bug, hints);
  }

  private static SafetyRule ofTransactions(String text, String signs, Mutation bug) {
    return SimulatedBugs.rule(
        text, signs, bug, "!features", "!verdict", "transactions", "late markers");
  }

  static List<SafetyRule> all() {
    return Stream.of(
            highWatermark(),
            replication(),
            inSync(),
            epochs(),
            restore(),
            InvariantRules.all(),
            CauseMutations.all(),
            DamageRules.all(),
            CopyRules.all(),
            groups(),
            transactions(),
            QueueRules.all(),
            MirroringRules.all(),
            TieringRules.all(),
            BalancerRules.all(),
            RegistryRules.all(),
            VerdictRules.all(),
            CompactionRules.all())
        .flatMap(List::stream)
        .toList();
  }

  // --- the high watermark

  private static List<SafetyRule> highWatermark() {
    return List.of(
        rule(
            "The high watermark counts only what is on the leader's disk",
            "append",
            LOSS,
            Mutation.call(
                REPLICA + "ReplicationState",
                "advance",
                LOG,
                "acknowledgedEnd",
                code ->
                    code.invokevirtual(LOG, "view", MethodTypeDesc.of(VIEW))
                        .invokevirtual(VIEW, "logEndOffset", TO_LONG)),
            "one replica",
            "producer with one ack",
            "slow fsyncs",
            "crash behind",
            "crash behind again"),
        rule(
            "A follower tells its leader only of what is on its disk",
            "fetch",
            LOSS,
            followerThatDoesNotFsync(),
            "slow fsyncs",
            "no journal",
            "crash behind",
            "crash behind again",
            "crash all"),
        rule(
            "The high watermark counts every in-sync replica",
            "fetch",
            LOSS,
            Mutation.call(REPLICA + "isr.LeaderState", "replicatedEnd", LIST, "iterator", none())),
        rule(
            "The high watermark counts replicas that were proposed and may be in sync",
            "proposal",
            LOSS,
            Mutation.call(REPLICA + "isr.LeaderState", "replicatedEnd", SET, "iterator", none())),
        rule(
            "Nothing is acknowledged while fewer than min.insync.replicas are in sync",
            "proposal",
            LOSS,
            Mutation.body(REPLICA + "isr.Role$Leader", "enough", returning(1)),
            "crash a leader that is alone in sync"));
  }

  private static Mutation followerThatDoesNotFsync() {
    ClassDesc runnable = ClassDesc.of("java.lang.Runnable");
    return Mutation.call(
            REPLICA + "fetcher.LeaderFetcher",
            "take",
            LOG,
            "whenFlushed",
            code -> code.invokeinterface(runnable, "run", TO_VOID).pop2().pop())
        .and(
            Mutation.call(
                REPLICA + "fetcher.LeaderFetcher",
                "round",
                LOG,
                "makeSafe",
                code ->
                    code.invokedynamic(flushSoon())
                        .invokeinterface(
                            LIST, "forEach", MethodTypeDesc.of(ConstantDescs.CD_void, CONSUMER))));
  }

  /** The code of {@code PartitionLog::flushSoon}. */
  private static DynamicCallSiteDesc flushSoon() {
    return DynamicCallSiteDesc.of(
        ConstantDescs.ofCallsiteBootstrap(
            ClassDesc.of("java.lang.invoke.LambdaMetafactory"),
            "metafactory",
            ConstantDescs.CD_CallSite,
            ConstantDescs.CD_MethodType,
            ConstantDescs.CD_MethodHandle,
            ConstantDescs.CD_MethodType),
        "accept",
        MethodTypeDesc.of(CONSUMER),
        MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_Object),
        MethodHandleDesc.ofMethod(Kind.VIRTUAL, LOG, "flushSoon", TO_VOID),
        MethodTypeDesc.of(ConstantDescs.CD_void, LOG));
  }

  // --- what clients are told

  private static List<SafetyRule> replication() {
    return List.of(
        rule(
            "Consumers read no further than the high watermark",
            "fetch",
            "above-watermark",
            Mutation.body(
                REPLICA + "ReplicaReads",
                "end",
                code -> code.aload(0).invokevirtual(VIEW, "logEndOffset", TO_LONG).lreturn())),
        rule(
            "A new leader tells no lower end of a partition than an earlier leader has told",
            "epoch",
            "stale-end|end-back",
            Mutation.body(REPLICA + "ReplicationState", "isSettled", returning(1)),
            "crash a leader whose high watermark is ahead"),
        new SafetyRule(
            "A deletion of records is answered only once every in-sync replica has made it",
            new SafetyRule.Guard(
                "io.barnabas.clusters.replication.DeletedRecordsTest",
                "theNextLeaderDoesNotHaveThem"),
            seed -> true,
            "expected: OFFSET_OUT_OF_RANGE",
            Mutation.body(
                REPLICA + "isr.LeaderState", "deletedTo", code -> code.lload(1).lreturn())));
  }

  // --- in-sync replicas

  private static List<SafetyRule> inSync() {
    ClassDesc change = ClassDesc.of("io.barnabas.metadata.partition.AlterPartition$Change");
    return List.of(
        rule(
            "A proposal that was made for an older state of the partition is refused",
            "proposal",
            "stale-change",
            Mutation.call(
                "io.barnabas.metadata.partition.AlterPartition",
                "checkEpochs",
                change,
                "partitionEpoch",
                code ->
                    // The change is the method's second argument, the partition its first.
                    code.pop().aload(1).invokevirtual(PARTITION, "partitionEpoch", TO_INT)),
            "late proposals"));
  }

  // --- leader epochs, and logs that part

  private static List<SafetyRule> epochs() {
    return List.of(
        rule(
            "A follower cuts its log where the leader's epochs say that they part",
            "epoch",
            ANY,
            Mutation.body(
                REPLICA + "ReplicaReads",
                "divergence",
                code ->
                    code.invokestatic(OPTIONAL, "empty", MethodTypeDesc.of(OPTIONAL)).areturn())),
        rule(
            "A leader answers only requests for its own epoch",
            "epoch",
            ANY,
            Mutation.call(
                REPLICA + "RoleChecks",
                "role",
                ClassDesc.of("java.util.OptionalInt"),
                "orElse",
                code -> code.swap().pop())));
  }

  // --- after a restore

  private static List<SafetyRule> restore() {
    ClassDesc stream = ClassDesc.of("java.util.stream.Stream");
    return List.of(
        SafetyRule.ofTest(
            "After a restore the replica with the newest records leads",
            RestoredClusterTest.class,
            "aNodeThatWasNotRestoredIsComparedToo",
            "to contain exactly",
            Mutation.call(
                "io.barnabas.control.membership.LogComparison",
                "withNewestRecord",
                stream,
                "max",
                code ->
                    code.pop().invokeinterface(stream, "findFirst", MethodTypeDesc.of(OPTIONAL)))));
  }

  // --- groups

  private static List<SafetyRule> groups() {
    return List.of(
        ofGroups(
            "A coordinator remembers nothing that it could not append",
            // Members wait for others that only the coordinator's memory has.
            "groups are settled|lost: |went back|two in one epoch|refused, and there"
                + "|but since then|impossible: UNKNOWN_SERVER_ERROR",
            coordinatorThatRemembersTooMuch(),
            "starve a group's followers"),
        new SafetyRule(
            "A coordinator that cannot load its log for now tries again",
            new SafetyRule.Guard(
                "io.barnabas.clusters.diagnostics.FailingTasksTest",
                "aCoordinatorCannotReadItsState"),
            seed -> true,
            "task=COORDINATOR_LOADS, [^,]*, failedAttempts=1, failures=\\[]",
            coordinatorThatGivesUp()),
        ofGroups(
            "A member commits only in the present generation of its group",
            "commit, ",
            Mutation.body(
                "io.barnabas.groups.state.ClassicGroup",
                "commitError",
                code -> code.getstatic(ERRORS, "NONE", ERRORS).areturn())),
        ofGroups(
            "A partition is assigned only after its last owner has given it up",
            "was heard of|but since then",
            Mutation.call(
                "io.barnabas.groups.consumer.Reconciliation",
                "removeHeld",
                ClassDesc.of("io.barnabas.groups.consumer.ConsumerGroup"),
                "heldByOthers",
                code -> code.pop2().invokestatic(SET, "of", MethodTypeDesc.of(SET), true))),
        SimulatedBugs.rule(
            "A group returns to the classic protocol only when it knows the names of its topics",
            "was heard of|but since then",
            Mutation.call(
                "io.barnabas.groups.consumer.GroupDowngrade",
                "isDue",
                OPTIONAL,
                "isPresent",
                code -> code.pop().iconst_1()),
            SimulatedBugs.only(
                "mixed group",
                "replace members as their coordinator moves",
                "!crash a group's coordinator",
                "!slow fsyncs")),
        ofGroups(
            "A coordinator answers only what is replicated",
            // The next coordinator may give away what a member was told before.
            "lost: |went back|two in one epoch|refused, and there|but since then",
            Mutation.call(
                "io.barnabas.coordinator.runtime.UnreplicatedStates",
                "add",
                ClassDesc.of("java.util.OptionalLong"),
                "isPresent",
                code -> code.pop().iconst_0())));
  }

  private static Mutation coordinatorThatGivesUp() {
    String coordinator = "io.barnabas.coordinator.runtime.PartitionCoordinator";
    return Mutation.call(
        coordinator,
        "load",
        ClassDesc.of("org.apache.kafka.common.errors.ApiException"),
        "getMessage",
        code ->
            code.pop()
                .aload(0)
                .invokevirtual(ClassDesc.of(coordinator), "end", TO_VOID)
                .loadConstant("ended"));
  }

  private static Mutation coordinatorThatRemembersTooMuch() {
    ClassDesc runner = ClassDesc.of("io.barnabas.coordinator.runtime.CommandProcessor");
    ClassDesc attempt = ClassDesc.of("io.barnabas.coordinator.runtime.CommandProcessor$Attempt");
    return Mutation.call(
        "io.barnabas.coordinator.runtime.CommandProcessor",
        "carryOut",
        OPTIONAL,
        "of",
        code ->
            // The attempt is the method's only argument, and the refusal is on the stack.
            code.aload(0)
                .aload(1)
                .getfield(attempt, "state", ConstantDescs.CD_Object)
                .putfield(runner, "state", ConstantDescs.CD_Object)
                .invokestatic(
                    OPTIONAL, "of", MethodTypeDesc.of(OPTIONAL, ConstantDescs.CD_Object)));
  }

  // --- transactions

  private static List<SafetyRule> transactions() {
    return List.of(
        ofTransactions(
            "The marker of one transaction never ends the next one",
            "offsets of|" + WRONG_READ,
            Mutation.body(PRODUCERS, "checkMarker", returning(0))),
        ofTransactions(
            "A coordinator may repeat a marker",
            "a producer begins|producers commit|have compacted|clients end|holds up|are stable",
            refusedRepetition()),
        SimulatedBugs.rule(
            "A transaction begins in a partition only with the word of its coordinator",
            "holds up|have compacted|" + WRONG_READ,
            unaskedCoordinator(),
            SimulatedBugs.only("transactions", "a write after its transaction")),
        ofTransactions(
            "The offsets of a committed transaction count",
            "offsets of",
            Mutation.call(
                "io.barnabas.groups.state.GroupsState",
                "ended",
                OPTIONAL,
                "isPresent",
                code -> code.pop().iconst_0())));
  }

  /** The coordinator is only asked if it is to add the partitions. */
  private static Mutation unaskedCoordinator() {
    ClassDesc batches = ClassDesc.of(VERIFIED);
    ClassDesc told = ClassDesc.of("io.barnabas.api.verification.VerificationErrors");
    ClassDesc map = ClassDesc.of("java.util.IdentityHashMap");
    MethodTypeDesc toBoolean = MethodTypeDesc.of(ConstantDescs.CD_boolean);
    return Mutation.call(
        VERIFIED,
        "ask",
        map,
        "isEmpty",
        code ->
            code.invokevirtual(map, "isEmpty", toBoolean)
                .aload(0)
                .getfield(batches, "told", told)
                .invokevirtual(told, "adds", toBoolean)
                .iconst_1()
                .ixor()
                .ior());
  }

  /** The coordinator hears of an error that it does not know, and tries again for ever. */
  private static Mutation refusedRepetition() {
    ClassDesc refusal = ClassDesc.of("org.apache.kafka.common.errors.InvalidTxnStateException");
    ClassDesc buffer = ClassDesc.of("java.nio.ByteBuffer");
    MethodTypeDesc check =
        MethodTypeDesc.of(
            ConstantDescs.CD_boolean, buffer, ConstantDescs.CD_int, ConstantDescs.CD_int);
    return Mutation.call(
        LOG_PRODUCERS,
        "check",
        ClassDesc.of(PRODUCERS),
        "checkMarker",
        code ->
            code.invokevirtual(ClassDesc.of(PRODUCERS), "checkMarker", check)
                .ifThen(
                    Opcode.IFNE,
                    repeated ->
                        repeated
                            .new_(refusal)
                            .dup()
                            .loadConstant("repeated")
                            .invokespecial(
                                refusal,
                                ConstantDescs.INIT_NAME,
                                MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_String))
                            .athrow())
                .iconst_0());
  }

  // --- code

  private static Consumer<CodeBuilder> returning(int value) {
    return code -> code.loadConstant(value).ireturn();
  }

  /** Nothing to iterate over, in place of a collection. */
  private static Consumer<CodeBuilder> none() {
    ClassDesc iterator = ClassDesc.of("java.util.Iterator");
    return code ->
        code.pop()
            .invokestatic(
                ClassDesc.of("java.util.Collections"),
                "emptyIterator",
                MethodTypeDesc.of(iterator));
  }
}
