package io.barnabas.admin.balance;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.Brokers;
import io.barnabas.admin.topics.PartitionChoice;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;

/**
 * A move of replicas to another data directory of their broker.
 *
 * @param source only replicas in this directory move
 * @param choices only these partitions move, as {@link PartitionChoice} parses them; empty for all
 */
public record DiskMove(int node, String target, Optional<String> source, List<String> choices) {
  public int start(Admin admin) {
    Map<TopicPartitionReplica, String> moves = new HashMap<>();
    for (TopicPartition id : partitionsToMove(admin)) {
      moves.put(new TopicPartitionReplica(id.topic(), id.partition(), node), target);
    }
    Blocking.await(admin.alterReplicaLogDirs(moves).all());
    return moves.size();
  }

  private List<TopicPartition> partitionsToMove(Admin admin) {
    Brokers.requireRunning(admin, node);
    Map<String, LogDirDescription> directories =
        new TreeMap<>(Blocking.await(admin.describeLogDirs(List.of(node)).descriptions(), node));
    requireUsable(directories, target);
    if (source.isPresent()) {
      requireUsable(directories, source.get());
      directories.keySet().retainAll(Set.of(source.get()));
    }
    directories.remove(target);
    // Unfinished copies in other directories count too. For them the request cancels the earlier
    // move.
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
