package io.barnabas.replica.manager;

import io.barnabas.log.LogDirectory;
import io.barnabas.log.LogMove;
import io.barnabas.log.MissingDirectoryException;
import io.barnabas.log.OfflineDirectoryException;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.segment.CorruptLogException;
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
 * Opens, creates, changes and deletes the replicas of one data directory as each image demands. Its
 * worker does nothing that may wait for another directory's disk. The private methods are for the
 * worker's thread; the others are for any thread.
 */
final class DirectoryReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryReconciler.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LogDirectory directory;
  private final ReconcilerContext node;
  private final OpenReplicas roles;
  private final Consumer<Uuid> lookAgainEverywhere;
  private final Worker worker;
  private final ReplicaOpener opener;
  private final ImageApplier passes;
  private final ImageDiff diff;

  /** The offline replicas of this directory and those without a directory, with the reasons. */
  private final Map<TopicIdPartition, String> offline = new ConcurrentHashMap<>();

  private final Map<TopicIdPartition, CorruptLogException> corruptions = new ConcurrentHashMap<>();

  /** Replicas that have moved to or from this directory, failed to, or were not deleted. */
  private final Queue<TopicIdPartition> moved = new ConcurrentLinkedQueue<>();

  /** The image of the last pass that has begun. */
  private ClusterImage begun = ClusterImage.empty("");

  /**
   * Has no image yet.
   *
   * @param lookAgainEverywhere makes the reconcilers of all directories check a topic again
   */
  DirectoryReconciler(
      LogDirectory directory,
      Worker worker,
      ReplicaOpener opener,
      ReconcilerContext node,
      Consumer<Uuid> lookAgainEverywhere) {
    this.directory = directory;
    this.worker = worker;
    this.opener = opener;
    this.node = node;
    this.lookAgainEverywhere = lookAgainEverywhere;
    roles = node.roles();
    diff = new ImageDiff(node.self());
    passes =
        new ImageApplier(
            worker,
            status(BackgroundTask.REPLICA_CHANGES),
            "Partitions in %s cannot be opened, changed or deleted".formatted(directory.path()),
            RETRY_NANOS,
            this::carryOut);
    directory.onCorruption((id, cause) -> {
      corruptions.put(id, cause);
      passes.repeat();
    });
    directory.onFailure(cause -> passes.repeat());
  }

  /** Takes a newer image. Completes when the replicas of this directory match it. */
  CompletableFuture<Void> accept(ClusterImage image) {
    return passes.accept(image);
  }

  /** Opens a partition before others, because a client waits for it. */
  void ask(TopicPartition partition) {
    opener.ask(partition);
  }

  /** A live view of the offline replicas, with the reasons. */
  Map<TopicIdPartition, String> offline() {
    return Collections.unmodifiableMap(offline);
  }

  /** Checks all partitions of a topic again soon. */
  void lookAgainAt(Uuid topicId) {
    diff.lookAgainAt(topicId);
    passes.repeat();
  }

  /** Completes when the worker has finished the present pass. */
  CompletableFuture<Boolean> whenFree() {
    return worker.submit(() -> true);
  }

  /**
   * Closes a replica that its copy will replace, if the copy is recent enough. Completes with the
   * replica's log.
   */
  CompletableFuture<Optional<PartitionLog>> release(LogMove move) {
    return worker.submit(() -> {
      // Copying the missing records would take too long without the replica, so copying
      // continues first if there are many.
      Optional<Replica> replica = own(move.id()).filter(r -> move.isFollowing(r.log()));
      if (replica.isEmpty() || !node.moves().end(move)) {
        return Optional.empty();
      }
      roles.takeOut(replica.get());
      return Optional.of(replica.get().log());
    });
  }

  /** Opens or deletes a replica after the end of its move. */
  void moveEnded(TopicIdPartition id) {
    moved.add(id);
    passes.repeat();
  }

  private TaskStatus status(BackgroundTask task) {
    return node.tasks().of(task);
  }

  private Optional<Replica> own(TopicIdPartition id) {
    return roles.replica(id).filter(replica -> replica.log().directory() == directory);
  }

  private boolean isHere(ClusterImage image, TopicIdPartition id) {
    return TopicChanges.isOn(
        node.self().nodeId(), image.topics().get(id.topicId()), id.partition());
  }

  /** As {@link ImageApplier.Pass#run}. */
  private boolean carryOut(ClusterImage wanted, boolean wasCutShort) {
    node.strays().setAside(wanted, node.self().isMember(wanted), worker);
    takeOutCorrupt(wanted);
    takeOutFailed();
    removeUnwanted(wanted);
    begun = wanted;
    Map<TopicPartition, ReplicaOpener.Opening> toOpen = new LinkedHashMap<>();
    for (ImageDiff.Changed topic : diff.begin(wanted, wasCutShort)) {
      change(topic.now(), topic.before(), wanted, toOpen);
    }
    opener.run(toOpen);
    node.gone().warn();
    resumeMoves();
    diff.end(wanted);
    TaskStatus deletions = status(BackgroundTask.REPLICA_DELETIONS);
    return !node.strays().deleteNeedless(directory, wanted, deletions) || diff.isUnfinished();
  }

  private void resumeMoves() {
    Map<PartitionLog, LogDirectory> targets = new LinkedHashMap<>();
    for (TopicIdPartition id : node.strays().unfinishedMoves()) {
      own(id)
          .ifPresent(replica ->
              node.strays()
                  .takeUnfinishedMove(id)
                  .ifPresent(target -> targets.put(replica.log(), target)));
    }
    if (!targets.isEmpty()) {
      var _ = node.moves().begin(targets);
    }
  }

  /** Closes corrupt replicas. {@link #open} then decides about their repair. */
  private void takeOutCorrupt(ClusterImage wanted) {
    for (TopicIdPartition id : List.copyOf(corruptions.keySet())) {
      if (node.moves().isEnding(id)) {
        continue;
      }
      CorruptLogException cause = Objects.requireNonNull(corruptions.remove(id), "only taken here");
      if (node.locations().isIn(id, directory)) {
        own(id).ifPresent(roles::takeOut);
        if (isHere(wanted, id)) {
          PartitionImage known = wanted.partition(id.topicId(), id.partition()).orElseThrow();
          setOffline(id, node.recovery().found(directory, id, cause, known));
          diff.lookAgainAt(id.topicId());
        } else {
          // Its files stay if a newer image brings it back before they are deleted.
          corruptions.put(id, cause);
        }
      }
    }
  }

  /** Closes all replicas if the directory has failed. */
  private void takeOutFailed() {
    if (directory.failure().isPresent()) {
      for (Replica replica : roles.replicas()) {
        if (replica.log().directory() == directory) {
          roles.takeOut(replica);
          setFailed(replica.id());
        }
      }
    }
  }

  private void setFailed(TopicIdPartition id) {
    setOffline(id, "its data directory %s has failed".formatted(directory.path()));
  }

  /** Deletes the replicas that no longer belong to this node. */
  private void removeUnwanted(ClusterImage wanted) {
    Set<TopicIdPartition> unwanted = new LinkedHashSet<>();
    for (TopicIdPartition id = moved.poll(); id != null; id = moved.poll()) {
      if (isHere(wanted, id)) {
        diff.lookAgainAt(id.topicId());
      } else {
        unwanted.add(id);
      }
    }
    // Only partitions of the last image can be here.
    for (TopicImage before : begun.topics().values()) {
      TopicImage now = wanted.topics().get(before.id());
      if (now == null && !wanted.topicIds().containsKey(before.name())) {
        directory.deleteDamaged(before.name());
      }
      if (!before.equals(now)) {
        for (int number : before.partitions().keySet()) {
          if (TopicChanges.isOn(node.self().nodeId(), before, number)
              && !TopicChanges.isOn(node.self().nodeId(), now, number)) {
            unwanted.add(new TopicIdPartition(before.id(), number, before.name()));
          }
        }
      }
    }
    unwanted.forEach(this::remove);
  }

  /** Deletes what this directory has of a replica. Each directory does that for itself. */
  private void remove(TopicIdPartition id) {
    if (node.moves().isEnding(id)) {
      // This directory hears of the end.
      return;
    }
    if (!takeOutUnlessBack(id)) {
      // The pass of the newer image decides anew.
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
      status(BackgroundTask.REPLICA_DELETIONS).failed(id.topicPartition().toString(), e.toString());
    }
    if (isHome || node.locations().isNowhere(id)) {
      node.left(id);
      if (isHere(node.context().image().get(), id)) {
        // A later image has it on this node again, perhaps in another directory.
        lookAgainEverywhere.accept(id.topicId());
      }
    }
  }

  /**
   * Takes a replica out of service, and returns whether its files may be deleted. They may not if a
   * newer image has it on this node again. Roles do not wait for this worker, so the replica may be
   * in sync again already. An empty log in its place could then become the leader.
   */
  private boolean takeOutUnlessBack(TopicIdPartition id) {
    if (isHere(node.context().image().get(), id)) {
      return false;
    }
    own(id).ifPresent(roles::takeOut);
    // It may have got a role between the first look and its end.
    return !isHere(node.context().image().get(), id);
  }

  /**
   * Updates the replicas of a topic, and finds those that must be opened.
   *
   * @param before only partitions that differ from this state are checked; null for all
   */
  private void change(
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
    for (int number : TopicChanges.partitions(before, topic)) {
      opener.checkNotStopping();
      PartitionImage partition = topic.partitions().get(number);
      if (partition != null && partition.replicas().contains(node.self().nodeId())) {
        TopicIdPartition id = new TopicIdPartition(topic.id(), number, topic.name());
        if (!belongsHere(id, partition)) {
          continue;
        }
        if (config.isPresent()) {
          TopicConfig its = config.get();
          if (!takeSettings(id, partition, its)) {
            toOpen.put(id.topicPartition(), () -> open(id, partition, its));
          }
        } else if (roles.replica(id).isEmpty()) {
          setOffline(id, unusable);
        }
      }
    }
  }

  /** Whether a replica belongs to this directory, and can be open now. */
  private boolean belongsHere(TopicIdPartition id, PartitionImage known) {
    try {
      if (node.locations().of(id, known, diff.isMember()) != directory
          || node.moves().isEnding(id)) {
        offline.remove(id);
        return false;
      }
    } catch (OfflineDirectoryException e) {
      setOffline(id, String.valueOf(e.getMessage()));
      if (e instanceof MissingDirectoryException && diff.isMember()) {
        node.gone().add(id);
      }
      return false;
    }
    node.gone().remove(id);
    if (directory.failure().isEmpty()) {
      return true;
    }
    setFailed(id);
    node.recovery().reportIfDamaged(id);
    int nodeId = node.self().nodeId();
    if (known.healthOf(nodeId) == ReplicaHealth.LOSS_ACCEPTED
        || (known.needsRepair(nodeId) && !known.isReliedOn(nodeId))) {
      // It begins anew without its files, which another directory can do.
      node.recovery().left(id);
      node.locations().left(id);
      lookAgainEverywhere.accept(id.topicId());
    }
    return false;
  }

  /**
   * Passes the topic's settings to an open replica. Returns false if the replica must be opened.
   */
  private boolean takeSettings(TopicIdPartition id, PartitionImage known, TopicConfig config) {
    Optional<Replica> replica = roles.replica(id);
    if (replica.isEmpty() || node.recovery().mustReopen(id, known)) {
      return false;
    }
    if (replica.get().log().directory() == directory) {
      node.locations().reportIfElsewhere(id, known, directory);
    }
    try {
      replica.get().takeSettings(config);
    } catch (RuntimeException e) {
      notOpened(id, e);
    }
    return true;
  }

  /** As {@link ReplicaOpener.Opening#begin}. Runs on one of several threads. */
  private Optional<CompletableFuture<Void>> open(
      TopicIdPartition id, PartitionImage known, TopicConfig config) {
    try {
      own(id).ifPresent(roles::takeOut);
      PartitionLog log;
      switch (node.recovery().open(directory, id, known, config.log())) {
        case ReplicaRecovery.Opened(PartitionLog opened) -> log = opened;
        case ReplicaRecovery.Offline(String reason, boolean isRetried) -> {
          setOffline(id, reason);
          if (isRetried) {
            diff.lookAgainAt(id.topicId());
          }
          return Optional.empty();
        }
      }
      Role role = Role.of(known, node.self().nodeId(), diff.isMember());
      Replica opened = new Replica(log, node.context(), role, config, roles.epochInDoubt(id));
      CompletableFuture<Void> served = new CompletableFuture<>();
      // Records that a crash has left may have been acknowledged, but are readable only when they
      // are on disk. If the replica were served earlier, its high watermark would be lower than the
      // one that clients have seen.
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
      notOpened(id, e);
      return Optional.empty();
    }
  }

  /**
   * Notes why a replica could not be opened or changed, and logs it once. Failures that may pass
   * are tried again.
   */
  private void notOpened(TopicIdPartition id, Exception cause) {
    Optional<Replica> open = roles.replica(id);
    if (open.isPresent()) {
      LOG.error("{} cannot be changed", id, cause);
      status(BackgroundTask.REPLICA_CHANGES)
          .failed(id.topicPartition().toString(), cause.toString());
      if (open.get().log().isUsable()) {
        diff.lookAgainAt(id.topicId());
      }
      return;
    }
    if (!offline.containsKey(id)) {
      LOG.error("{} cannot be opened", id, cause);
    }
    setOffline(id, String.valueOf(cause.getMessage()));
    if (cause instanceof KafkaStorageException) {
      // If the directory has failed, the next pass finds that.
      diff.lookAgainAt(id.topicId());
    }
  }

  /** Serves an opened replica, unless its directory has failed while the log was being fsynced. */
  private void serve(Replica opened) {
    if (opened.log().isUsable()) {
      // The thread that fsynced the log may not have informed the replica yet.
      opened.replication().advance();
      roles.serve(opened);
      offline.remove(opened.id());
    } else {
      opened.close();
      setFailed(opened.id());
    }
  }

  private void setOffline(TopicIdPartition id, String reason) {
    offline.put(id, id.topicPartition() + " is offline: " + reason);
    roles.waits().wake();
  }

  /** Ends the worker after the present step. */
  void stop() {
    worker.stop();
  }
}
