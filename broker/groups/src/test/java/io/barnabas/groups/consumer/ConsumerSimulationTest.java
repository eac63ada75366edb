package io.barnabas.groups.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.seeds.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Consumer groups where everything fails at random. */
@Tag("seeded")
class ConsumerSimulationTest {
  private static final Seeds SEEDS = Seeds.scaled(200);

  @Test
  void whateverHappens() {
    long commits = 0;
    long refusals = 0;
    for (long seed : SEEDS) {
      try {
        ConsumerSimulation simulation = new ConsumerSimulation(seed);
        simulation.run();
        commits += simulation.commits();
        refusals += simulation.refusals();
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
    if (SEEDS.isFullScale()) {
      // Else nothing would have been at stake.
      assertThat(commits).isGreaterThan(10L * SEEDS.count());
      assertThat(refusals).isGreaterThan(0);
    }
  }
}
