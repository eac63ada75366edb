package io.barnabas.replica.manager;

import io.barnabas.log.LogDirectory;
import io.barnabas.log.directory.DataDirectory;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.Replica;
import io.barnabas.replica.ReplicationState;
import io.barnabas.replica.fetcher.Fetchers;
import io.barnabas.world.World;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicIdPartition;

/**
 * The open replicas, which get their roles and settings from each image. That opens, deletes and
 * fsyncs no log, so new leaders need not wait for other partitions. Thread-safe.
 */
final class OpenReplicas {
  private final Fetchers fetchers;
  private final ReplicaWaits waits;
  private final Map<TopicIdPartition, Replica> replicas = new ConcurrentHashMap<>();

  /** The {@link ReplicationState#epochInDoubt} of closed replicas that may be reopened. */
  private final Map<TopicIdPartition, Integer> epochsInDoubt = new ConcurrentHashMap<>();

  private final Map<DataDirectory, DirectoryRoles> byDirectory = new LinkedHashMap<>();

  OpenReplicas(
      World world, NodeInImage self, Fetchers fetchers, Collection<LogDirectory> directories) {
    this.fetchers = fetchers;
    waits = new ReplicaWaits(world);
    directories.forEach(
        each -> byDirectory.put(each, new DirectoryRoles(world, each, this, self, fetchers)));
  }

  ReplicaWaits waits() {
    return waits;
  }

  /** A live view of the open replicas. */
  Collection<Replica> replicas() {
    return Collections.unmodifiableCollection(replicas.values());
  }

  Optional<Replica> replica(TopicIdPartition id) {
    return Optional.ofNullable(replicas.get(id));
  }

  /** Takes a newer image. Completes when the open replicas of a directory have their roles. */
  CompletableFuture<Void> accept(ClusterImage image, LogDirectory directory) {
    return of(directory).accept(image);
  }

  private DirectoryRoles of(DataDirectory directory) {
    return Objects.requireNonNull(byDirectory.get(directory), "one of this node's");
  }

  void serve(Replica replica) {
    replicas.put(replica.id(), replica);
    fetchers.follow(replica);
    of(replica.log().directory()).add(replica);
    waits.opened(replica.id());
  }

  /** Closes a replica and removes it. It may be opened again. */
  void takeOut(Replica replica) {
    replicas.remove(replica.id(), replica);
    // Closed first, so that no thread that still has the replica can follow its leader again.
    replica.close();
    fetchers.forget(replica.id());
    epochsInDoubt.put(replica.id(), replica.replication().epochInDoubt());
  }

  /** The leader epoch in which a proposal of a closed replica may still take effect, or -1. */
  int epochInDoubt(TopicIdPartition id) {
    return epochsInDoubt.getOrDefault(id, -1);
  }

  void left(TopicIdPartition id) {
    epochsInDoubt.remove(id);
  }

  void stop() {
    byDirectory.values().forEach(DirectoryRoles::stop);
  }

  /** Closes all replicas. Must be called after {@link #stop}. */
  void takeOutAll() {
    replicas.values().forEach(Replica::close);
    replicas.clear();
  }
}
