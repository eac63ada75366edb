package io.barnabas.clusters.simulation.suite;

import io.barnabas.metadata.cluster.RegisterBroker;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.util.List;

/** The rules of the cluster's history, with bugs that {@code EventChecker} must find. */
final class CauseMutations {
  private CauseMutations() {}

  private static SafetyRule rule(String text, String signs, Mutation bug) {
    return SimulatedBugs.rule(text, signs, bug, "!features", "!verdict", "crash");
  }

  static List<SafetyRule> all() {
    return List.of(
        rule(
            "A crash is not recorded as a clean restart",
            "wrong cause: .* was restarted,",
            Mutation.replaceBody(
                RegisterBroker.class, "restartCause", "return Cause.Type.RESTART;")),
        rule(
            "A replica that lost its leadership or left the ISR gets the cause that is true of it",
            "wrong cause: Partition",
            Mutation.replaceBody(
                "metadata.partition.ChangeCauses",
                "causeOfLoss",
                "return Cause.of(Cause.Type.DISK_FULL, replica);")),
        rule(
            "Each change of a leader or an ISR has an event",
            "no event",
            Mutation.replaceBody("metadata.history.PartitionEvents", "change", "")));
  }
}
