package io.barnabas.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.server.simulation.TransactionsRun.Result;
import org.junit.jupiter.api.Test;

/**
 * Transactional producers in a cluster whose nodes, disks, networks and clocks fail, and whose
 * coordinators move: what a transaction wrote counts as a whole or not at all, and in the end no
 * transaction holds readers up. Compaction runs in every seed, also while followers are away and
 * index files get lost.
 *
 * <p>{@code -Dsimulation.seeds=100000} tries more seeds than the normal build; {@code
 * -Dsimulation.first=17} begins at another one.
 */
class TransactionsSimulationTest {
  private static final int SEEDS = Integer.getInteger("simulation.seeds", 1_000);
  private static final int FIRST = Integer.getInteger("simulation.first", 0);

  @Test
  void transactionsCountAsAWholeOrNotAtAll() {
    TransactionTotals totals = new TransactionTotals();
    for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
      totals.add(TransactionsRun.run(seed));
    }
    assertThat(totals.sum(Result::committed)).as("committed").isGreaterThan(3L * SEEDS);
    assertThat(totals.sum(Result::aborted)).as("aborted").isPositive();
    // Single seeds, which are run to look at a failure, may remove nothing.
    assertThat(totals.sum(Result::removedValues))
        .as("values removed")
        .isGreaterThanOrEqualTo(SEEDS / 2);
    assertThat(totals.sum(Result::removedTombstones))
        .as("tombstones removed")
        .isGreaterThanOrEqualTo(SEEDS / 10);
  }

  @Test
  void theSameSeedIsTheSameRun() {
    assertThat(TransactionsRun.run(FIRST)).isEqualTo(TransactionsRun.run(FIRST));
  }
}
