package io.barnabas.clusters.simulation.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.seeds.Seeds;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A mirror between two clusters with faults. {@link MirroredPartition} has the rules. */
class MirrorSimulationTest {
  private static final Seeds SEEDS = Seeds.scaled(50);

  @Test
  @Tag("seeded")
  void eachReplicaIsAPrefixOfTheSourceAndNewProducersLoseNothing() {
    Map<String, Long> totals = new TreeMap<>();
    SEEDS.forEach(seed -> MirrorRun.run(seed).addTo(totals));
    if (SEEDS.isFullScale()) {
      assertThat(totals).containsKeys("planned", "forced", "deletions").doesNotContainValue(0L);
    }
  }

  @Test
  void idleFollowersStayInSyncWhenTheirLeaderSkipsToTheSourcesLogStart() {
    MirrorRun.run(1263);
  }

  @Test
  void aReadDuringATruncationIsNotTakenForSkippedRecords() {
    MirrorRun.run(1833);
  }

  @Test
  void aForcedPromotionAbortsATransactionWhoseRecordsTheSourceHasDeleted() {
    MirrorRun.run(2104);
  }

  @Test
  void theSameSeedIsTheSameRun() {
    assertThat(MirrorRun.run(SEEDS.first())).isEqualTo(MirrorRun.run(SEEDS.first()));
  }

  @Test
  void aReplicaThatWasAheadAtAForcedPromotionTakesTheNewRecords() {
    assertThat(MirrorRun.run(3303).counts()).containsKey("forced");
  }

  @Test
  void producersWriteAfterAPromotionWhenALeadersClockWasFarBehind() {
    assertThat(MirrorRun.run(5307, TimeUnit.HOURS.toMillis(5)).counts())
        .containsKey("corrected clocks");
    assertThat(MirrorRun.run(5526, TimeUnit.HOURS.toMillis(5)).counts())
        .containsKey("corrected clocks");
  }
}
