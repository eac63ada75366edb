package io.barnabas.groups.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.groups.state.ClassicGroup;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Groups that are converted between the classic and the consumer protocol at random moments. */
@Tag("seeded")
class ConversionSimulationTest {
  private static final Seeds SEEDS = Seeds.scaled(400);

  @Test
  void eachPartitionHasExactlyOneOwner() {
    Set<ClassicGroup.State> converted = EnumSet.noneOf(ClassicGroup.State.class);
    for (long seed : SEEDS) {
      try {
        converted.addAll(ConversionSimulation.run(seed));
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
    if (SEEDS.isFullScale()) {
      assertThat(converted).containsExactly(ClassicGroup.State.values());
    }
  }
}
