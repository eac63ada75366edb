package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.simulation.WholeClusterRun;
import io.barnabas.clusters.simulation.groups.GroupsRun;
import io.barnabas.clusters.simulation.mirror.MirrorRun;
import io.barnabas.clusters.simulation.queues.QueueTotals;
import io.barnabas.clusters.simulation.queues.QueuesRun;
import io.barnabas.clusters.simulation.tiering.TieringRun;
import io.barnabas.clusters.simulation.transactions.TransactionTotals;
import io.barnabas.clusters.simulation.transactions.TransactionsRun;
import io.barnabas.world.simulated.seeds.SeedRange;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;

/**
 * Runs many seeds: {@code java ... ManySeeds first count}, of the whole cluster, or with {@code
 * groups}, {@code mirror}, {@code queues}, {@code tiering} or {@code transactions} after that of
 * these. Each seed of {@code transactions} also compacts.
 */
final class ManySeeds {
  private ManySeeds() {}

  /** As {@link SeedRange} takes them, and perhaps of what. */
  @SuppressWarnings("SystemOut")
  public static void main(String[] args) {
    String what = args.length > 2 ? args[2] : "";
    SeedRange seeds = new SeedRange(args);
    switch (what) {
      case "groups" -> seeds.run(GroupsRun::run, System.out);
      case "transactions" -> {
        TransactionTotals totals = new TransactionTotals();
        seeds.run(seed -> totals.add(TransactionsRun.run(seed)), System.out);
        System.out.println(totals);
      }
      case "queues" -> {
        QueueTotals totals = new QueueTotals();
        seeds.run(seed -> totals.add(QueuesRun.run(seed)), System.out);
        System.out.println(totals);
      }
      case "mirror", "tiering" -> {
        LongFunction<MirrorRun.Result> run =
            what.equals("mirror") ? MirrorRun::run : TieringRun::run;
        Map<String, Long> totals = new TreeMap<>();
        seeds.run(seed -> run.apply(seed).addTo(totals), System.out);
        System.out.println(totals);
      }
      default -> seeds.run(WholeClusterRun::run, System.out);
    }
  }
}
