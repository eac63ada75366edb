package io.barnabas.clusters.simulation.suite;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.Outcome;
import io.barnabas.clusters.simulation.Plan;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.queues.QueueCount;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulation's share of a build. {@link ManySeeds} is for long runs. */
class SimulationTest {
  private static final Seeds SEEDS = Seeds.scaled(800);

  /**
   * What a seed does on average, at least: a third of the usual, or less. Else nothing was at
   * stake.
   */
  private static final Map<String, Double> PER_SEED =
      Map.ofEntries(
          entry("acknowledged batches", 50.0),
          entry("records read", 150.0),
          entry("seeds with streamed records", 0.6),
          entry("returns from a stream to Fetch", 1.0),
          entry("faults after a write to a journal", 0.05),
          entry("commits acknowledged", 8.0),
          entry("commits refused", 0.15),
          entry("transactions committed", 1.5),
          entry("transactions aborted", 1.0),
          entry("compacted values", 0.3),
          entry("compacted tombstones", 0.2),
          entry("remote segments", 2.0),
          entry("reads from the store", 5.0),
          entry("restores", 0.015),
          entry("previewed losses", 0.012),
          entry("copies checked", 3.0),
          entry("planned promotions", 0.02),
          entry("forced promotions", 0.015),
          entry("schema IDs while a node was away", 0.05),
          entry("records with checked schema IDs", 0.1),
          entry("reloads of compacted schemas", 0.008),
          entry("nodes replaced", 0.01),
          entry("moves for BROKER_LOST", 0.2),
          entry("moves for BROKER_FILL", 0.15),
          entry("controller crashes during moves", 0.002),
          entry("alarms demanded of a verdict", 0.04),
          entry("verdicts on a failing task", 0.01),
          entry("verdicts on a stuck producer", 0.025),
          entry("verdicts on a hung consumer", 0.015),
          entry("verdicts on a failing store", 0.005));

  /** The same for each of a queue's counts. Only a few workers reach a deposed leader. */
  private static double perSeed(QueueCount count) {
    return count == QueueCount.FETCHES_AT_DEPOSED_LEADER ? 0 : 0.05;
  }

  @Test
  @Tag("seeded")
  void theModelHoldsAndAllThatCanMeetDoes() {
    Totals totals = new Totals();
    for (long seed : SEEDS) {
      Outcome outcome = Features.run(Plan.of(seed));
      if (totals.add(outcome)) {
        Shrinker.shrink(outcome, Features::run).orThrow();
      }
    }
    assertThat(totals.neverMet()).as("pairs that never met").isEmpty();
    if (SEEDS.isFullScale()) {
      PER_SEED.forEach((what, perSeed) -> require(totals, what, perSeed));
      for (QueueCount count : QueueCount.values()) {
        require(totals, "queue: " + count, perSeed(count));
      }
    }
  }

  private static void require(Totals totals, String what, double perSeed) {
    assertThat(totals.counts().get(what)).as(what).isGreaterThan((long) (perSeed * SEEDS.count()));
  }

  @Test
  @Tag("slow")
  void theSameSeedIsTheSameRun() {
    Plan plan = Plan.of(SEEDS.first(), List.of("with=transactions,queues,tiering,mirror,balancer"));
    Outcome first = Features.run(plan);
    Outcome second = Features.run(plan);
    assertThat(second.story()).isEqualTo(first.story());
    assertThat(second.traceHash()).isEqualTo(first.traceHash());
  }

  /** Fails at one of its actions, whatever else the seed has. */
  private record Fragile(Simulation run) implements SimulatedFeature {
    @Override
    public List<Action> actions() {
      return List.of(
          Action.fault("harmless", 99, () -> true), Action.fault("fatal", 99, this::fail));
    }

    private boolean fail() {
      throw new AssertionError("broken: at " + run.now());
    }
  }

  @Test
  void aFailureIsShrunkToWhatItNeeds() {
    List<SimulatedFeature.Kind> kinds =
        List.of(
            new SimulatedFeature.Kind("idle", 99, _ -> new SimulatedFeature() {}),
            new SimulatedFeature.Kind("fragile", 99, Fragile::new));
    Plan plan = Plan.of(1, List.of("with=no journal,idle,fragile,harmless,fatal"));

    Outcome smallest =
        Shrinker.shrink(Simulation.run(plan, kinds), it -> Simulation.run(it, kinds));

    // Without a producer no journal is ever written.
    assertThat(smallest.drawn()).containsExactly("no journal", "fragile", "fatal");
    assertThat(smallest.story()).last().asString().endsWith("fatal");
  }

  @Test
  void aPairThatManySeedsHadMustHaveMet() {
    Outcome.Pair met = new Outcome.Pair("racks", "crash");
    Set<Outcome.Pair> chances = Set.of(met, new Outcome.Pair("racks", "trim"));
    Totals totals = new Totals();
    for (int seed = 0; seed < 100; seed++) {
      totals.add(
          new Outcome(
              Plan.of(seed),
              List.of(),
              List.of(),
              Map.of(),
              chances,
              Set.of(met),
              0,
              Optional.empty()));
    }
    assertThat(totals.neverMet()).containsExactly("racks and trim");
  }
}
