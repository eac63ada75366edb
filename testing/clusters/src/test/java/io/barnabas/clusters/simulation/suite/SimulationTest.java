package io.barnabas.clusters.simulation.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.Outcome;
import io.barnabas.clusters.simulation.Plan;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.queues.QueueCount;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulation's share of a build. {@link ManySeeds} is for long runs. */
class SimulationTest {
  private static final Seeds SEEDS = Seeds.scaled(800);

  /** The parts of features that could stop running unnoticed. */
  private static final List<String> AT_LEAST_ONCE =
      Stream.concat(
              Arrays.stream(QueueCount.values()).map(it -> "queue: " + it),
              Stream.of(
                  "remote segments",
                  "reads from the store",
                  "restores",
                  "previewed losses",
                  "copies checked",
                  "planned promotions",
                  "forced promotions",
                  "schema IDs while a node was away",
                  "records with checked schema IDs",
                  "reloads of compacted schemas",
                  "nodes replaced",
                  "moves for BROKER_LOST",
                  "moves for BROKER_FILL",
                  "controller crashes during moves",
                  "alarms demanded of a verdict",
                  "verdicts on a failing task",
                  "verdicts on a stuck producer",
                  "verdicts on a hung consumer",
                  "verdicts on a failing store"))
          .toList();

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
      // Else nothing was at stake.
      Map.of(
              "acknowledged batches", 20.0,
              "records read", 20.0,
              "faults after a write to a journal", 0.02,
              "commits acknowledged", 2.0,
              "commits refused", 0.01,
              "transactions committed", 1.0,
              "transactions aborted", 0.1,
              "compacted values", 0.05,
              "compacted tombstones", 0.01)
          .forEach(
              (what, perSeed) ->
                  assertThat(totals.counts().get(what))
                      .as(what)
                      .isGreaterThan((long) (perSeed * SEEDS.count())));
      for (String what : AT_LEAST_ONCE) {
        assertThat(totals.counts().get(what)).as(what).isPositive();
      }
    }
  }

  @Test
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
