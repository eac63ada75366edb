package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.simulation.schemas.RegistryFeature;
import io.barnabas.schemas.topic.TopicWriter;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.util.List;

/** The {@link SafetyRules} of the schema registry. */
final class RegistryRules {
  private static final String CHANGED = "an ID has changed its schema";

  private RegistryRules() {}

  static List<SafetyRule> all() {
    return List.of(
        SimulatedBugs.rule(
            "A schema's ID is acknowledged only once it is replicated",
            CHANGED + "|the registry refuses|a registered schema is refused",
            Mutation.replaceBody(TopicWriter.class, "awaitReplication", ""),
            SimulatedBugs.only(RegistryFeature.NAME, "crash the registry's leader")),
        SimulatedBugs.rule(
            "The highest schema ID outlasts its records",
            CHANGED,
            Mutation.replace(TopicWriter.class, "after.highestId()", "0"),
            SimulatedBugs.only(RegistryFeature.NAME, "reload the schemas")));
  }
}
