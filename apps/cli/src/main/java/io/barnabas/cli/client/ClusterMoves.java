package io.barnabas.cli.client;

import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;

/** {@code barnabas cluster moves}. */
@Command(name = "moves", description = "Show the replicas on their way to other nodes or disks.")
final class ClusterMoves extends ClusterCommand.WithAdmin {
  /** A move under way. */
  private sealed interface Move {
    TopicPartition id();
  }

  private record ToNodes(TopicPartition id, List<Integer> from, List<Integer> to) implements Move {}

  private record ToDisk(TopicPartition id, int node, String directory, long lag) implements Move {}

  @Override
  void run(Admin admin, Output out) {
    List<Move> moves = new ArrayList<>();
    Cluster.await(admin.listPartitionReassignments().reassignments())
        .forEach((id, move) -> moves.add(toNodes(id, move)));
    List<Integer> nodes =
        Cluster.await(admin.describeCluster().nodes()).stream().map(Node::id).toList();
    new TreeMap<>(Cluster.await(admin.describeLogDirs(nodes).allDescriptions()))
        .forEach(
            (node, directories) ->
                directories.forEach(
                    (path, directory) -> moves.addAll(toDisk(node, path, directory))));
    moves.sort(Comparator.comparing(Move::id, PartitionChoice.ORDER));
    if (out.isJson()) {
      out.json(moves.stream().map(ClusterMoves::json).toList());
      return;
    }
    Table table = new Table("TOPIC", ">PARTITION", "MOVES");
    moves.forEach(move -> table.add(move.id().topic(), move.id().partition(), text(move)));
    out.line(moves.isEmpty() ? "No replica is on the move." : table);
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

  private static String text(Move move) {
    return switch (move) {
      case ToNodes nodes -> "from the nodes %s to %s".formatted(ids(nodes.from()), ids(nodes.to()));
      case ToDisk disk ->
          "on node %s to %s, %s behind"
              .formatted(disk.node(), disk.directory(), Amounts.count(disk.lag(), "record"));
    };
  }

  private static String ids(List<Integer> nodes) {
    return nodes.stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  private static Map<String, Object> json(Move move) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("topic", move.id().topic());
    json.put("partition", move.id().partition());
    switch (move) {
      case ToNodes nodes -> {
        json.put("from", nodes.from());
        json.put("to", nodes.to());
      }
      case ToDisk disk -> {
        json.put("node", disk.node());
        json.put("directory", disk.directory());
        json.put("lag", disk.lag());
      }
    }
    return json;
  }
}
