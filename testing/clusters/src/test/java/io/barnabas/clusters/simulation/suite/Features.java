package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.simulation.Outcome;
import io.barnabas.clusters.simulation.Plan;
import io.barnabas.clusters.simulation.SimulatedFeature.Kind;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.balancer.BalancerFeature;
import io.barnabas.clusters.simulation.disks.Damage;
import io.barnabas.clusters.simulation.disks.Jbod;
import io.barnabas.clusters.simulation.disks.TwoPassCopy;
import io.barnabas.clusters.simulation.groups.GroupTransactions;
import io.barnabas.clusters.simulation.groups.Groups;
import io.barnabas.clusters.simulation.invariants.Invariants;
import io.barnabas.clusters.simulation.mirror.MirrorFeature;
import io.barnabas.clusters.simulation.operator.CommonFaults;
import io.barnabas.clusters.simulation.operator.NodeActions;
import io.barnabas.clusters.simulation.operator.Rest;
import io.barnabas.clusters.simulation.operator.TopicActions;
import io.barnabas.clusters.simulation.operator.Trial;
import io.barnabas.clusters.simulation.operator.Upgrade;
import io.barnabas.clusters.simulation.queues.QueuesFeature;
import io.barnabas.clusters.simulation.records.Compaction;
import io.barnabas.clusters.simulation.records.LateProposals;
import io.barnabas.clusters.simulation.records.Racks;
import io.barnabas.clusters.simulation.records.Records;
import io.barnabas.clusters.simulation.records.Retention;
import io.barnabas.clusters.simulation.records.Streams;
import io.barnabas.clusters.simulation.records.WeakTopic;
import io.barnabas.clusters.simulation.schemas.RegistryFeature;
import io.barnabas.clusters.simulation.security.Acls;
import io.barnabas.clusters.simulation.tiering.TieringFeature;
import io.barnabas.clusters.simulation.transactions.Transactions;
import io.barnabas.clusters.simulation.verdict.VerdictFeature;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All features that a seed may draw. They are built and called in this order. */
public final class Features {
  /**
   * These work on the main topic only, which is never weakened: they rely on records that no
   * replica may lose.
   */
  private static final Set<String> OF_MAIN =
      Set.of("queues", Compaction.NAME, Damage.NAME, "Kafka's offsets");

  /** A topic that may lose a marker may show aborted records, so it gets no transactions either. */
  private static final Set<String> OF_SAFE =
      Stream.concat(OF_MAIN.stream(), Stream.of("transactions")).collect(Collectors.toSet());

  /** A single replica has no follower to read from, and no ISR that could change. */
  private static final Set<String> OF_FOLLOWERS =
      Stream.concat(
              OF_MAIN.stream(),
              Stream.of("racks", Streams.NAME, "late proposals", "elect a replica that is behind"))
          .collect(Collectors.toSet());

  static final List<Kind> ALL =
      List.of(
          new Kind("trial", 8, Trial::new),
          new Kind(Upgrade.NAME, 15, Upgrade::new),
          new Kind("one replica", 15, WeakTopic::withOneReplica, OF_FOLLOWERS),
          new Kind("no fsync", 10, WeakTopic::withoutFsync, OF_SAFE),
          // A source that loses records is a mirror's hardest case.
          new Kind(
              "unclean elections",
              10,
              WeakTopic::withUncleanElections,
              OF_SAFE,
              Map.of("mirror", 40)),
          // A compacted topic cannot be tiered, and the model cannot judge its retention.
          new Kind(Compaction.NAME, 25, Compaction::new, Set.of("tiering", "retention")),
          new Kind("retention", 20, Retention::new),
          new Kind(Jbod.NAME, 15, Jbod::new),
          new Kind("racks", 15, Racks::new, Set.of("introduce racks")),
          new Kind("Kafka's offsets", 4, GroupTransactions::new, Set.of(Jbod.NAME)),
          new Kind("ACLs", 10, Acls::new),
          new Kind("transactions", 35, Transactions::new),
          new Kind("classic group", 12, run -> new Groups(run, Groups.Protocols.CLASSIC)),
          new Kind("consumer group", 12, run -> new Groups(run, Groups.Protocols.CONSUMER)),
          new Kind("streams group", 6, run -> new Groups(run, Groups.Protocols.STREAMS)),
          new Kind("mixed group", 12, run -> new Groups(run, Groups.Protocols.BOTH)),
          new Kind(Damage.NAME, 15, Damage::new),
          new Kind(TwoPassCopy.NAME, 10, TwoPassCopy::new),
          new Kind("late proposals", 20, LateProposals::new),
          new Kind(Streams.NAME, 75, Streams::new),
          new Kind(Invariants.NAME, 100, Invariants::new),
          new Kind("records", 100, Records::new),
          new Kind("faults", 100, CommonFaults::new),
          new Kind("topics", 100, TopicActions::new),
          new Kind("queues", 20, QueuesFeature::new),
          // It neither heals a partition's only replica, nor gives it to a new broker.
          new Kind("balancer", 15, BalancerFeature::new, Set.of("one replica")),
          new Kind("mirror", 12, MirrorFeature::new),
          new Kind(RegistryFeature.NAME, 8, RegistryFeature::new),
          new Kind("verdict", 100, VerdictFeature::new),
          new Kind("tiering", 20, TieringFeature::new, Set.of(), Map.of("mirror", 35)),
          new Kind("nodes", 100, NodeActions::new),
          new Kind("rest", 100, Rest::new));

  private static final int MOST_TRIES = 10;

  private Features() {}

  /**
   * The name {@code features} in {@code without} stands for all that {@code with} does not name.
   */
  static Plan plan(long seed, List<String> options) {
    Plan plan = Plan.of(seed, options);
    for (Kind kind : plan.without().contains("features") ? ALL : List.<Kind>of()) {
      plan =
          kind.percent() == 100 || plan.with().contains(kind.name())
              ? plan
              : plan.without(kind.name());
    }
    return plan;
  }

  static Outcome run(Plan plan) {
    return Simulation.run(plan, ALL);
  }

  /**
   * The seeds that draw by themselves what the hints of a planted bug would give them, whatever
   * further features they have. Only a run asks for the names, so this takes one run or a few.
   *
   * @param options as for {@link #guard}
   */
  public static LongPredicate seedsLike(String options) {
    List<String> hints = List.of(options.split(";"));
    Plan hinted = Plan.of(0, hints);
    Set<String> names = new TreeSet<>(hinted.with());
    names.addAll(hinted.without());
    names.remove("features");
    ALL.stream().filter(kind -> kind.percent() == 100).map(Kind::name).forEach(names::remove);
    Map<String, Predicate<Plan>> draws = new HashMap<>();
    for (int seed = 0; !draws.keySet().containsAll(names); seed++) {
      if (seed == MOST_TRIES) {
        names.removeAll(draws.keySet());
        throw new IllegalStateException("No run asks for the hints " + names);
      }
      draws.putAll(Simulation.draws(plan(seed, hints), ALL));
    }
    draws.keySet().retainAll(names);
    return seed ->
        draws.entrySet().stream()
            .allMatch(
                it -> it.getValue().test(Plan.of(seed)) == hinted.with().contains(it.getKey()));
  }

  /**
   * Runs a seed, as the guard of a planted bug.
   *
   * @param options those of its plan, with semicolons between them
   * @throws AssertionError if something was wrong
   */
  public static void guard(long seed, String options) {
    run(plan(seed, List.of(options.split(";")))).orThrow();
  }
}
