package io.barnabas.admin.balance;

import io.barnabas.admin.AdminException;
import io.barnabas.balancer.plan.BalancePlan.Move;
import io.barnabas.metadata.Cause;
import java.util.List;
import java.util.function.Function;

/** A topic with its new replication factor. */
public record ReplicationChange(String topic, int replicas, int changedPartitions) {
  /** Adds or removes replicas, and waits until the new ones are in the ISR. */
  public static ReplicationChange run(MoveExecutor executor, String name, int count) {
    BalanceInput input = executor.input();
    if (input.partitions().stream().noneMatch(each -> each.id().topic().equals(name))) {
      throw new AdminException("There is no topic %s.".formatted(name));
    }
    Function<BalanceInput, List<Move>> planner =
        now -> new ReplicaPlan(now.brokers(), now.partitions()).withCount(name, count);
    List<Move> moves = planner.apply(input);
    executor.run(
        new MoveExecutor.Task(
            Cause.of(Cause.Type.REPLICAS_REQUESTED), planner, (id, _) -> id.topic().equals(name)),
        new MoveExecutor.Round(moves, input.moving()));
    return new ReplicationChange(name, count, moves.size());
  }
}
