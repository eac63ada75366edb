package io.barnabas.clusters.simulation.tiering;

import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.util.List;

/** The {@code SafetyRules} of tiered storage. */
public final class TieringRules {
  private static final String STATE = "io.barnabas.tiering.state.";
  private static final String UPLOAD = "io.barnabas.tiering.upload.";
  private static final String LOST = "lost records|no object is lost";

  private TieringRules() {}

  public static List<SafetyRule> all() {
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
                code -> code.pop2().pop())),
        rule(
            "Retention by size counts each byte once",
            "lost records",
            Mutation.call(
                UPLOAD + "TieringPolicy",
                "expired",
                ClassDesc.of(STATE + "LogSummary"),
                "sizeBytes",
                code -> code.pop().loadConstant(1_000L))));
  }

  private static SafetyRule rule(String text, String signs, Mutation bug) {
    return new SafetyRule(text, TieringRun.class, _ -> true, signs, bug);
  }
}
