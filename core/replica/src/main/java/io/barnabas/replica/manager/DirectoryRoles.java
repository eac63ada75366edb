package io.barnabas.replica.manager;

import io.barnabas.log.LogDirectory;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.replica.Replica;
import io.barnabas.replica.TopicConfig;
import io.barnabas.replica.Worker;
import io.barnabas.replica.fetcher.Fetchers;
import io.barnabas.replica.isr.Role;
import io.barnabas.replica.isr.TopicMode;
import io.barnabas.world.World;
import io.barnabas.world.tasks.TaskStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the leaders and ISRs of each new metadata image to the open replicas of one data
 * directory. Each directory has its own thread for this, because a role change waits for writes to
 * the log, which can take long on a hung disk. Thread-safe.
 */
final class DirectoryRoles {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryRoles.class);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final LogDirectory directory;
  private final OpenReplicas openReplicas;
  private final NodeInImage self;
  private final Fetchers fetchers;
  private final Worker worker;
  private final Queue<Replica> newlyOpened = new ConcurrentLinkedQueue<>();
  private final ImageApplier passes;
  private final TaskStatus status;

  /** Finds the topics that each image changes. Only the worker thread uses it. */
  private final ImageDiff diff;

  DirectoryRoles(
      World world,
      LogDirectory directory,
      OpenReplicas openReplicas,
      NodeInImage self,
      Fetchers fetchers) {
    this.directory = directory;
    this.openReplicas = openReplicas;
    this.self = self;
    diff = new ImageDiff(self);
    this.fetchers = fetchers;
    worker = new Worker(world, "barnabas-roles");
    status = world.tasks().of(ReplicaDeclarations.REPLICA_CHANGES);
    passes =
        new ImageApplier(
            worker,
            status,
            "Replicas cannot take their new leaders",
            RETRY_NANOS,
            this::applyRoles);
  }

  /**
   * Schedules a pass with a newer metadata image. The future completes when the open replicas have
   * their roles from that image.
   */
  CompletableFuture<Void> accept(ClusterImage image) {
    return passes.accept(image);
  }

  /**
   * Schedules a role update for a replica that was just opened, because its role may have changed
   * while it was being opened.
   */
  void add(Replica replica) {
    newlyOpened.add(replica);
    passes.scheduleAnotherPass();
  }

  private boolean applyRoles(ClusterImage wanted, boolean wasCutShort) {
    for (ImageDiff.Changed topic : diff.beginPass(wanted, wasCutShort)) {
      updateRoles(topic.now(), topic.before(), wanted);
    }
    Map<Uuid, OptionalInt> enough = new HashMap<>();
    for (Replica each = newlyOpened.poll(); each != null; each = newlyOpened.poll()) {
      TopicImage topic = wanted.topics().get(each.id().topicId());
      if (topic != null) {
        updateRoles(
            topic,
            each.id().partition(),
            enough.computeIfAbsent(topic.id(), _ -> minInsyncReplicas(topic, wanted)),
            TopicMode.of(topic, wanted));
      }
    }
    fetchers.refetchForNewPartitions();
    diff.endPass(wanted);
    return diff.hasTopicsToRecheck();
  }

  /**
   * Returns the topic's {@code min.insync.replicas}. It is empty if the topic's settings are
   * invalid, in which case the replicas keep their current value.
   */
  private OptionalInt minInsyncReplicas(TopicImage topic, ClusterImage wanted) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
    try {
      TopicConfig config =
          TopicConfig.of(topic.name(), diff.defaults(), wanted.configsOf(resource));
      return OptionalInt.of(config.minInsyncReplicas());
    } catch (RuntimeException e) {
      LOG.error(
          "The topic {} has invalid settings, so its previous ones stay in force", topic.name(), e);
      return OptionalInt.empty();
    }
  }

  /**
   * Updates the roles of the partitions that differ from the topic's earlier state, or of all its
   * partitions if that state is null.
   */
  private void updateRoles(TopicImage topic, @Nullable TopicImage before, ClusterImage wanted) {
    OptionalInt minInsyncReplicas = minInsyncReplicas(topic, wanted);
    TopicMode mode = TopicMode.of(topic, wanted);
    TopicChanges.changedPartitions(before, topic)
        .forEach(number -> updateRoles(topic, number, minInsyncReplicas, mode));
  }

  private void updateRoles(
      TopicImage topic, int number, OptionalInt minInsyncReplicas, TopicMode mode) {
    Optional<Replica> found =
        openReplicas
            .replica(new TopicIdPartition(topic.id(), number, topic.name()))
            .filter(replica -> replica.log().directory() == directory);
    PartitionImage partition = topic.partitions().get(number);
    if (found.isEmpty() || partition == null || !partition.replicas().contains(self.nodeId())) {
      return;
    }
    Replica replica = found.get();
    try {
      // The role is applied even if the topic's settings are invalid.
      int enough = minInsyncReplicas.orElseGet(replica.replication()::minInsyncReplicas);
      replica.changeRole(Role.of(partition, self.nodeId(), diff.isRegistered()), enough, mode);
      fetchers.follow(replica);
      fetchers.preconnectToNextLeader(replica, nextLeader(partition));
    } catch (RuntimeException e) {
      LOG.error("The role of {} cannot be changed; trying again", replica.id(), e);
      status.failed(replica.id().topicPartition().toString(), e.toString());
      diff.recheckTopic(topic.id());
    }
  }

  /**
   * Returns the broker that is expected to lead next: the preferred leader, if it is another broker
   * that is in the ISR but does not lead. Otherwise it returns {@code NO_LEADER}.
   */
  private int nextLeader(PartitionImage partition) {
    int preferred = partition.replicas().getFirst();
    return preferred != self.nodeId()
            && preferred != partition.leader()
            && partition.isr().contains(preferred)
        ? preferred
        : PartitionImage.NO_LEADER;
  }

  void stop() {
    worker.stop();
  }
}
