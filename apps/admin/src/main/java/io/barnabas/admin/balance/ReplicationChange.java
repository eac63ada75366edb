package io.barnabas.admin.balance;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.topics.TopicConfigs;
import io.barnabas.admin.units.Amounts;
import io.barnabas.balancer.plan.BalancePlan.Move;
import io.barnabas.metadata.Cause;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;

/** A topic with its new replication factor. */
public record ReplicationChange(String topic, int replicas, int changedPartitions) {
  /** What a restart of a broker would do to a topic with this many replicas; empty if nothing. */
  public static Optional<String> minIsrWarning(Admin admin, String name, int count) {
    return TopicConfigs.read(admin, List.of(name))
        .value(name, TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG)
        .filter(minimum -> count <= Integer.parseInt(minimum))
        .map(minimum ->
            ("With %s and min.insync.replicas=%s, %s refuses %s whenever one of its brokers is"
                    + " down, as in each restart.")
                .formatted(
                    Amounts.count(count, "replica"),
                    minimum,
                    name,
                    name.equals(Topic.GROUP_METADATA_TOPIC_NAME)
                        ? "offset commits"
                        : "writes with acks=all"));
  }

  /**
   * Plans the moves without starting them.
   *
   * @throws AdminException if there are too few brokers
   */
  public static void validate(MoveExecutor executor, String name, int count) {
    BalanceInput input = executor.readBalanceInput();
    new ReplicaPlan(input.brokers(), input.partitions()).movesToReplicationFactor(name, count);
  }

  /** Adds or removes replicas, and waits until the new ones are in the ISR. */
  public static ReplicationChange run(MoveExecutor executor, String name, int count) {
    BalanceInput input = executor.readBalanceInput();
    if (input.partitions().stream().noneMatch(each -> each.id().topic().equals(name))) {
      throw new AdminException("There is no topic %s.".formatted(name));
    }
    Function<BalanceInput, List<Move>> planner =
        now ->
            new ReplicaPlan(now.brokers(), now.partitions()).movesToReplicationFactor(name, count);
    List<Move> moves = planner.apply(input);
    executor.run(
        new MoveExecutor.Task(
            Cause.of(Cause.Type.REPLICAS_REQUESTED), planner, (id, _) -> id.topic().equals(name)),
        new MoveExecutor.Round(moves, input.moving()));
    return new ReplicationChange(name, count, moves.size());
  }
}
