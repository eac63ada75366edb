package io.barnabas.admin.balance;

import io.barnabas.admin.client.Reports;
import io.barnabas.admin.cluster.BalancerView;
import io.barnabas.balancer.plan.BalancePlan.Move;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ManagedMove.Pace;
import io.barnabas.reports.balancer.BalancerQuery;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.TopicPartition;

/**
 * Gets an operator's moves done: by the active controller, or by this process if the cluster has no
 * balancer.
 *
 * @param bytesPerSecond the most that each node copies; 0 for no limit
 * @param atOnce how many partitions move at a time
 * @param progress takes each line about the progress
 */
public record MoveExecutor(
    Admin admin, Reports reports, long bytesPerSecond, int atOnce, Consumer<String> progress) {
  /** The usual number of partitions that move at a time. */
  public static final int AT_ONCE = 10;

  /**
   * What a command wants.
   *
   * @param planner makes the moves that are left to do
   * @param concerns selects the moves under way that the command waits for
   */
  record Task(
      Cause cause,
      Function<BalanceInput, List<Move>> planner,
      BiPredicate<TopicPartition, PartitionReassignment> concerns) {}

  /**
   * The moves of one plan.
   *
   * @param underWay the moves that had begun or were queued before
   */
  public record Round(List<Move> moves, Map<TopicPartition, PartitionReassignment> underWay) {}

  BalanceInput input() {
    return BalanceInput.read(admin, reports);
  }

  /** Waits until the moves are made. */
  void run(Task task, Round first) {
    if (BalancerView.read(reports, BalancerQuery.page(0, 0)).isEmpty()) {
      BalanceExecution.of(admin, bytesPerSecond, progress).move(first, task.concerns(), atOnce);
      return;
    }
    new QueuedExecution(new RemoteBalancer(reports, new Pace(bytesPerSecond, atOnce)), progress)
        .run(
            task,
            first,
            () -> {
              BalanceInput input = input();
              return new Round(task.planner().apply(input), input.moving());
            });
  }
}
