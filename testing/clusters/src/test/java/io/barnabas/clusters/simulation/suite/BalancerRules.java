package io.barnabas.clusters.simulation.suite;

import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/** The {@link SafetyRules} of the balancer: automation does no harm. */
final class BalancerRules {
  private static final String PLAN = "io.barnabas.balancer.plan.";

  private static final MethodTypeDesc BOXING =
      MethodTypeDesc.of(ConstantDescs.CD_Integer, ConstantDescs.CD_int);
  private static final MethodTypeDesc OR_ELSE =
      MethodTypeDesc.of(ConstantDescs.CD_Object, ConstantDescs.CD_Object);

  private BalancerRules() {}

  static List<SafetyRule> all() {
    return List.of(
        rule(
            "The balancer spreads no replica while only some brokers have a rack",
            "racks that are half introduced",
            Mutation.body(PLAN + "PlannedCluster", "knowsRacks", code -> code.iconst_1().ireturn())
                .and(
                    Mutation.call(
                        PLAN + "PlannedCluster",
                        ConstantDescs.INIT_NAME,
                        SimulatedBugs.OPTIONAL,
                        "orElse",
                        code ->
                            code.pop()
                                .loadConstant(-1)
                                .invokestatic(ConstantDescs.CD_Integer, "valueOf", BOXING)
                                .invokevirtual(SimulatedBugs.OPTIONAL, "orElse", OR_ELSE))),
            "introduce racks"),
        rule(
            "A replaced voter that returns gets its vote back",
            "the quorum survives less",
            Mutation.body("io.barnabas.balancer.voters.VoterSpread", "check", CodeBuilder::return_),
            "a spare controller",
            "a long absence"),
        rule(
            "A new broker does not get a partition's only replica",
            "all copies on new brokers",
            Mutation.body(
                PLAN + "PlannedPartition", "keepsProvenCopy", code -> code.iconst_1().ireturn()),
            "single replicas",
            "a broker joins"));
  }

  private static SafetyRule rule(String text, String signs, Mutation bug, String... hints) {
    return SimulatedBugs.rule(text, signs, bug, SimulatedBugs.only("balancer", hints));
  }
}
