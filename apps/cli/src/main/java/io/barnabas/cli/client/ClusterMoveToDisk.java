package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code barnabas cluster move-to-disk}. */
@Command(
    name = "move-to-disk",
    description = {
      "Begin to move replicas to another data directory of their node. They are served meanwhile.",
      "'barnabas cluster moves' shows how far they are. A move back calls a move off."
    })
final class ClusterMoveToDisk extends ClusterCommand.WithAdmin {
  @Parameters(index = "0", paramLabel = "NODE", description = "The node.id of the broker.")
  private int node;

  @Parameters(
      index = "1",
      paramLabel = "DIRECTORY",
      description = "Where they go, as 'barnabas cluster disks' names it.")
  private String target = "";

  @Option(
      names = "--topic",
      paramLabel = "TOPIC[:PARTITIONS]",
      description = "Only replicas of these partitions, such as words:0,3. May be repeated.")
  private List<String> choices = new ArrayList<>();

  @Option(
      names = "--from",
      paramLabel = "DIRECTORY",
      description = "Only replicas in this directory.")
  private @Nullable String source;

  @Override
  void run(Admin admin, Output out) {
    if (choices.isEmpty() && source == null) {
      throw new InvalidArgumentException("Say which replicas, with --topic, --from or both.");
    }
    Map<TopicPartitionReplica, String> moves = new HashMap<>();
    for (TopicPartition id : chosen(admin)) {
      moves.put(new TopicPartitionReplica(id.topic(), id.partition(), node), target);
    }
    Cluster.await(admin.alterReplicaLogDirs(moves).all());
    if (out.isJson()) {
      out.json(Map.of("movingReplicas", moves.size()));
    } else if (moves.isEmpty()) {
      out.line("Node %s has no such replica in another directory.".formatted(node));
    } else {
      out.line("Began to move %s to %s.".formatted(Amounts.count(moves.size(), "replica"), target));
    }
  }

  private List<TopicPartition> chosen(Admin admin) {
    Brokers.requireRunning(admin, node);
    Map<String, LogDirDescription> directories =
        new TreeMap<>(
            Objects.requireNonNull(
                Cluster.await(admin.describeLogDirs(List.of(node)).allDescriptions()).get(node)));
    requireUsable(directories, target);
    if (source != null) {
      requireUsable(directories, source);
      directories.keySet().retainAll(Set.of(source));
    }
    directories.remove(target);
    // Unfinished copies count, too. For them the request calls the move off.
    Set<TopicPartition> named = PartitionChoice.read(admin, choices);
    return directories.values().stream()
        .flatMap(directory -> directory.replicaInfos().keySet().stream())
        .distinct()
        .filter(id -> choices.isEmpty() || named.contains(id))
        .toList();
  }

  private void requireUsable(Map<String, LogDirDescription> directories, String path) {
    LogDirDescription directory = directories.get(path);
    if (directory == null) {
      throw new AdminException(
          "Node %s has no data directory %s, only %s."
              .formatted(node, path, String.join(" and ", directories.keySet())));
    }
    if (directory.error() != null) {
      throw new AdminException("The disk of %s on node %s has failed.".formatted(path, node));
    }
    if (path.equals(target) && directory.isCordoned()) {
      throw new AdminException(
          "%s takes no replicas, because it is in cordoned.log.dirs.".formatted(path));
    }
  }
}
