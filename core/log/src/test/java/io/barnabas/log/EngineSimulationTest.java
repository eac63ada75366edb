package io.barnabas.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.seeds.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The log engine under random loads, with kills, power losses, full and failing disks, and flipped
 * bits in the journal. After each start a log has all records that it must have, and no others.
 */
class EngineSimulationTest {
  private static final Seeds SEEDS = Seeds.scaled(2_000);

  @Test
  @Tag("seeded")
  void logsKeepWhatTheyMustWhateverBecomesOfTheMachine() {
    long crashes = 0;
    long compactions = 0;
    long moves = 0;
    long flips = 0;
    for (long seed : SEEDS) {
      Script script = EngineRun.run(seed);
      crashes += script.count(EngineRun.CRASHED);
      compactions += script.count(EngineRun.COMPACTED);
      moves += script.count(EngineRun.MOVED);
      flips += script.count(EngineRun.FLIPPED);
    }
    if (SEEDS.isFullScale()) {
      assertThat(crashes).as("crashes").isGreaterThan(SEEDS.count());
      assertThat(compactions).as("compactions made by hand").isGreaterThan(SEEDS.count() / 5);
      assertThat(flips).as("flipped bits of a journal").isGreaterThan(SEEDS.count() / 8);
      assertThat(moves).as("moves that came to their end").isGreaterThan(SEEDS.count() / 4);
    }
  }

  /**
   * In two of these a half-written batch came back and cost the next segment. In the third a replay
   * made a segment without the earlier ones. In the fourth it wrote behind a refused batch that had
   * come back. In the fifth such a batch fitted the next segment. In the last a torn future log was
   * trusted after a clean shutdown. The others were faults of the model or of the simulated disk.
   */
  @ParameterizedTest
  @ValueSource(
      longs = {22_486, 283_819, 275_033, 60_090, 174, 373_413, 187_456, 15_647, 696, 2_017})
  void seedsThatFoundFaults(long seed) {
    assertThat(EngineRun.run(seed).count(EngineRun.CRASHED)).isPositive();
  }

  @Test
  void theSameSeedIsTheSameRun() {
    assertThat(EngineRun.run(SEEDS.first())).hasToString(EngineRun.run(SEEDS.first()).toString());
  }
}
