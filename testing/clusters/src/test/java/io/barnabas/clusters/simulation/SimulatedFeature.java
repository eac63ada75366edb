package io.barnabas.clusters.simulation;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * What a feature adds to a {@link Simulation}: its workload, its actions and its part of the model.
 *
 * <p>The constructor runs before the nodes start. It may change their settings and those of the
 * {@link SharedTopic}s, and must not wait. The simulation then calls the methods in the order in
 * which they stand here, each for all features before the next. A method reports a broken rule with
 * an {@link AssertionError} whose first words name the rule.
 */
public interface SimulatedFeature {
  /**
   * A feature that seeds may draw.
   *
   * @param percent of the seeds have it; with 100 it is part of the model
   * @param neverMeets the features and actions that cannot meet it
   * @param percentBeside higher percentages for the seeds that draw another feature, by its name
   */
  record Kind(
      String name,
      int percent,
      Function<Simulation, SimulatedFeature> create,
      Set<String> neverMeets,
      Map<String, Integer> percentBeside) {
    public Kind(String name, int percent, Function<Simulation, SimulatedFeature> create) {
      this(name, percent, create, Set.of());
    }

    public Kind(
        String name,
        int percent,
        Function<Simulation, SimulatedFeature> create,
        Set<String> neverMeets) {
      this(name, percent, create, neverMeets, Map.of());
    }

    /** Only the seed counts, so that this feature stays when the other one is left out. */
    int percentIn(long seed, List<Kind> all) {
      return all.stream()
          .filter(other -> Plan.of(seed).has(other.name, other.percent))
          .mapToInt(other -> percentBeside.getOrDefault(other.name, percent))
          .reduce(percent, Math::max);
    }
  }

  /** The cluster runs, and has no topics yet. */
  default void prepareCluster() {}

  /** The cluster runs and has the shared topics. No client and no fault has begun. */
  default void prepare() {}

  /** Starts the workload with {@link Simulation#startClient}. */
  default void start() {}

  /** The faults and the operator's actions that this feature adds. The seed draws among them. */
  default List<Action> actions() {
    return List.of();
  }

  /**
   * The topics on which the feature has really done its work so far, such as uploading a segment.
   * Only then has it met an action, or another feature on the same topic. Must not wait.
   */
  default Set<String> topicsAtWork() {
    return Set.of();
  }

  /** All actions have ended. Ends the feature's own faults, and finishes what was left half-way. */
  default void heal() {}

  /** The cluster is whole again. Waits until the feature's clients make progress. */
  default void awaitProgress() {}

  /** The clients of {@link Simulation#startClient} have ended. Waits until no work is left. */
  default void awaitRest() {}

  /** Judges the run. {@link Simulation#logs} has the content of the shared topics. */
  default void check() {}

  /** May destroy the cluster or its topics, for example to restore them elsewhere. */
  default void conclude() {}

  /** For the message of a run that has failed: what is stuck, and what was wrong until then. */
  default String state() {
    return "";
  }
}
