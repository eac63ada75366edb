package io.barnabas.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.server.simulation.TransactionsRun.Result;
import org.junit.jupiter.api.Test;

/**
 * Transactional producers in a cluster whose nodes, disks, networks and clocks fail, and whose
 * coordinators move: what a transaction wrote counts as a whole or not at all, and in the end no
 * transaction holds readers up.
 *
 * <p>{@code -Dsimulation.seeds=100000} tries more seeds than the normal build; {@code
 * -Dsimulation.first=17} begins at another one.
 */
class TransactionsSimulationTest {
  private static final int SEEDS = Integer.getInteger("simulation.seeds", 2_000);
  private static final int FIRST = Integer.getInteger("simulation.first", 0);

  @Test
  void transactionsCountAsAWholeOrNotAtAll() {
    long committed = 0;
    long aborted = 0;
    for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
      Result result = TransactionsRun.run(seed);
      committed += result.committed();
      aborted += result.aborted();
    }
    assertThat(committed).as("transactions committed").isGreaterThan(3L * SEEDS);
    assertThat(aborted).as("transactions aborted").isGreaterThan(0);
  }

  @Test
  void theSameSeedIsTheSameRun() {
    assertThat(TransactionsRun.run(FIRST)).isEqualTo(TransactionsRun.run(FIRST));
  }
}
