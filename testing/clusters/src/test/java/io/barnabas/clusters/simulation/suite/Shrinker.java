package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.simulation.Outcome;
import io.barnabas.clusters.simulation.Plan;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Leaves out of a failing plan all that its failure does not need. */
final class Shrinker {
  /** Each omission changes the order of threads, so a smaller plan may need several tries. */
  private static final int SHUFFLES = 3;

  private Shrinker() {}

  /** The smallest plan found that fails in the same way, with its story. */
  static Outcome shrink(Outcome failed, Function<Plan, Outcome> run) {
    String kind = failed.failure().orElseThrow().kind();
    Outcome smallest = failed;
    for (int before = Integer.MAX_VALUE; smallest.drawn().size() < before; ) {
      before = smallest.drawn().size();
      for (String name : smallest.drawn()) {
        Plan plan = smallest.plan();
        if (smallest.drawn().contains(name)) {
          smallest =
              IntStream.range(plan.shuffle(), plan.shuffle() + SHUFFLES)
                  .mapToObj(shuffle -> run.apply(plan.without(name).shuffled(shuffle)))
                  .filter(it -> it.failure().filter(each -> each.kind().equals(kind)).isPresent())
                  .findFirst()
                  .orElse(smallest);
        }
      }
    }
    return smallest;
  }
}
