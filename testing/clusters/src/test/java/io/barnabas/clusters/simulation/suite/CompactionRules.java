package io.barnabas.clusters.simulation.suite;

import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/** The {@link SafetyRules} of compaction and of index files. */
final class CompactionRules {
  private static final String COMPACTION = "io.barnabas.log.compaction.";

  private CompactionRules() {}

  static List<SafetyRule> all() {
    return List.of(
        ofAbsences(
            "An abort leaves the transaction index before its marker is emptied",
            SafetyRules.WRONG_READ,
            entryOfEmptiedMarker()),
        ofAbsences(
            "A tombstone stays until all replicas have compacted past it",
            "deleted key",
            Mutation.body(
                "io.barnabas.replica.CompactedEnds",
                "ofOthers",
                code -> code.loadConstant(Long.MAX_VALUE).lreturn())),
        SimulatedBugs.rule(
            "A lost transaction index is rebuilt from the batches",
            "aborted read|torn",
            Mutation.body(
                "io.barnabas.log.producer.TransactionIndexLoader", "scan", CodeBuilder::return_),
            "!features",
            "!verdict",
            "transactions",
            "lose index files"));
  }

  private static SafetyRule ofAbsences(String text, String signs, Mutation bug) {
    return SimulatedBugs.rule(
        text, signs, bug, "!features", "!verdict", "transactions", "compaction", "aimed absence");
  }

  private static Mutation entryOfEmptiedMarker() {
    ClassDesc buffer = ClassDesc.of("java.nio.ByteBuffer");
    return Mutation.call(
        COMPACTION + "SegmentRewriter",
        "take",
        ClassDesc.of(COMPACTION + "CleanedBatches"),
        "endedBatches",
        code ->
            code.pop()
                .aload(0)
                .getfield(ClassDesc.of(COMPACTION + "SegmentRewriter"), "collected", buffer)
                .aload(2)
                .invokestatic(
                    ClassDesc.of(OldCleaner.class.getName()),
                    "keepsIndexEntry",
                    MethodTypeDesc.of(ConstantDescs.CD_boolean, buffer, buffer)));
  }
}
