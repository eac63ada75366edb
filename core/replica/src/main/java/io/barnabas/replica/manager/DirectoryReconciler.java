package io.barnabas.replica.manager;

import io.barnabas.log.LogDirectory;
import io.barnabas.log.LogMove;
import io.barnabas.log.MissingDirectoryException;
import io.barnabas.log.OfflineDirectoryException;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.replica.Replica;
import io.barnabas.replica.TopicConfig;
import io.barnabas.replica.Worker;
import io.barnabas.replica.isr.Role;
import io.barnabas.replica.isr.TopicMode;
import io.barnabas.replica.recovery.ReplicaRecovery;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.TaskStatus;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens, creates, reconfigures and deletes the replicas of one data directory, so that they match
 * each new metadata image. Its worker thread never waits for another directory's disk. The private
 * methods run on that thread; any thread may call the others.
 */
final class DirectoryReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryReconciler.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LogDirectory directory;
  private final ReconcilerContext node;
  private final OpenReplicas openReplicas;
  private final Consumer<Uuid> recheckTopicEverywhere;
  private final Worker worker;
  private final ReplicaOpener opener;
  private final ImageApplier passes;
  private final ImageDiff diff;

  /**
   * The reason why each offline replica is offline. It covers the replicas of this directory, and
   * those whose directory is unknown or gone.
   */
  private final Map<TopicIdPartition, String> offline = new ConcurrentHashMap<>();

  private final Map<TopicIdPartition, CorruptLogException> corruptions = new ConcurrentHashMap<>();

  /**
   * The replicas that the next pass must open or delete, because a move to or from this directory
   * has ended or their deletion was postponed.
   */
  private final Queue<TopicIdPartition> moved = new ConcurrentLinkedQueue<>();

  /** The metadata image of the most recent pass, even if that pass has not finished. */
  private ClusterImage lastPassImage = ClusterImage.empty("");

  /**
   * Creates a reconciler that does nothing until it gets the first image.
   *
   * @param recheckTopicEverywhere makes the reconcilers of all data directories check a topic again
   */
  DirectoryReconciler(
      LogDirectory directory,
      Worker worker,
      ReplicaOpener opener,
      ReconcilerContext node,
      Consumer<Uuid> recheckTopicEverywhere) {
    this.directory = directory;
    this.worker = worker;
    this.opener = opener;
    this.node = node;
    this.recheckTopicEverywhere = recheckTopicEverywhere;
    openReplicas = node.openReplicas();
    diff = new ImageDiff(node.self());
    passes =
        new ImageApplier(
            worker,
            status(ReplicaDeclarations.REPLICA_CHANGES),
            "Partitions in %s cannot be opened, changed or deleted".formatted(directory.path()),
            RETRY_NANOS,
            this::applyImage);
    directory.onCorruption((id, cause) -> {
      corruptions.put(id, cause);
      passes.scheduleAnotherPass();
    });
    directory.onFailure(cause -> passes.scheduleAnotherPass());
  }

  /**
   * Schedules a pass with a newer metadata image. The future completes when the replicas of this
   * directory match it.
   */
  CompletableFuture<Void> accept(ClusterImage image) {
    return passes.accept(image);
  }

  /**
   * Moves a partition to the front of those that wait to be opened, because a client has requested
   * it.
   */
  void prioritizeOpening(TopicPartition partition) {
    opener.prioritize(partition);
  }

  /** Returns a live view of the offline replicas, each with the reason why it is offline. */
  Map<TopicIdPartition, String> offline() {
    return Collections.unmodifiableMap(offline);
  }

  /**
   * Schedules a pass that checks all partitions of a topic, even if its metadata has not changed.
   */
  void recheckTopic(Uuid topicId) {
    diff.recheckTopic(topicId);
    passes.scheduleAnotherPass();
  }

  /** Returns a future that completes when the worker has finished the tasks that it has now. */
  CompletableFuture<Boolean> whenWorkerIdle() {
    return worker.submit(() -> true);
  }

  /**
   * Closes a replica so that its copy in another data directory can replace it. The future
   * completes with the replica's log, or with empty if the copy is too far behind or the move was
   * cancelled.
   */
  CompletableFuture<Optional<PartitionLog>> closeForMove(LogMove move) {
    return worker.submit(() -> {
      // The replica is unavailable while the remaining records are copied. So if many remain, it
      // stays open and the copying continues.
      Optional<Replica> replica =
          openReplicaInThisDirectory(move.id()).filter(r -> move.isSourceUnchanged(r.log()));
      if (replica.isEmpty() || !node.moves().beginSwap(move)) {
        return Optional.empty();
      }
      openReplicas.closeAndRemove(replica.get());
      return Optional.of(replica.get().log());
    });
  }

  /**
   * Schedules a pass that opens or deletes a replica whose move between data directories has ended.
   */
  void onMoveEnded(TopicIdPartition id) {
    moved.add(id);
    passes.scheduleAnotherPass();
  }

  private TaskStatus status(BackgroundTask task) {
    return node.tasks().of(task);
  }

  private Optional<Replica> openReplicaInThisDirectory(TopicIdPartition id) {
    return openReplicas.replica(id).filter(replica -> replica.log().directory() == directory);
  }

  private boolean isAssignedToThisNode(ClusterImage image, TopicIdPartition id) {
    return TopicChanges.hasReplicaOn(
        node.self().nodeId(), image.topics().get(id.topicId()), id.partition());
  }

  /**
   * Runs one pass, which makes this directory's replicas match the image. Returns whether a step
   * has failed and the pass must be repeated.
   */
  private boolean applyImage(ClusterImage wanted, boolean wasCutShort) {
    node.strays().setAside(wanted, node.self().isRegistered(wanted), worker);
    if (node.self().isRegistered(wanted)) {
      node.locations().missingBackups().reportElected(directory, wanted);
    }
    closeCorruptReplicas(wanted);
    closeReplicasIfDirectoryFailed();
    deleteUnassignedReplicas(wanted);
    lastPassImage = wanted;
    Map<TopicPartition, ReplicaOpener.Opening> toOpen = new LinkedHashMap<>();
    for (ImageDiff.Changed topic : diff.beginPass(wanted, wasCutShort)) {
      applyTopic(topic.now(), topic.before(), wanted, toOpen);
    }
    opener.openAll(
        toOpen,
        left ->
            LOG.info(
                "Opening {} replicas in {}: {} are left", toOpen.size(), directory.path(), left));
    node.missing().logNewlyMissing();
    resumeMoves();
    node.locations().forgetReportedMoves(directory, wanted);
    diff.endPass(wanted);
    TaskStatus deletions = status(LogDeclarations.REPLICA_DELETIONS);
    return !node.strays().deleteUnneeded(directory, wanted, deletions) || diff.hasTopicsToRecheck();
  }

  private void resumeMoves() {
    Map<PartitionLog, LogDirectory> targets = new LinkedHashMap<>();
    for (TopicIdPartition id : node.strays().unfinishedMoves()) {
      openReplicaInThisDirectory(id)
          .ifPresent(replica ->
              node.strays()
                  .takeUnfinishedMove(id)
                  .ifPresent(target -> targets.put(replica.log(), target)));
    }
    if (!targets.isEmpty()) {
      var _ = node.moves().begin(targets);
    }
  }

  /**
   * Closes the replicas in which corruption was found since the last pass, and reports them. The
   * same pass then decides about their repair when it tries to open them.
   */
  private void closeCorruptReplicas(ClusterImage wanted) {
    for (TopicIdPartition id : List.copyOf(corruptions.keySet())) {
      if (node.moves().isSwapping(id)) {
        continue;
      }
      CorruptLogException cause = Objects.requireNonNull(corruptions.remove(id), "only taken here");
      if (node.locations().isIn(id, directory)) {
        openReplicaInThisDirectory(id).ifPresent(openReplicas::closeAndRemove);
        if (isAssignedToThisNode(wanted, id)) {
          PartitionImage known = wanted.partition(id.topicId(), id.partition()).orElseThrow();
          setOffline(id, node.recovery().onCorruptionFound(directory, id, cause, known));
          diff.recheckTopic(id.topicId());
        } else {
          // The replica is about to be deleted, but the finding is kept, because a newer image may
          // assign it to this node again first.
          corruptions.put(id, cause);
        }
      }
    }
  }

  /**
   * Closes all replicas of this data directory and marks them as offline, if the directory has
   * failed.
   */
  private void closeReplicasIfDirectoryFailed() {
    if (directory.failure().isPresent()) {
      for (Replica replica : openReplicas.replicas()) {
        if (replica.log().directory() == directory) {
          openReplicas.closeAndRemove(replica);
          setOfflineForFailedDirectory(replica.id());
        }
      }
    }
  }

  private void setOfflineForFailedDirectory(TopicIdPartition id) {
    setOffline(id, "its data directory %s has failed".formatted(directory.path()));
  }

  /** Deletes the replicas that the image no longer assigns to this node. */
  private void deleteUnassignedReplicas(ClusterImage wanted) {
    Set<TopicIdPartition> unwanted = new LinkedHashSet<>();
    for (TopicIdPartition id = moved.poll(); id != null; id = moved.poll()) {
      if (isAssignedToThisNode(wanted, id)) {
        diff.recheckTopic(id.topicId());
      } else {
        unwanted.add(id);
      }
    }
    // Only partitions of the last image can be here.
    for (TopicImage before : lastPassImage.topics().differingFrom(wanted.topics())) {
      TopicImage now = wanted.topics().get(before.id());
      if (now == null && !wanted.topicIds().containsKey(before.name())) {
        directory.deleteSetAsideFoldersOf(before.name());
      }
      for (int number : before.partitions().keySet()) {
        if (TopicChanges.hasReplicaOn(node.self().nodeId(), before, number)
            && !TopicChanges.hasReplicaOn(node.self().nodeId(), now, number)) {
          unwanted.add(new TopicIdPartition(before.id(), number, before.name()));
        }
      }
    }
    unwanted.forEach(this::deleteReplica);
  }

  /**
   * Deletes this data directory's files of a replica. The reconciler of each directory does so for
   * itself.
   */
  private void deleteReplica(TopicIdPartition id) {
    if (node.moves().isSwapping(id)) {
      // This reconciler is notified when the move has ended, and deletes the replica then.
      return;
    }
    if (!closeUnlessAssignedAgain(id)) {
      // A newer image assigns the replica to this node again, and its pass decides.
      moved.add(id);
      return;
    }
    offline.remove(id);
    corruptions.remove(id);
    boolean isHome = node.locations().isIn(id, directory);
    if (isHome) {
      node.moves().cancel(id);
    }
    try {
      if (directory.failure().isEmpty()) {
        directory.delete(id);
      }
    } catch (IOException | RuntimeException e) {
      LOG.error("{} cannot be deleted", id, e);
      status(LogDeclarations.REPLICA_DELETIONS)
          .failed(id.topicPartition().toString(), e.toString());
    }
    if (isHome || node.locations().hasNoDirectory(id)) {
      node.forgetReplica(id);
      if (isAssignedToThisNode(node.context().image().get(), id)) {
        // A newer image assigns the replica to this node again, perhaps to another data directory.
        recheckTopicEverywhere.accept(id.topicId());
      }
    }
  }

  /**
   * Closes a replica unless the newest image assigns it to this node again, and returns whether its
   * files may be deleted. Role changes do not wait for this worker, so a replica that was moved
   * away and back may already be in the ISR again. An empty log in its place could then become the
   * leader.
   */
  private boolean closeUnlessAssignedAgain(TopicIdPartition id) {
    if (isAssignedToThisNode(node.context().image().get(), id)) {
      return false;
    }
    openReplicaInThisDirectory(id).ifPresent(openReplicas::closeAndRemove);
    // The replica may have got a new role between the first check and its closing.
    return !isAssignedToThisNode(node.context().image().get(), id);
  }

  /**
   * Applies a topic's settings to its open replicas in this directory, and adds the replicas that
   * must be opened to {@code toOpen}.
   *
   * @param before the topic's earlier state, so that only partitions that differ from it are
   *     checked; null to check all
   */
  private void applyTopic(
      TopicImage topic,
      @Nullable TopicImage before,
      ClusterImage wanted,
      Map<TopicPartition, ReplicaOpener.Opening> toOpen) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
    Optional<TopicConfig> config = Optional.empty();
    String unusable = "";
    try {
      config =
          Optional.of(
              TopicConfig.of(
                  topic.name(),
                  diff.defaults(),
                  wanted.configsOf(resource),
                  TopicMode.of(topic, wanted)));
    } catch (RuntimeException e) {
      LOG.error(
          "The topic {} has invalid settings, so its replicas stay as they are", topic.name(), e);
      unusable = "the settings of its topic cannot be used: " + e.getMessage();
    }
    for (int number : TopicChanges.changedPartitions(before, topic)) {
      opener.checkNotStopping();
      PartitionImage partition = topic.partitions().get(number);
      if (partition != null && partition.replicas().contains(node.self().nodeId())) {
        TopicIdPartition id = new TopicIdPartition(topic.id(), number, topic.name());
        if (!canOpenInThisDirectory(id, partition)) {
          continue;
        }
        if (config.isPresent()) {
          TopicConfig its = config.get();
          if (!applySettingsIfOpen(id, partition, its)) {
            toOpen.put(id.topicPartition(), () -> open(id, partition, its));
          }
        } else if (openReplicas.replica(id).isEmpty()) {
          setOffline(id, unusable);
        }
      }
    }
  }

  /**
   * Whether a replica belongs in this data directory and can be opened now. If its directory is
   * gone or has failed, this marks the replica as offline.
   */
  private boolean canOpenInThisDirectory(TopicIdPartition id, PartitionImage known) {
    try {
      if (node.locations().findOrChooseDirectory(id, known, diff.isRegistered()) != directory
          || node.moves().isSwapping(id)) {
        offline.remove(id);
        return false;
      }
    } catch (OfflineDirectoryException e) {
      setOffline(id, String.valueOf(e.getMessage()));
      if (e instanceof MissingDirectoryException && diff.isRegistered()) {
        node.missing().add(id);
      }
      return false;
    }
    node.missing().remove(id);
    if (directory.failure().isEmpty()) {
      return true;
    }
    setOfflineForFailedDirectory(id);
    node.recovery().reportIfDamaged(id);
    int nodeId = node.self().nodeId();
    if (known.healthOf(nodeId) == ReplicaHealth.LOSS_ACCEPTED
        || (known.needsRepair(nodeId) && !known.isInIsrOrElr(nodeId))) {
      // The replica will start again without its files, so another data directory can take it.
      node.recovery().forgetReplica(id);
      node.locations().forgetReplica(id);
      recheckTopicEverywhere.accept(id.topicId());
    }
    return false;
  }

  /**
   * Applies the topic's settings to a replica if it is open. Returns false if it must be opened, or
   * reopened for a repair.
   */
  private boolean applySettingsIfOpen(
      TopicIdPartition id, PartitionImage known, TopicConfig config) {
    Optional<Replica> replica = openReplicas.replica(id);
    if (replica.isEmpty() || node.recovery().mustReopen(id, known)) {
      return false;
    }
    if (replica.get().log().directory() == directory) {
      node.locations().reportIfElsewhere(id, known, directory);
    }
    try {
      replica.get().applySettings(config);
    } catch (RuntimeException e) {
      onOpenOrUpdateFailure(id, e);
    }
    return true;
  }

  /**
   * Opens a replica's log, with recovery if it is damaged. The future completes when the replica is
   * served; the result is empty if it stays offline. Several threads run this at once, for
   * different replicas.
   */
  private Optional<CompletableFuture<Void>> open(
      TopicIdPartition id, PartitionImage known, TopicConfig config) {
    try {
      openReplicaInThisDirectory(id).ifPresent(openReplicas::closeAndRemove);
      if (directory.hasFutureLog(id)) {
        // The replica was moving here, and has lost its old directory.
        directory.deleteSupersededFutureLog(id);
        node.moves().cancel(id);
      }
      PartitionLog log;
      switch (node.recovery().open(directory, id, known, config.log())) {
        case ReplicaRecovery.Opened(PartitionLog opened) -> log = opened;
        case ReplicaRecovery.Offline(String reason, boolean isRetried) -> {
          setOffline(id, reason);
          if (isRetried) {
            diff.recheckTopic(id.topicId());
          }
          return Optional.empty();
        }
      }
      Role role = Role.of(known, node.self().nodeId(), diff.isRegistered());
      Replica opened =
          new Replica(log, node.context(), role, config, openReplicas.unresolvedProposalEpoch(id));
      CompletableFuture<Void> served = new CompletableFuture<>();
      // Records from before a crash may have been acknowledged, but they count only once they are
      // durable. If the replica were served earlier, its high watermark could be lower than one
      // that clients have seen.
      log.whenFlushed(
          log.view().logEndOffset(),
          () -> {
            try {
              serve(opened);
            } finally {
              served.complete(null);
            }
          });
      return Optional.of(served);
    } catch (IOException | RuntimeException e) {
      onOpenOrUpdateFailure(id, e);
      return Optional.empty();
    }
  }

  /**
   * Handles a failure to open or reconfigure a replica: it logs the cause once, and marks a replica
   * that is not open as offline. A failure that may be temporary is retried in a later pass.
   */
  private void onOpenOrUpdateFailure(TopicIdPartition id, Exception cause) {
    Optional<Replica> open = openReplicas.replica(id);
    if (open.isPresent()) {
      LOG.error("{} cannot be changed", id, cause);
      status(ReplicaDeclarations.REPLICA_CHANGES)
          .failed(id.topicPartition().toString(), cause.toString());
      if (open.get().log().isUsable()) {
        diff.recheckTopic(id.topicId());
      }
      return;
    }
    if (!offline.containsKey(id)) {
      LOG.error("{} cannot be opened", id, cause);
    }
    setOffline(id, String.valueOf(cause.getMessage()));
    if (cause instanceof KafkaStorageException) {
      // If the data directory has failed, the next pass detects that.
      diff.recheckTopic(id.topicId());
    }
  }

  /**
   * Puts an opened replica into service, unless its data directory has failed while the log was
   * being flushed.
   */
  private void serve(Replica opened) {
    if (opened.log().isUsable()) {
      // The thread that has flushed the log may not have notified the replica yet.
      opened.replication().advanceHighWatermark();
      openReplicas.serve(opened);
      offline.remove(opened.id());
    } else {
      opened.close();
      setOfflineForFailedDirectory(opened.id());
    }
  }

  private void setOffline(TopicIdPartition id, String reason) {
    offline.put(id, id.topicPartition() + " is offline: " + reason);
    openReplicas.waits().wake();
  }

  /** Stops the worker thread after its current step, and waits for that. */
  void stop() {
    worker.stop();
  }
}
