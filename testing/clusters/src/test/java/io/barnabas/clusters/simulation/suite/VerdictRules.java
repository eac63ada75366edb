package io.barnabas.clusters.simulation.suite;

import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/** The {@link SafetyRules} of {@code cluster status} and {@code explain}. */
final class VerdictRules {
  private static final String EVIDENCE = "io.barnabas.admin.explain.group.GroupEvidence";
  private static final String VIEW = "io.barnabas.admin.cluster.ClusterView";

  private VerdictRules() {}

  static List<SafetyRule> all() {
    MethodTypeDesc time = MethodTypeDesc.of(ConstantDescs.CD_long);
    return List.of(
        SimulatedBugs.rule(
            "A stuck group is not healthy under a new coordinator",
            "healthy although a consumer hangs",
            Mutation.body(
                EVIDENCE,
                "changedMs",
                code ->
                    code.aload(0)
                        .invokevirtual(ClassDesc.of(EVIDENCE), "sampledSinceMs", time)
                        .lreturn()),
            "!features",
            "a hung consumer",
            "its coordinator moves"),
        SimulatedBugs.rule(
            "A cluster with a silent broker is not healthy",
            "healthy although a producer",
            Mutation.body(
                VIEW,
                "isHealthy",
                code ->
                    code.aload(0)
                        .invokevirtual(
                            ClassDesc.of(VIEW),
                            "showsNoProblem",
                            MethodTypeDesc.of(ConstantDescs.CD_boolean))
                        .ireturn()),
            "!features",
            "a lasting outage",
            "a leader is deaf to clients",
            "no journal"),
        SimulatedBugs.rule(
            "A task that keeps failing is reported",
            "healthy although a node cannot write",
            Mutation.body(
                "io.barnabas.world.tasks.TaskStatus$Failure",
                "hasLasted",
                code -> code.iconst_0().ireturn()),
            "!features",
            "a node runs out of files",
            "no journal"),
        SimulatedBugs.rule(
            "A cluster whose disks hang is not healthy",
            "healthy although a producer",
            Mutation.body(
                "io.barnabas.admin.cluster.BrokerDisks", "with", code -> code.aload(0).areturn()),
            "!features",
            "a lasting outage",
            "the disks hang",
            "no journal"));
  }
}
