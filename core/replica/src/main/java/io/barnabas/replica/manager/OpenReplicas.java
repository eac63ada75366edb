package io.barnabas.replica.manager;

import io.barnabas.log.LogDirectory;
import io.barnabas.log.directory.DataDirectory;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.Replica;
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
 * The replicas that are open and in service on this node. They get their roles from each metadata
 * image on threads that open, delete and fsync no logs, so a new leader does not wait for work on
 * other partitions. Thread-safe.
 */
final class OpenReplicas {
  private final Fetchers fetchers;
  private final ReplicaWaits waits;
  private final Map<TopicIdPartition, Replica> replicas = new ConcurrentHashMap<>();

  /**
   * For each closed replica that may be reopened, the leader epoch in which one of its ISR
   * proposals may still take effect.
   */
  private final Map<TopicIdPartition, Integer> unresolvedProposalEpochs = new ConcurrentHashMap<>();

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

  /** Returns a live view of the open replicas. */
  Collection<Replica> replicas() {
    return Collections.unmodifiableCollection(replicas.values());
  }

  Optional<Replica> replica(TopicIdPartition id) {
    return Optional.ofNullable(replicas.get(id));
  }

  /**
   * Passes a newer metadata image to the open replicas of one data directory. The future completes
   * when they have their roles from it.
   */
  CompletableFuture<Void> accept(ClusterImage image, LogDirectory directory) {
    return rolesOf(directory).accept(image);
  }

  private DirectoryRoles rolesOf(DataDirectory directory) {
    return Objects.requireNonNull(byDirectory.get(directory), "one of this node's");
  }

  void serve(Replica replica) {
    replicas.put(replica.id(), replica);
    fetchers.follow(replica);
    rolesOf(replica.log().directory()).add(replica);
    waits.onOpened(replica.id());
  }

  /** Closes a replica and removes it from service. It may be opened again later. */
  void closeAndRemove(Replica replica) {
    replicas.remove(replica.id(), replica);
    // The replica is closed first, so that no thread that still refers to it can make it follow its
    // leader again.
    replica.close();
    fetchers.stopFollowing(replica.id());
    unresolvedProposalEpochs.put(replica.id(), replica.replication().unresolvedProposalEpoch());
  }

  /**
   * Returns the leader epoch in which an ISR proposal of a closed replica may still take effect, or
   * -1 if there is none.
   */
  int unresolvedProposalEpoch(TopicIdPartition id) {
    return unresolvedProposalEpochs.getOrDefault(id, -1);
  }

  void forgetReplica(TopicIdPartition id) {
    unresolvedProposalEpochs.remove(id);
  }

  void stop() {
    byDirectory.values().forEach(DirectoryRoles::stop);
  }

  /** Closes all replicas. Call {@link #stop} first, so that no role change is running. */
  void closeAll() {
    replicas.values().forEach(Replica::close);
    replicas.clear();
  }
}
