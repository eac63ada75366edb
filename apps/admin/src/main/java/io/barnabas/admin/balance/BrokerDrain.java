package io.barnabas.admin.balance;

import io.barnabas.admin.client.Brokers;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.admin.units.Amounts;
import io.barnabas.balancer.plan.BalancePlan.Move;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.cluster.UnregisterBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.config.ConfigResource;

/** Brokers that were emptied, and take no new replicas. They keep running. */
public record BrokerDrain(List<Integer> nodes, int movedPartitions) {
  public BrokerDrain {
    nodes = List.copyOf(nodes);
  }

  /** Whether brokers may be stopped for good, with a sentence for each reason why not. */
  public record Readiness(List<Integer> nodes, boolean isReady, List<String> reasons) {}

  /** Cordons the brokers, and moves their replicas to others. May be repeated. */
  public static BrokerDrain run(MoveExecutor executor, List<Integer> ids) {
    Admin admin = executor.admin();
    BalanceInput before = executor.input();
    // If too few brokers would remain, this refuses before anything has changed.
    for (int id : ids) {
      var _ = planner(id, ids).apply(before);
    }
    for (int id : ids) {
      if (Brokers.runs(admin, id)) {
        ResourceSettings.ofNode(admin, ConfigResource.Type.BROKER, id)
            .alter(admin, Map.of(UnregisterBroker.CORDONED_LOG_DIRS, "*"), List.of());
      }
    }
    int moved = 0;
    for (int id : ids) {
      moved += empty(executor, executor.input(), id, ids);
    }
    return new BrokerDrain(ids, moved);
  }

  /**
   * Moves a broker's replicas to brokers that are not leaving.
   *
   * @return how many partitions the first plan had
   */
  static int empty(MoveExecutor executor, BalanceInput input, int id, List<Integer> leaving) {
    Function<BalanceInput, List<Move>> planner = planner(id, leaving);
    List<Move> moves = planner.apply(input);
    executor
        .progress()
        .accept(
            "%s to be copied to other brokers."
                .formatted(Amounts.countIs(moves.size(), "partition")));
    executor.run(
        new MoveExecutor.Task(
            Cause.of(Cause.Type.REMOVAL_REQUESTED, id),
            planner,
            (_, way) -> way.replicas().contains(id)),
        new MoveExecutor.Round(moves, input.moving()));
    return moves.size();
  }

  private static Function<BalanceInput, List<Move>> planner(int id, List<Integer> leaving) {
    return now -> new ReplicaPlan(now.brokers(), now.partitions()).without(id, leaving);
  }

  /** Asks whether the brokers are drained. */
  public static Readiness check(Admin admin, Reports reports, List<Integer> ids) {
    Map<Integer, Map<String, LogDirDescription>> running = Brokers.logDirs(admin);
    BalanceInput input = BalanceInput.read(admin, reports);
    List<String> reasons = new ArrayList<>();
    for (int id : ids) {
      long replicas = input.replicasOn(id);
      if (replicas > 0) {
        reasons.add("Node %s has %s.".formatted(id, Amounts.count(replicas, "replica")));
      } else if (running.getOrDefault(id, Map.of()).values().stream()
          .anyMatch(each -> each.error() == null && !each.isCordoned())) {
        reasons.add("Node %s is not cordoned, so it may get new replicas.".formatted(id));
      }
    }
    return new Readiness(ids, reasons.isEmpty(), List.copyOf(reasons));
  }
}
