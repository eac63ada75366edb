package io.barnabas.clusters.simulation.suite;

import io.barnabas.balancer.voters.VoterSpread;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.util.List;

/** The {@link SafetyRules} of the balancer: automation does no harm. */
final class BalancerRules {

  private BalancerRules() {}

  static List<SafetyRule> all() {
    return List.of(
        rule(
            "The balancer spreads no replica while only some brokers have a rack",
            "racks that are half introduced",
            Mutation.replaceBody("balancer.plan.PlannedCluster", "knowsRacks", "return true;")
                .and(Mutation.replace("balancer.plan.PlannedCluster", "orElse(own)", "orElse(-1)")),
            "introduce racks"),
        rule(
            "A replaced voter that returns gets its vote back",
            "the quorum survives less",
            Mutation.replaceBody(VoterSpread.class, "check", ""),
            "a spare controller",
            "a long absence"),
        rule(
            "A new broker does not get a partition's only replica",
            "all copies on new brokers",
            Mutation.replaceBody(
                "balancer.plan.PlannedPartition", "keepsReplicaOnOldBroker", "return true;"),
            "single replicas",
            "a broker joins"));
  }

  private static SafetyRule rule(String text, String signs, Mutation bug, String... hints) {
    return SimulatedBugs.rule(text, signs, bug, SimulatedBugs.only("balancer", hints));
  }
}
