package io.barnabas.admin.balance;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.Brokers;
import io.barnabas.admin.topics.PartitionOffsets;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.TopicPartition;

/** A move of a partition's replicas that is under way. */
public sealed interface ReplicaMove {
  TopicPartition id();

  /** A reassignment to other brokers. */
  record ToNodes(@Json.Inline TopicPartition id, List<Integer> from, List<Integer> to)
      implements ReplicaMove {}

  /** A move to another data directory of the same broker. Its lag counts records. */
  record ToDisk(@Json.Inline TopicPartition id, int node, String directory, long lag)
      implements ReplicaMove {}

  /** All moves, by topic and partition. */
  static List<ReplicaMove> list(Admin admin) {
    List<ReplicaMove> moves = new ArrayList<>();
    Blocking.await(admin.listPartitionReassignments().reassignments())
        .forEach((id, move) -> moves.add(toNodes(id, move)));
    Brokers.logDirs(admin)
        .forEach(
            (node, directories) ->
                directories.forEach(
                    (path, directory) -> moves.addAll(toDisk(node, path, directory))));
    moves.sort(Comparator.comparing(ReplicaMove::id, PartitionOffsets.ORDER));
    return moves;
  }

  private static ToNodes toNodes(TopicPartition id, PartitionReassignment move) {
    return new ToNodes(
        id,
        move.replicas().stream().filter(node -> !move.addingReplicas().contains(node)).toList(),
        move.replicas().stream().filter(node -> !move.removingReplicas().contains(node)).toList());
  }

  private static List<ToDisk> toDisk(int node, String path, LogDirDescription directory) {
    return directory.replicaInfos().entrySet().stream()
        .filter(replica -> replica.getValue().isFuture())
        .map(replica -> new ToDisk(replica.getKey(), node, path, replica.getValue().offsetLag()))
        .toList();
  }
}
