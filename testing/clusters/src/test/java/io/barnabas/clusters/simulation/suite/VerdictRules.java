package io.barnabas.clusters.simulation.suite;

import io.barnabas.admin.cluster.BrokerDisks;
import io.barnabas.admin.cluster.ClusterView;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import io.barnabas.world.tasks.TaskStatus;
import java.util.List;

/** The {@link SafetyRules} of {@code cluster status} and {@code explain}. */
final class VerdictRules {
  private VerdictRules() {}

  static List<SafetyRule> all() {
    return List.of(
        SimulatedBugs.rule(
            "A stuck group is not healthy under a new coordinator",
            "healthy although a consumer hangs",
            Mutation.replaceBody(
                "admin.explain.group.GroupEvidence",
                "membersChangedMs",
                "return sampledSinceMs();"),
            "!features",
            "a hung consumer",
            "its coordinator moves"),
        SimulatedBugs.rule(
            "A cluster with a silent broker is not healthy",
            "healthy although a producer",
            Mutation.replaceBody(ClusterView.class, "isHealthy", "return showsNoProblem();"),
            "!features",
            "a lasting outage",
            "a leader is deaf to clients",
            "no journal"),
        SimulatedBugs.rule(
            "A task that keeps failing is reported",
            "healthy although a node cannot write",
            Mutation.replace(
                    TaskStatus.class, ">= task.retries().patienceNanos()", ">= Long.MAX_VALUE")
                .and(
                    Mutation.replace(
                        TaskStatus.class, "millis(nanos), true", "millis(nanos), false")),
            "!features",
            "a node runs out of files",
            "no journal"),
        SimulatedBugs.rule(
            "A cluster whose disks hang is not healthy",
            "healthy although a producer",
            Mutation.replaceBody(BrokerDisks.class, "withReports", "return this;"),
            "!features",
            "a lasting outage",
            "the disks hang",
            "no journal"));
  }
}
