package io.barnabas.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Cause;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Random clusters of four to nine brokers; see {@link RandomRun} and {@link MoveRules}. */
@Tag("seeded")
class BalancerSimulationTest {
  @ParameterizedTest(name = "{1}")
  @CsvSource({
    "4341, a drain takes a replica from the rack that needs it back",
    "7229, racks are mended at the cost of a broker that awaits its fill",
    "7567, a drain counts on the rack of a broker that is then lost",
    "10126, a move waits for ever for a lost broker without replicas",
    "11487, a fill brings back what a drain has taken",
    "17762, one new broker gives its share to another",
    "300624, a drain brings back what one new broker has given to another"
  })
  void aSeedThatFoundABugEndsWholeAndAtRest(long seed, String bug) {
    assertThat(new RandomRun(seed).run().moves()).as(bug).isNotEmpty();
  }

  @Test
  void everyRunEndsFullyReplicatedWithoutMoves() {
    Seeds seeds = Seeds.scaled(500);
    Set<Cause.Type> causes = EnumSet.noneOf(Cause.Type.class);
    long moves = 0;
    long failovers = 0;
    for (long seed : seeds) {
      try {
        RandomRun.Outcome outcome = new RandomRun(seed).run();
        outcome.moves().forEach(move -> causes.add(move.cause().type()));
        moves += outcome.moves().size();
        failovers += outcome.failoversDuringMoves();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("Replay with " + Seeds.replayOptions(seed), e);
      }
    }
    System.out.printf(
        "%s seeds, %s moves, %s failovers during moves%n", seeds.count(), moves, failovers);
    if (seeds.isFullScale()) {
      assertThat(failovers).isGreaterThan(seeds.count());
      assertThat(causes)
          .contains(
              Cause.Type.BROKER_LOST,
              Cause.Type.TOO_FEW_REPLICAS,
              Cause.Type.RACK_SPREAD,
              Cause.Type.DISK_USAGE,
              Cause.Type.BROKER_FILL,
              Cause.Type.BALANCE_REQUESTED);
    }
  }
}
