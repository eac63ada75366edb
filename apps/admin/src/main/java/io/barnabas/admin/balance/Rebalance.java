package io.barnabas.admin.balance;

import io.barnabas.metadata.balance.BalancePlan;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.TopicPartition;

/**
 * A plan that evens out replicas and preferred leaders, before or after its execution.
 *
 * @param isWhole false if the plan ends at its limit of partitions
 * @param underWay the reassignments that had begun before
 */
public record Rebalance(
    boolean isExecuted,
    boolean isWhole,
    List<Load> nodes,
    List<Move> moves,
    @Json.Ignore Map<TopicPartition, PartitionReassignment> underWay) {
  /** The load of a broker, now and after the moves. */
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

  /** Plans the moves of at most this many partitions. Changes nothing. */
  public static Rebalance plan(Admin admin, int most) {
    BalanceInput input = BalanceInput.read(admin);
    BalancePlan plan =
        BalancePlan.of(
            input.brokers(), input.partitions(), EnumSet.allOf(BalancePlan.Goal.class), most);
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
    return new Rebalance(false, plan.isWhole(), nodes, moves, input.moving());
  }

  /** Executes the plan, this many partitions at a time, and waits for its end. */
  public Rebalance execute(BalanceExecution execution, int atOnce) {
    execution.run(
        moves.stream()
            .map(
                it ->
                    new BalancePlan.Move(
                        it.id(),
                        it.from(),
                        it.to(),
                        BalancePlan.Goal.REPLICAS,
                        -1,
                        it.reasons(),
                        it.bytes()))
            .toList(),
        underWay,
        atOnce);
    return new Rebalance(true, isWhole, nodes, moves, underWay);
  }
}
