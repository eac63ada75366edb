package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.simulation.schemas.RegistryFeature;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.util.List;

/** The {@link SafetyRules} of the schema registry. */
final class RegistryRules {
  private static final String WRITER = "io.barnabas.schemas.topic.TopicWriter";
  private static final String CHANGED = "an ID has changed its schema";

  private RegistryRules() {}

  static List<SafetyRule> all() {
    return List.of(
        SimulatedBugs.rule(
            "A schema's ID is acknowledged only once it is replicated",
            CHANGED + "|the registry refuses|a registered schema is refused",
            Mutation.body(WRITER, "awaitReplication", CodeBuilder::return_),
            SimulatedBugs.only(RegistryFeature.NAME, "crash the registry's leader")),
        SimulatedBugs.rule(
            "The highest schema ID outlasts its records",
            CHANGED,
            Mutation.call(
                WRITER,
                "batch",
                ClassDesc.of("io.barnabas.schemas.state.Registry"),
                "highestId",
                code -> code.pop().iconst_0()),
            SimulatedBugs.only(RegistryFeature.NAME, "reload the schemas")));
  }
}
