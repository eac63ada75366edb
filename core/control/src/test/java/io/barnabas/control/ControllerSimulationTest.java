package io.barnabas.control;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * The controllers of a cluster in the simulated world.
 *
 * <p>{@code -Dsimulation.seeds=100000} runs more seeds than the normal build. {@code
 * -Dsimulation.seed=17} begins with another seed, to repeat a single one.
 */
class ControllerSimulationTest {
  private static final int SEEDS = Integer.getInteger("simulation.seeds", 2_000);
  private static final int FIRST = Integer.getInteger("simulation.seed", 1);

  @Test
  void whateverGoesWrongTheClusterAgreesAndKeepsItsRules() {
    long answered = 0;
    long entries = 0;
    for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
      ClusterSimulation simulation = ClusterSimulation.run(seed);
      answered += simulation.answered();
      entries += simulation.version();
    }
    assertThat(answered / SEEDS).as("a test in which something happens").isGreaterThan(10);
    assertThat(entries / SEEDS).isGreaterThan(10);
  }
}
