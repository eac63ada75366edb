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
 * Executes the replica moves that an operator requests: through the active controller's queue, or
 * from this process if the cluster has no balancer.
 *
 * @param bytesPerSecond the replication throttle of each broker; 0 for no limit
 * @param atOnce how many partitions move at a time
 * @param progress receives each progress line
 */
public record MoveExecutor(
    Admin admin, Reports reports, long bytesPerSecond, int atOnce, Consumer<String> progress) {
  /** The default number of partitions that move at a time. */
  public static final int AT_ONCE = 10;

  public MoveExecutor {
    reports = reports.patient();
  }

  /**
   * The replica moves that one command requests, in a form that can be planned again.
   *
   * @param planner computes the remaining moves from the cluster's current state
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

  BalanceInput readBalanceInput() {
    return BalanceInput.read(admin, reports);
  }

  /**
   * Executes the task's moves, beginning with the given plan, and blocks until they have completed.
   */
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
              BalanceInput input = readBalanceInput();
              return new Round(task.planner().apply(input), input.moving());
            });
  }
}
