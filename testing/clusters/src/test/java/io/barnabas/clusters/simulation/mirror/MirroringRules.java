package io.barnabas.clusters.simulation.mirror;

import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** The {@code SafetyRules} of mirrors. */
public final class MirroringRules {
  private static final String COPY = "io.barnabas.mirror.copy.";
  private static final String PARTITION = COPY + "CopiedPartition";
  private static final ClassDesc PROGRESS = ClassDesc.of(COPY + "CopyProgress");
  private static final ClassDesc RECORDS = ClassDesc.of(MemoryRecords.class.getName());
  private static final ClassDesc BUFFER = ClassDesc.of(ByteBuffer.class.getName());
  private static final MethodTypeDesc OFFSET = MethodTypeDesc.of(ConstantDescs.CD_long);

  private MirroringRules() {}

  public static List<SafetyRule> all() {
    return List.of(
        rule(
            "A mirror appends every batch of a response",
            "record skipped|acknowledged write lost",
            appends("lastBatch")),
        rule(
            "A mirror leaves the source's timestamps unchanged",
            "not the source's record",
            appends("stamped")),
        rule(
            "A mirror's log start does not pass the source's",
            "log start beyond",
            Mutation.call(
                PARTITION,
                "followStart",
                PROGRESS,
                "sourceStart",
                code -> code.invokevirtual(PROGRESS, "sourceEnd", OFFSET))),
        rule(
            "A promoted log forgets the source's producers",
            "producer writes|acknowledged write lost",
            Mutation.body(
                "io.barnabas.log.producer.ProducerStates", "enterEraOf", CodeBuilder::return_)),
        rule(
            "A forced promotion aborts open transactions",
            "the topics are promoted",
            Mutation.body(COPY + "Copiers", "abortOpenTransactions", CodeBuilder::return_)));
  }

  private static SafetyRule rule(String text, String signs, Mutation bug) {
    return new SafetyRule(text, MirrorRun.class, seed -> true, signs, bug);
  }

  private static Mutation appends(String change) {
    ClassDesc changes = ClassDesc.of(Changes.class.getName());
    return Mutation.call(
        PARTITION,
        "append",
        RECORDS,
        "buffer",
        code -> code.invokestatic(changes, change, MethodTypeDesc.of(BUFFER, RECORDS)));
  }

  /** What the planted bugs append instead of the fetched batches. */
  public static final class Changes {
    private Changes() {}

    public static ByteBuffer lastBatch(MemoryRecords fetched) {
      int bytes = fetched.lastBatch().orElseThrow().sizeInBytes();
      return fetched.slice(fetched.sizeInBytes() - bytes, bytes).buffer();
    }

    public static ByteBuffer stamped(MemoryRecords fetched) {
      fetched
          .batches()
          .forEach(
              batch ->
                  batch.setMaxTimestamp(TimestampType.LOG_APPEND_TIME, batch.maxTimestamp() + 1));
      return fetched.buffer();
    }
  }
}
