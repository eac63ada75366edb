package io.barnabas.admin.balance;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.topics.TopicConfigs;
import io.barnabas.admin.units.Amounts;
import io.barnabas.balancer.plan.BalancePlan.Move;
import io.barnabas.metadata.Cause;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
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
   * Reads the cluster once, and returns a check that plans the moves for new replica counts by
   * topic, without starting them. The check throws an {@link AdminException} if there are too few
   * brokers.
   */
  public static Consumer<Map<String, Integer>> validator(MoveExecutor executor) {
    BalanceInput input = executor.readBalanceInput();
    return countByTopic -> moves(input, countByTopic);
  }

  /** Adds or removes replicas, and waits until the new ones are in the ISR. */
  public static ReplicationChange run(MoveExecutor executor, String name, int count) {
    return new ReplicationChange(name, count, runAll(executor, Map.of(name, count)));
  }

  /** Changes several topics with one plan, and returns the number of changed partitions. */
  public static int runAll(MoveExecutor executor, Map<String, Integer> countByTopic) {
    BalanceInput input = executor.readBalanceInput();
    Set<String> missing = new TreeSet<>(countByTopic.keySet());
    input.partitions().forEach(each -> missing.remove(each.id().topic()));
    if (!missing.isEmpty()) {
      throw new AdminException("There is no topic %s.".formatted(missing.iterator().next()));
    }
    List<Move> moves = moves(input, countByTopic);
    executor.run(
        new MoveExecutor.Task(
            Cause.of(Cause.Type.REPLICAS_REQUESTED),
            now -> moves(now, countByTopic),
            (id, _) -> countByTopic.containsKey(id.topic())),
        new MoveExecutor.Round(moves, input.moving()));
    return moves.size();
  }

  private static List<Move> moves(BalanceInput input, Map<String, Integer> countByTopic) {
    return new ReplicaPlan(input.brokers(), input.partitions())
        .movesToReplicationFactor(countByTopic);
  }
}
