package io.barnabas.admin.balance;

import io.barnabas.balancer.plan.BalancePlan;
import io.barnabas.metadata.Cause;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * A plan that evens out replicas and preferred leaders, before or after its execution.
 *
 * @param isWhole false if the plan ends at its limit of partitions
 * @param planned the same moves, and those that were under way before
 */
public record Rebalance(
    boolean isExecuted,
    boolean isWhole,
    List<Load> nodes,
    List<Move> moves,
    @Json.Ignore MoveExecutor.Round planned) {
  /**
   * The numbers of replicas and preferred leaders on a broker. The components that end in {@code
   * Then} are the numbers after the planned moves.
   */
  public record Load(
      int node,
      @Json.Ignore Optional<String> rack,
      int replicas,
      int replicasThen,
      int preferredLeaderOf,
      int preferredLeaderOfThen) {}

  /** The move of a partition, with the bytes that it copies. */
  public record Move(
      @Json.Inline TopicPartition id,
      List<Integer> from,
      List<Integer> to,
      long bytes,
      List<String> reasons) {}

  /**
   * Computes a balancing plan that moves at most {@code maxPartitions} partitions, without changing
   * the cluster.
   */
  public static Rebalance plan(MoveExecutor executor, int maxPartitions) {
    BalanceInput input = executor.readBalanceInput();
    BalancePlan plan = plan(executor, input, maxPartitions);
    List<Load> nodes = new ArrayList<>();
    for (int i = 0; i < plan.before().size(); i++) {
      BalancePlan.Load before = plan.before().get(i);
      BalancePlan.Load after = plan.after().get(i);
      nodes.add(
          new Load(
              before.broker(),
              before.rack(),
              before.replicas(),
              after.replicas(),
              before.leaders(),
              after.leaders()));
    }
    List<Move> moves = new ArrayList<>();
    for (BalancePlan.Move move : plan.moves()) {
      moves.add(new Move(move.id(), move.from(), move.to(), move.bytes(), move.reasons()));
    }
    return new Rebalance(
        false, plan.isWhole(), nodes, moves, new MoveExecutor.Round(plan.moves(), input.moving()));
  }

  private static BalancePlan plan(MoveExecutor executor, BalanceInput input, int maxPartitions) {
    return BalancePlan.of(
        input.brokers(),
        input.withTraffic(executor.admin(), executor.reports()).partitions(),
        EnumSet.allOf(BalancePlan.Goal.class),
        maxPartitions);
  }

  /** Returns the number of moves that were already running or queued when the plan was made. */
  public int underWay() {
    return planned.underWay().size();
  }

  /**
   * Executes the plan, and blocks until its moves have completed. If the moves must be planned
   * again, at most {@code maxPartitions} partitions are chosen.
   */
  public Rebalance execute(MoveExecutor executor, int maxPartitions) {
    executor.run(
        new MoveExecutor.Task(
            Cause.of(Cause.Type.BALANCE_REQUESTED),
            input -> plan(executor, input, maxPartitions).moves(),
            (_, _) -> true),
        planned);
    executor
        .progress()
        .accept(
            isWhole
                ? "The cluster is balanced."
                : "The plan is carried out. More could be changed.");
    return new Rebalance(true, isWhole, nodes, moves, planned);
  }
}
