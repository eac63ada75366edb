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
 * Opens, creates, reconfigures and deletes the replicas of one data directory, so that they match
 * each new metadata image. Its worker thread never waits for another directory's disk. The private
 * methods run on that thread; any thread may call the others.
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
  private ClusterImage begun = ClusterImage.empty("");

  /**
   * Creates a reconciler that does nothing until it gets the first image.
   *
   * @param lookAgainEverywhere makes the reconcilers of all data directories check a topic again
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
  void ask(TopicPartition partition) {
    opener.ask(partition);
  }

  /** Returns a live view of the offline replicas, each with the reason why it is offline. */
  Map<TopicIdPartition, String> offline() {
    return Collections.unmodifiableMap(offline);
  }

  /**
   * Schedules a pass that checks all partitions of a topic, even if its metadata has not changed.
   */
  void lookAgainAt(Uuid topicId) {
    diff.lookAgainAt(topicId);
    passes.repeat();
  }

  /** Returns a future that completes when the worker has finished the tasks that it has now. */
  CompletableFuture<Boolean> whenFree() {
    return worker.submit(() -> true);
  }

  /**
   * Closes a replica so that its copy in another data directory can replace it. The future
   * completes with the replica's log, or with empty if the copy is too far behind or the move was
   * cancelled.
   */
  CompletableFuture<Optional<PartitionLog>> release(LogMove move) {
    return worker.submit(() -> {
      // The replica is unavailable while the remaining records are copied. So if many remain, it
      // stays open and the copying continues.
      Optional<Replica> replica = own(move.id()).filter(r -> move.isFollowing(r.log()));
      if (replica.isEmpty() || !node.moves().end(move)) {
        return Optional.empty();
      }
      roles.takeOut(replica.get());
      return Optional.of(replica.get().log());
    });
  }

  /**
   * Schedules a pass that opens or deletes a replica whose move between data directories has ended.
   */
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

  /**
   * Runs one pass, which makes this directory's replicas match the image. Returns whether a step
   * has failed and the pass must be repeated.
   */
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

  /**
   * Closes the replicas in which corruption was found since the last pass, and reports them. The
   * same pass then decides about their repair when it tries to open them.
   */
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

  /** Deletes the replicas that the image no longer assigns to this node. */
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

  /**
   * Deletes this data directory's files of a replica. The reconciler of each directory does so for
   * itself.
   */
  private void remove(TopicIdPartition id) {
    if (node.moves().isEnding(id)) {
      // This reconciler is notified when the move has ended, and deletes the replica then.
      return;
    }
    if (!takeOutUnlessBack(id)) {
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
      status(BackgroundTask.REPLICA_DELETIONS).failed(id.topicPartition().toString(), e.toString());
    }
    if (isHome || node.locations().isNowhere(id)) {
      node.left(id);
      if (isHere(node.context().image().get(), id)) {
        // A newer image assigns the replica to this node again, perhaps to another data directory.
        lookAgainEverywhere.accept(id.topicId());
      }
    }
  }

  /**
   * Closes a replica unless the newest image assigns it to this node again, and returns whether its
   * files may be deleted. Role changes do not wait for this worker, so a replica that was moved
   * away and back may already be in the ISR again. An empty log in its place could then become the
   * leader.
   */
  private boolean takeOutUnlessBack(TopicIdPartition id) {
    if (isHere(node.context().image().get(), id)) {
      return false;
    }
    own(id).ifPresent(roles::takeOut);
    // The replica may have got a new role between the first check and its closing.
    return !isHere(node.context().image().get(), id);
  }

  /**
   * Applies a topic's settings to its open replicas in this directory, and adds the replicas that
   * must be opened to {@code toOpen}.
   *
   * @param before the topic's earlier state, so that only partitions that differ from it are
   *     checked; null to check all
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

  /**
   * Whether a replica belongs in this data directory and can be opened now. If its directory is
   * gone or has failed, this marks the replica as offline.
   */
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
      // The replica will start again without its files, so another data directory can take it.
      node.recovery().left(id);
      node.locations().left(id);
      lookAgainEverywhere.accept(id.topicId());
    }
    return false;
  }

  /**
   * Applies the topic's settings to a replica if it is open. Returns false if it must be opened, or
   * reopened for a repair.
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

  /**
   * Opens a replica's log, with recovery if it is damaged. The future completes when the replica is
   * served; the result is empty if it stays offline. Several threads run this at once, for
   * different replicas.
   */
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
      notOpened(id, e);
      return Optional.empty();
    }
  }

  /**
   * Handles a failure to open or reconfigure a replica: it logs the cause once, and marks a replica
   * that is not open as offline. A failure that may be temporary is retried in a later pass.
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
      // If the data directory has failed, the next pass detects that.
      diff.lookAgainAt(id.topicId());
    }
  }

  /**
   * Puts an opened replica into service, unless its data directory has failed while the log was
   * being flushed.
   */
  private void serve(Replica opened) {
    if (opened.log().isUsable()) {
      // The thread that has flushed the log may not have notified the replica yet.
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

  /** Stops the worker thread after its current step, and waits for that. */
  void stop() {
    worker.stop();
  }
}
