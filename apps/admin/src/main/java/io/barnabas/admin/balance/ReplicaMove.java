package io.barnabas.admin.balance;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.Brokers;
import io.barnabas.admin.cluster.BalancerView;
import io.barnabas.admin.topics.PartitionOffsets;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.TopicPartition;

/** A move of a partition's replicas that is under way, or queued. */
public sealed interface ReplicaMove {
  TopicPartition id();

  /**
   * A reassignment to other brokers.
   *
   * @param balancer its cause and progress, if the active controller carries it out
   */
  record ToNodes(
      @Json.Inline TopicPartition id,
      List<Integer> from,
      List<Integer> to,
      @Json.OmitEmpty Optional<BalancerView.Move> balancer)
      implements ReplicaMove {}

  /**
   * A move of a replica to another data directory of the same broker.
   *
   * @param lag the number of records that the new copy still lacks
   */
  record ToDisk(@Json.Inline TopicPartition id, int node, String directory, long lag)
      implements ReplicaMove {}

  /**
   * Returns all running and queued moves, between brokers and between data directories, sorted by
   * topic and partition.
   */
  static List<ReplicaMove> list(Admin admin, List<BalancerView.Move> managed) {
    Map<TopicPartition, ReplicaMove> toNodes = new HashMap<>();
    Blocking.await(admin.listPartitionReassignments().reassignments())
        .forEach((id, move) -> toNodes.put(id, toNodes(id, move)));
    managed.forEach(
        it -> toNodes.put(it.id(), new ToNodes(it.id(), it.from(), it.to(), Optional.of(it))));
    List<ReplicaMove> moves = new ArrayList<>(toNodes.values());
    Brokers.logDirs(admin)
        .forEach((node, directories) ->
            directories.forEach((path, directory) -> moves.addAll(toDisk(node, path, directory))));
    moves.sort(Comparator.comparing(ReplicaMove::id, PartitionOffsets.ORDER));
    return moves;
  }

  private static ToNodes toNodes(TopicPartition id, PartitionReassignment move) {
    return new ToNodes(
        id,
        move.replicas().stream().filter(node -> !move.addingReplicas().contains(node)).toList(),
        move.replicas().stream().filter(node -> !move.removingReplicas().contains(node)).toList(),
        Optional.empty());
  }

  private static List<ToDisk> toDisk(int node, String path, LogDirDescription directory) {
    return directory.replicaInfos().entrySet().stream()
        .filter(replica -> replica.getValue().isFuture())
        .map(replica -> new ToDisk(replica.getKey(), node, path, replica.getValue().offsetLag()))
        .toList();
  }
}
