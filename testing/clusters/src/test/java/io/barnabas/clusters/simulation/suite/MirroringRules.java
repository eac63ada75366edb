package io.barnabas.clusters.simulation.suite;

import io.barnabas.log.segment.EpochEnd;
import io.barnabas.replica.ReplicationState;
import io.barnabas.replica.remote.TieredEpochs;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** The {@link SafetyRules} of mirrors. */
public final class MirroringRules {
  private static final String COPY = "io.barnabas.mirror.copy.";
  private static final String PARTITION = COPY + "CopiedPartition";
  private static final ClassDesc PROGRESS = ClassDesc.of(COPY + "CopyProgress");
  private static final ClassDesc RECORDS = ClassDesc.of(MemoryRecords.class.getName());
  private static final ClassDesc BUFFER = ClassDesc.of(ByteBuffer.class.getName());
  private static final MethodTypeDesc OFFSET = MethodTypeDesc.of(ConstantDescs.CD_long);

  private static final ClassDesc CHANGES = ClassDesc.of(Changes.class.getName());

  private MirroringRules() {}

  static List<SafetyRule> all() {
    return Stream.concat(copies().stream(), cutOver().stream()).toList();
  }

  private static List<SafetyRule> copies() {
    return List.of(
        rule(
            "A mirror appends every batch of a response",
            "record skipped|acknowledged write lost|hides committed records",
            appends("lastBatch")),
        rule(
            "A mirror leaves the source's timestamps unchanged",
            "not the source's record|a copy differs",
            appends("stamped")),
        rule(
            "A mirror's log start does not pass the source's",
            "log start beyond|hides committed records",
            Mutation.call(
                PARTITION,
                "followStart",
                PROGRESS,
                "sourceStart",
                code -> code.invokevirtual(PROGRESS, "sourceEnd", OFFSET))),
        rule(
            "A mirror's idle followers stay in sync when it skips to the source's log start",
            "wrong cause",
            Mutation.call(
                "io.barnabas.replica.MirrorReplica",
                "restartAt",
                ClassDesc.of(ReplicationState.class.getName()),
                "appended",
                CodeBuilder::pop),
            "trim before the mirror's first fetch",
            "!plain producer",
            "!copies are deleted",
            "!a name is taken at the mirror",
            "slow fsyncs",
            "!a mirror on one node",
            "!a fault at the mirror",
            "!another fault at the mirror"),
        rule(
            "A tiered source shows a truncation at and below its local start",
            "a copy differs from its source",
            hiddenTruncation(),
            "tiering",
            "unclean elections",
            "elect a replica that is behind",
            "producer of b",
            "the mirror misses a loss",
            "!the source is lost",
            "!force a promotion"),
        rule(
            "A selected topic without a copy is a problem",
            "a selected topic is not copied",
            Mutation.body(
                "io.barnabas.admin.mirror.MirrorView",
                "isNotCopied",
                code -> code.iconst_0().ireturn()),
            "a name is taken at the mirror"));
  }

  private static Mutation hiddenTruncation() {
    String reads = "io.barnabas.replica.TieredReads";
    ClassDesc epochs = ClassDesc.of(TieredEpochs.class.getName());
    MethodTypeDesc search =
        MethodTypeDesc.of(
            SimulatedBugs.OPTIONAL,
            epochs,
            ConstantDescs.CD_int,
            ConstantDescs.CD_long,
            ConstantDescs.CD_long);
    return Mutation.call(
            reads,
            "readFromLocalStart",
            ClassDesc.of(reads),
            "compareWithTiered",
            code -> SimulatedBugs.empty(code.pop2().pop()))
        .and(
            Mutation.call(
                reads,
                "divergedBelow",
                epochs,
                "endOf",
                code -> code.invokestatic(CHANGES, "unsearched", search)));
  }

  private static List<SafetyRule> cutOver() {
    return List.of(
        rule(
            "After a promotion, no new producer gets an id of the source",
            "a new producer has the id",
            Mutation.body(
                "io.barnabas.transactions.ProducerIds", "dropSkipped", CodeBuilder::return_)),
        rule(
            "A planned promotion waits for the source's retention",
            "promoted with another retention",
            Mutation.body(
                "io.barnabas.mirror.control.TopicFollower",
                "obstacle",
                code -> SimulatedBugs.empty(code).areturn()),
            "tiered copies",
            "the source changes its retention",
            "!the source is lost"),
        rule(
            "A promoted log forgets the source's producers",
            "producer writes|acknowledged write lost",
            Mutation.body(
                "io.barnabas.log.producer.ProducerStates", "enterEraOf", CodeBuilder::return_)),
        rule(
            "A forced promotion moves groups back to where their output is complete",
            "a group skips input",
            Mutation.body(
                "io.barnabas.mirror.control.OffsetHistory$Checkpoint",
                "isCompleteFor",
                code -> code.iconst_1().ireturn()),
            "a group moves to the mirror",
            "plain producer",
            "!copies are deleted",
            "!a name is taken at the mirror",
            "force a promotion",
            "the mirror lags before a forced promotion"),
        rule(
            "A forced promotion aborts open transactions",
            "the topics are promoted|each copy catches up",
            Mutation.body(COPY + "Copiers", "abortOpenTransactions", CodeBuilder::return_),
            "transactions",
            "!copies are deleted",
            "force a promotion"));
  }

  private static SafetyRule rule(String text, String signs, Mutation bug, String... hints) {
    return SimulatedBugs.rule(text, signs, bug, SimulatedBugs.only("mirror", hints));
  }

  private static Mutation appends(String change) {
    return Mutation.call(
        PARTITION,
        "append",
        RECORDS,
        "buffer",
        code -> code.invokestatic(CHANGES, change, MethodTypeDesc.of(BUFFER, RECORDS)));
  }

  /** What the planted bugs call. */
  public static final class Changes {
    private Changes() {}

    @SuppressWarnings("unused") // It has the arguments of the call that it replaces.
    public static Optional<EpochEnd> unsearched(
        TieredEpochs epochs, int epoch, long start, long end) {
      return Optional.of(new EpochEnd(epoch, end));
    }

    public static ByteBuffer lastBatch(MemoryRecords fetched) {
      int bytes = fetched.lastBatch().orElseThrow().sizeInBytes();
      return fetched.slice(fetched.sizeInBytes() - bytes, bytes).buffer();
    }

    public static ByteBuffer stamped(MemoryRecords fetched) {
      fetched
          .batches()
          .forEach(batch ->
              batch.setMaxTimestamp(TimestampType.LOG_APPEND_TIME, batch.maxTimestamp() + 1));
      return fetched.buffer();
    }
  }
}
