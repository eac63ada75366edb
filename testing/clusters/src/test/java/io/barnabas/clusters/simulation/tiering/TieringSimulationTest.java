package io.barnabas.clusters.simulation.tiering;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.barnabas.world.simulated.seeds.Seeds;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tiered storage under random faults. {@link TieringRun} has the rules. */
class TieringSimulationTest {
  private static final Seeds SEEDS = Seeds.scaled(100);

  @Test
  @Tag("seeded")
  void noAcknowledgedRecordIsLostAndNoOrphanStays() {
    Map<String, Long> totals = new TreeMap<>();
    SEEDS.forEach(seed -> TieringRun.run(seed).addTo(totals));
    if (SEEDS.isFullScale()) {
      assertThat(totals)
          .containsKeys("restores", "deletions", "store faults")
          .doesNotContainValue(0L);
    }
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(longs = {1_803, 2_165, 2_327, 2_453})
  void aHealthyFollowerStaysInSyncWhileItTruncates(long seed) {
    assertThatCode(() -> TieringRun.run(seed)).doesNotThrowAnyException();
  }

  @Test
  void theSameSeedIsTheSameRun() {
    assertThat(TieringRun.run(SEEDS.first())).isEqualTo(TieringRun.run(SEEDS.first()));
  }
}
