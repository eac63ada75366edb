package io.barnabas.clusters.simulation.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.transactions.TransactionsRun.Result;
import io.barnabas.world.simulated.seeds.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Transactional producers in a cluster whose nodes, disks, networks and clocks fail, and whose
 * coordinators move: what a transaction wrote counts as a whole or not at all, and in the end no
 * transaction holds readers up. Compaction runs in every seed, also while followers are away and
 * index files get lost.
 */
class TransactionsSimulationTest {
  private static final Seeds SEEDS = Seeds.scaled(500);

  @Test
  @Tag("seeded")
  void transactionsCountAsAWholeOrNotAtAll() {
    TransactionTotals totals = new TransactionTotals();
    for (long seed : SEEDS) {
      totals.add(TransactionsRun.run(seed));
    }
    if (SEEDS.isFullScale()) {
      assertThat(totals.sum(Result::committed)).as("committed").isGreaterThan(3L * SEEDS.count());
      assertThat(totals.sum(Result::aborted)).as("aborted").isPositive();
      assertThat(totals.sum(Result::removedValues))
          .as("values removed")
          .isGreaterThanOrEqualTo(SEEDS.count() / 2);
      assertThat(totals.sum(Result::removedTombstones))
          .as("tombstones removed")
          .isGreaterThanOrEqualTo(SEEDS.count() / 10);
    }
  }

  @ParameterizedTest
  @ValueSource(
      longs = {
        35, // An append that added nothing made an idle follower leave the ISR at the next one.
        3961, // The producers rolled segments faster than the slow disk could fsync them.
        16492 // After one read error a replica never compacted the log again.
      })
  void keptSeedsPass(long seed) {
    assertThat(TransactionsRun.run(seed).committed()).isPositive();
  }

  @Test
  void theSameSeedIsTheSameRun() {
    assertThat(TransactionsRun.run(SEEDS.first())).isEqualTo(TransactionsRun.run(SEEDS.first()));
  }
}
