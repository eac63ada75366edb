package io.barnabas.clusters.simulation.suite;

import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/** The rules of the cluster's history, with bugs that {@code EventChecker} must find. */
final class CauseMutations {
  private static final String METADATA = "io.barnabas.metadata.";
  private static final ClassDesc TYPE = ClassDesc.of(METADATA + "Cause$Type");
  private static final ClassDesc CAUSE = ClassDesc.of(METADATA + "Cause");

  private CauseMutations() {}

  private static SafetyRule rule(String text, String signs, Mutation bug) {
    return SimulatedBugs.rule(text, signs, bug, "!features", "!verdict", "crash");
  }

  static List<SafetyRule> all() {
    return List.of(
        rule(
            "A crash is not recorded as a clean restart",
            "wrong cause: .* was restarted,",
            Mutation.body(
                METADATA + "cluster.RegisterBroker",
                "restart",
                code -> code.getstatic(TYPE, "RESTART", TYPE).areturn())),
        rule(
            "A replica that lost its leadership or left the ISR gets the cause that is true of it",
            "wrong cause: Partition",
            Mutation.body(
                METADATA + "partition.ChangeCauses",
                "ofLoss",
                code ->
                    code.getstatic(TYPE, "DISK_FULL", TYPE)
                        .iload(1)
                        .invokestatic(
                            CAUSE, "of", MethodTypeDesc.of(CAUSE, TYPE, ConstantDescs.CD_int))
                        .areturn())),
        rule(
            "Each change of a leader or an ISR has an event",
            "no event",
            Mutation.body(METADATA + "history.PartitionEvents", "change", code -> code.return_())));
  }
}
