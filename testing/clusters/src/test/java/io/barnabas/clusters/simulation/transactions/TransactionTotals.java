package io.barnabas.clusters.simulation.transactions;

import io.barnabas.clusters.simulation.transactions.TransactionsRun.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** What happened in the seeds of {@link TransactionsRun} that passed. */
public final class TransactionTotals {
  private final List<Result> results = new ArrayList<>();

  public void add(Result result) {
    results.add(result);
  }

  long sum(ToLongFunction<Result> count) {
    return results.stream().mapToLong(count).sum();
  }

  @Override
  public String toString() {
    return ("%s seeds passed, each after compaction on all replicas of a partition: %s transactions"
            + " committed, %s aborted; compaction removed %s committed values and %s tombstones,"
            + " in %s of the seeds")
        .formatted(
            results.size(),
            sum(Result::committed),
            sum(Result::aborted),
            sum(Result::removedValues),
            sum(Result::removedTombstones),
            sum(each -> Long.signum(each.removedValues() + each.removedTombstones())));
  }
}
