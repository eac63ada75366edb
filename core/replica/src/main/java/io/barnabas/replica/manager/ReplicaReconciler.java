package io.barnabas.replica.manager;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.LogMove;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.directory.DataDirectory;
import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.Replica;
import io.barnabas.replica.ReplicaContext;
import io.barnabas.replica.Worker;
import io.barnabas.replica.link.DirectoryReporter;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.replica.recovery.BatchSupplier;
import io.barnabas.replica.recovery.ReplicaRecovery;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the replicas on this node match each metadata image, with one {@link DirectoryReconciler}
 * for each data directory, so that a hung disk delays only its own replicas. The first image after
 * a restart is the exception: a partition may be in any directory, so all of them are searched
 * before any replica is opened. Thread-safe.
 */
final class ReplicaReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaReconciler.class);

  private final LogDirectories directories;
  private final ReconcilerContext node;
  private final DirectoryReporter directoryReporter;
  private final BatchSupplier batches;
  private final Map<DataDirectory, DirectoryReconciler> byDirectory = new LinkedHashMap<>();

  ReplicaReconciler(
      World world,
      LogDirectories directories,
      Map<DataDirectory, Worker> workers,
      ReplicaContext context,
      NodeInImage self,
      ReplicaLinks links,
      OpenReplicas roles) {
    this.directories = directories;
    directoryReporter = links.recovery().reporter();
    batches = new BatchSupplier(world, this::locate);
    ReplicaLocations locations =
        new ReplicaLocations(self.nodeId(), directories, directoryReporter);
    node =
        new ReconcilerContext(
            context,
            world.tasks(),
            self,
            roles,
            locations,
            new StrayReplicas(self.nodeId(), directories, locations),
            new ReplicaRecovery(
                world,
                self.nodeId(),
                directories,
                links.recovery(),
                context.image(),
                this::recheckTopic),
            new MissingReplicas(),
            new ReplicaMover(world, roles, context.throttles().moving(), this::swapInCopy));
    for (LogDirectory each : directories.all()) {
      Worker worker = Objects.requireNonNull(workers.get(each), "one for each directory");
      byDirectory.put(
          each,
          new DirectoryReconciler(
              each, worker, new ReplicaOpener(world, worker), node, this::recheckTopic));
    }
  }

  private DirectoryReconciler reconcilerOf(DataDirectory directory) {
    return Objects.requireNonNull(byDirectory.get(directory), "one of this node's");
  }

  private void recheckTopic(Uuid topicId) {
    byDirectory.values().forEach(each -> each.recheckTopic(topicId));
  }

  /**
   * Passes a newer metadata image to one data directory. The future completes when its replicas
   * match the image.
   */
  CompletableFuture<Void> accept(ClusterImage image, LogDirectory directory) {
    return reconcilerOf(directory).accept(image);
  }

  /**
   * Moves a partition to the front of those that wait to be opened, because a client has requested
   * it.
   */
  void prioritizeOpening(TopicPartition partition) {
    byDirectory.values().forEach(each -> each.prioritizeOpening(partition));
  }

  /** Returns the reason why a replica is offline, or empty if it is not offline. */
  Optional<String> offlineReason(TopicIdPartition id) {
    return byDirectory.values().stream()
        .flatMap(each -> Optional.ofNullable(each.offline().get(id)).stream())
        .findFirst();
  }

  /**
   * Returns a summary of the log of a replica that is not served because it is damaged or being
   * compared; empty for other replicas.
   */
  Optional<ReplicaLog> unservedLog(TopicIdPartition id) {
    return node.recovery().summary(id);
  }

  BatchSupplier batches() {
    return batches;
  }

  private Optional<BatchSupplier.Located> locate(TopicIdPartition id) {
    return node.context()
        .image()
        .get()
        .partition(id.topicId(), id.partition())
        .flatMap(known ->
            node.locations()
                .find(id)
                .map(directory ->
                    new BatchSupplier.Located(
                        directory,
                        known.leaderEpoch(),
                        known.isInIsrOrElr(node.self().nodeId()),
                        node.openReplicas().replica(id).map(Replica::log))));
  }

  /** Returns the partitions that are offline on this node, each with the reason. */
  Map<TopicPartition, String> offline() {
    Map<TopicPartition, String> reasons = new HashMap<>();
    for (DirectoryReconciler each : byDirectory.values()) {
      each.offline()
          .forEach((id, reason) -> {
            if (node.openReplicas().replica(id).isEmpty()) {
              reasons.put(id.topicPartition(), reason);
            }
          });
    }
    return reasons;
  }

  /**
   * Begins to move replicas to other data directories. The future completes with each replica's
   * result when the moves have begun.
   */
  CompletableFuture<Map<TopicIdPartition, Errors>> move(Map<Replica, LogDirectory> targets) {
    Map<PartitionLog, LogDirectory> logs = new LinkedHashMap<>();
    targets.forEach((replica, target) -> logs.put(replica.log(), target));
    return node.moves().begin(logs);
  }

  Collection<LogMove> moves() {
    return node.moves().all();
  }

  /**
   * Closes a replica and replaces it with its copy in the target directory. It runs on the thread
   * that has made the copy.
   */
  private void swapInCopy(LogMove move) {
    Optional<Replica> replica = node.openReplicas().replica(move.id());
    if (replica.isEmpty()) {
      return;
    }
    LogDirectory source = directories.of(replica.get().log());
    // The replica stays open until the target's worker is free to reopen it, which keeps the
    // interruption short.
    reconcilerOf(move.target()).whenWorkerIdle().join();
    Optional<PartitionLog> released = reconcilerOf(source).closeForMove(move).join();
    if (released.isPresent()) {
      try {
        replace(released.get(), source, move);
      } finally {
        node.moves().endSwap(move);
        reconcilerOf(source).onMoveEnded(move.id());
        reconcilerOf(move.target()).onMoveEnded(move.id());
      }
    }
  }

  private void replace(PartitionLog log, LogDirectory source, LogMove move) {
    // The move is recorded first, because the old directory may fail during the last step; see
    // failedDirectories.
    node.locations().recordMoved(move.id(), move.target());
    try {
      move.finish(log, source);
      directoryReporter.reportDirectory(move.id(), directories.idOf(move.target()));
      LOG.info("{} was moved to {}", move.id().topicPartition(), move.target().path());
    } catch (IOException | RuntimeException e) {
      node.locations().recordMoved(move.id(), source);
      LOG.error("{} cannot be moved to {}", move.id(), move.target().path(), e);
      node.moves().deleteCopy(move);
    }
  }

  /**
   * Returns the IDs of the failed data directories that may be reported to the controller. A
   * directory is left out while the metadata still places a replica in it that has moved to a
   * working one.
   */
  Set<Uuid> failedDirectories(ClusterImage known) {
    Set<Uuid> failed = new HashSet<>(directories.failedDirectoryIds());
    if (!failed.isEmpty()) {
      directories
          .moved()
          .forEach((id, directory) -> {
            if (directory.failure().isEmpty()) {
              known
                  .partition(id.topicId(), id.partition())
                  .ifPresent(
                      partition -> failed.remove(partition.directoryOf(node.self().nodeId())));
            }
          });
    }
    return failed;
  }

  /** Stops the threads of all data directories after their current steps, and waits for them. */
  void stop() {
    byDirectory.values().forEach(DirectoryReconciler::stop);
    node.moves().stop();
    node.recovery().stop();
    batches.stop();
  }
}
