package io.barnabas.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.seeds.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The controllers of a cluster in the simulated world. */
@Tag("seeded")
class ControllerSimulationTest {
  private static final Seeds SEEDS = Seeds.scaled(2_000);

  @Test
  void whateverGoesWrongTheClusterAgreesAndKeepsItsRules() {
    long responded = 0;
    long entries = 0;
    for (long seed : SEEDS) {
      ClusterSimulation simulation = ClusterSimulation.run(seed);
      responded += simulation.responded();
      entries += simulation.version();
    }
    if (SEEDS.isFullScale()) {
      assertThat(responded / SEEDS.count())
          .as("a test in which something happens")
          .isGreaterThan(10);
      assertThat(entries / SEEDS.count()).isGreaterThan(10);
    }
  }
}
