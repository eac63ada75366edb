package io.barnabas.admin.balance;

import io.barnabas.admin.AdminException;
import io.barnabas.balancer.plan.BalancePlan;
import io.barnabas.balancer.plan.BalancePlan.Broker;
import io.barnabas.balancer.plan.BalancePlan.Goal;
import io.barnabas.balancer.plan.BalancePlan.Move;
import io.barnabas.balancer.plan.BalancePlan.Partition;
import io.barnabas.balancer.plan.BalancePlan.Status;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Plans the moves that empty one broker or change one topic's replication factor. The plans also
 * cover partitions that are already moving.
 */
record ReplicaPlan(List<Broker> brokers, List<Partition> partitions) {
  /**
   * The advice for an operator whose broker cannot be emptied. It does not suggest fewer replicas:
   * with only min.insync.replicas replicas, each restart would stop the writes.
   */
  private static final String INSTEAD =
      " To stop a broker only for a while, use 'barnabas cluster maintenance'. To replace a lost"
          + " one, start a node with the same settings and an empty directory.";

  /**
   * The moves that leave a broker without replicas.
   *
   * @param leaving this broker and others. A partition that moves leaves all of them at once
   * @throws AdminException if a partition has replicas on all brokers
   */
  List<Move> movesToEmptyBroker(int broker, List<Integer> leaving) {
    return moves(
        brokers.stream()
            .map(it -> leaving.contains(it.id()) ? it.with(Status.LEAVING) : it)
            .toList(),
        each -> each.fixed(!each.replicas().contains(broker)),
        Goal.REPLACE);
  }

  /**
   * The moves that give each partition of some topics its topic's number of replicas.
   *
   * @throws AdminException if there are too few brokers
   */
  List<Move> movesToReplicationFactor(Map<String, Integer> countByTopic) {
    return moves(
        brokers,
        each -> {
          Integer count = countByTopic.get(each.id().topic());
          return count == null ? each.fixed(true) : each.fixed(false).withReplicationFactor(count);
        },
        Goal.REPLICATION_FACTOR);
  }

  private List<Move> moves(List<Broker> among, UnaryOperator<Partition> wanted, Goal goal) {
    BalancePlan plan =
        BalancePlan.of(
            among, partitions.stream().map(wanted).toList(), Set.of(goal), Integer.MAX_VALUE);
    if (!plan.unplaced().isEmpty()) {
      throw new AdminException(
          "There is no other broker for a replica of %s. Start another broker first.%s"
              .formatted(plan.unplaced().getFirst(), goal == Goal.REPLACE ? INSTEAD : ""));
    }
    return plan.moves();
  }
}
