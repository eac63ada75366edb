package io.barnabas.clusters.simulation.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.queues.QueueTotals.Count;
import io.barnabas.world.simulated.seeds.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Queues in a cluster whose leaders and coordinators fail. {@link QueueHistory} has the rules. */
class QueuesSimulationTest {
  private static final Seeds SEEDS = Seeds.scaled(100);

  @Test
  @Tag("seeded")
  void eachRecordIsAcceptedOrADeadLetterAndHasOneHolderAtATime() {
    QueueTotals totals = new QueueTotals();
    SEEDS.forEach(seed -> totals.add(QueuesRun.run(seed)));
    if (SEEDS.isFullScale()) {
      assertThat(totals.perSeed(Count.ACCEPTED)).as("%s", totals).isGreaterThan(50);
      for (Count what : Count.values()) {
        assertThat(totals.perSeed(what)).as("%s, %s", what, totals).isGreaterThan(0.05);
      }
    }
  }

  @Test
  void aWriteThatArrivesAfterTheWorkersHaveEndedIsNotLost() {
    assertThat(QueuesRun.run(2526).counts()).containsKey(Count.RECORDS);
  }

  @Test
  void deadLettersKeepTheirCauseWhenStateWritesPileUp() {
    assertThat(QueuesRun.run(9538).counts()).containsKey(Count.RECORDS);
  }

  @Test
  void theSameSeedIsTheSameRun() {
    assertThat(QueuesRun.run(SEEDS.first())).isEqualTo(QueuesRun.run(SEEDS.first()));
  }
}
