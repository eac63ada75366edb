package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.simulation.tiering.TieringStoreFaultsTest;
import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/** The {@link SafetyRules} of tiered storage. */
final class TieringRules {
  private static final String STATE = "io.barnabas.tiering.state.";
  private static final String UPLOAD = "io.barnabas.tiering.upload.";
  private static final String LOST = "lost|no object is lost|can be read";
  private static final ClassDesc STATUS = ClassDesc.of("io.barnabas.world.tasks.TaskStatus");

  private TieringRules() {}

  static List<SafetyRule> all() {
    return List.of(
        SafetyRule.ofTest(
            "An upload that a sweep has fenced is not committed",
            TieringStoreFaultsTest.class,
            "anUploadThatTheSweepOvertakesIsRepeated",
            LOST,
            Mutation.body(STATE + "SegmentMachine", "checkSession", CodeBuilder::return_)),
        rule(
            "The sweep removes failed uploads",
            "no orphan stays",
            Mutation.body(UPLOAD + "Sweep", "run", CodeBuilder::return_)),
        rule(
            "Retention raises the log start before it deletes objects",
            LOST,
            Mutation.call(
                UPLOAD + "SegmentUploader",
                "expireOldest",
                ClassDesc.of(UPLOAD + "SegmentUploader"),
                "commit",
                code -> code.pop2().pop()),
            "retention"),
        rule(
            "Retention by size counts each byte once",
            "lost records",
            Mutation.call(
                UPLOAD + "TieringPolicy",
                "expired",
                ClassDesc.of(STATE + "LogSummary"),
                "sizeBytes",
                code ->
                    code.invokevirtual(
                            ClassDesc.of(STATE + "LogSummary"),
                            "sizeBytes",
                            MethodTypeDesc.of(ConstantDescs.CD_long))
                        .dup2()
                        .ladd()),
            "retention",
            "retention by size",
            "producer of b"),
        rule(
            "A restored cluster takes no new producer for one of its source",
            "after (a|the) restore",
            keptProducers(),
            "a restore",
            "a trial before the restore"),
        rule(
            "A failing backup is reported",
            "healthy although the store",
            Mutation.call(
                "io.barnabas.tiering.BackgroundTasks",
                "attempt",
                STATUS,
                "failed",
                code ->
                    code.pop()
                        .invokevirtual(
                            STATUS,
                            "isNotDue",
                            MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_String))),
            "the store denies listings for long"));
  }

  /** The counter only passes the source's ids, and the logs remember its producers. */
  private static Mutation keptProducers() {
    String restore = "io.barnabas.tiering.backup.Restore";
    ClassDesc allocated = ClassDesc.of("io.barnabas.metadata.MetadataRecord$ProducerIdsAllocated");
    return Mutation.call(
            restore,
            "nextEra",
            ClassDesc.of(LeaderEpoch.class.getName()),
            "firstOfNextEra",
            CodeBuilder::nop)
        .and(
            Mutation.call(
                restore,
                "lambda$restoreSettingsAndRules$0",
                ClassDesc.of("io.barnabas.metadata.cluster.SkippedEpochsAndIds"),
                "ofProducers",
                code ->
                    code.pop2()
                        .new_(allocated)
                        .dup_x2()
                        .dup_x2()
                        .pop()
                        .invokespecial(
                            allocated,
                            ConstantDescs.INIT_NAME,
                            MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_long))));
  }

  private static SafetyRule rule(String text, String signs, Mutation bug, String... hints) {
    return SimulatedBugs.rule(text, signs, bug, SimulatedBugs.only("tiering", hints));
  }
}
