package io.barnabas.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Cause;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random clusters of four to nine brokers; see {@link RandomRun} and {@link MoveRules}. */
@Tag("seeded")
class BalancerSimulationTest {
  /** While a broker was away, a drain took a replica from the rack that later needed it back. */
  @Test
  void aDrainDoesNotUndoTheSpreadOverRacksThatIsStillToCome() {
    assertThat(new RandomRun(4341).run().moves())
        .extracting(move -> move.cause().type())
        .contains(Cause.Type.RACK_SPREAD);
  }

  /**
   * The racks were mended at the cost of a new broker, which its fill then gave the replica back.
   */
  @Test
  void aBrokerThatAwaitsItsFillKeepsItsReplicasWhenRacksAreMended() {
    assertThat(new RandomRun(7229).run().moves())
        .extracting(move -> move.cause().type())
        .contains(Cause.Type.RACK_SPREAD, Cause.Type.BROKER_FILL);
  }

  @Test
  void everyRunEndsWholeAndAtRest() {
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
