package io.barnabas.clusters.simulation.operator;

import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;

/**
 * The sixth rule of the model: after the faults all comes to rest. No folder is left that no
 * replica needs, and the heap's accounts return to their level.
 */
public final class Rest implements SimulatedFeature {
  private final Simulation run;
  private final Nodes nodes;
  private final Leftovers leftovers;

  public Rest(Simulation run) {
    this.run = run;
    nodes = run.nodes();
    leftovers = new Leftovers(run);
  }

  @Override
  public void awaitRest() {
    leftovers.awaitNone();
  }

  /** Some seeds end without the shared topics, whose logs must then give all back. */
  @Override
  public void conclude() {
    if (nodes.running().equals(nodes.ids()) && run.plan().has("delete all topics", 20)) {
      for (SharedTopic topic : run.shared()) {
        nodes.newest().topicByName(topic.name()).ifPresent(run.operator()::awaitDeletion);
      }
      awaitRest();
    }
  }
}
