package io.barnabas.groups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.seeds.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Groups whose members and coordinators fail at random. */
@Tag("seeded")
class GroupSimulationTest {
  private static final Seeds SEEDS = Seeds.scaled(200);

  @Test
  void whateverHappens() {
    long commits = 0;
    for (long seed : SEEDS) {
      try {
        GroupSimulation simulation = new GroupSimulation(seed);
        simulation.run();
        commits += simulation.commits();
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
    if (SEEDS.isFullScale()) {
      // Else nothing would have been at stake.
      assertThat(commits).isGreaterThan(10L * SEEDS.count());
    }
  }
}
