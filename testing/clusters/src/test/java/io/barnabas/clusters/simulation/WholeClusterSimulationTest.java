package io.barnabas.clusters.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.WholeClusterRun.Result;
import io.barnabas.world.simulated.seeds.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A whole cluster through crashes, lost power, bad disks and networks, paused nodes and jumping
 * clocks, while its controller moves, partitions are reassigned and topics are deleted and made
 * again: no client sees what Kafka's protocol does not allow, and in the end all is well again.
 */
class WholeClusterSimulationTest {
  private static final Seeds SEEDS = Seeds.scaled(500);

  @Test
  @Tag("seeded")
  void nothingForbiddenIsSeenAndAllComesTogetherAgain() {
    long acknowledged = 0;
    long read = 0;
    long journalHits = 0;
    for (long seed : SEEDS) {
      Result result = WholeClusterRun.run(seed);
      acknowledged += result.acknowledged();
      read += result.read();
      journalHits += result.journalHits();
    }
    if (SEEDS.isFullScale()) {
      assertThat(acknowledged).as("batches acknowledged").isGreaterThan(20L * SEEDS.count());
      assertThat(read).as("records read").isGreaterThan(20L * SEEDS.count());
      assertThat(journalHits)
          .as("faults after a write to a journal")
          .isGreaterThanOrEqualTo(SEEDS.count() / 50);
    }
  }

  /** In these runs a node's second data directory fails, and only a restart brings it back. */
  @ParameterizedTest
  @ValueSource(longs = {729, 1_497})
  void seedsThatFoundFaults(long seed) {
    assertThat(WholeClusterRun.run(seed).acknowledged()).isPositive();
  }

  @Test
  @Tag("slow")
  @Tag("seeded")
  void theSameSeedIsTheSameRun() {
    for (int moment = 0; moment < AimedFaults.Moment.values().length; moment++) {
      long seed = SEEDS.first() + moment;
      assertThat(WholeClusterRun.run(seed)).isEqualTo(WholeClusterRun.run(seed));
    }
  }
}
