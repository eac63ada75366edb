package io.barnabas.mirror.copy;

import io.barnabas.log.producer.ActiveProducer;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Mirror;
import io.barnabas.metadata.MirrorSource;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.MirrorsImage;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.TopicImage;
import io.barnabas.mirror.source.SourceResources;
import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.reports.mirror.MirrorPartition;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the mirrored partitions that this node leads, as the newest image demands, and aborts
 * their open transactions in a forced promotion. Its own thread never waits for a source.
 * Thread-safe.
 */
public final class Copiers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Copiers.class);

  /**
   * The pause before checking again for a replica that is not the leader yet. A replica opens and
   * becomes the leader a moment after the image says so.
   */
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /**
   * The interval at which the replicas are checked even without a new image, because a replica that
   * moves to another disk is replaced without one.
   */
  private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long DEFAULT_DELETE_RETENTION_MS = TimeUnit.DAYS.toMillis(1);

  private record PartitionId(Uuid topicId, int partition) {}

  /**
   * Identifies a mirror's connection to its source. A change of any component requires new
   * connections.
   */
  private record Link(String mirror, MirrorSource source, Optional<String> clusterId) {}

  private final World world;
  private final int nodeId;
  private final Replicas replicas;
  private final SourceResources sources;
  private final Signal signal;
  private final WorldThread thread;
  private volatile ClusterImage newest = ClusterImage.empty("");
  private volatile Map<PartitionId, CopiedPartition> copied = Map.of();

  // Used only by this object's thread.
  private final Map<Link, SourceRouter> routers = new LinkedHashMap<>();
  private final List<WorldThread> routerThreads = new ArrayList<>();
  private boolean mustRetry;

  /** Starts the thread. */
  public Copiers(World world, int nodeId, Replicas replicas, SourceResources sources) {
    this.sources = sources;
    this.world = world;
    this.nodeId = nodeId;
    this.replicas = replicas;
    signal = new Signal(world);
    thread = world.threads().startPlatform("barnabas-mirror-copy", this::run);
  }

  /** Takes a newer image. Never waits. */
  public void accept(ClusterImage image) {
    newest = image;
    signal.wake();
  }

  /**
   * Returns the progress of a partition's copy, or empty unless this node copies it in its current
   * leader epoch. Never blocks.
   */
  public Optional<MirrorPartition.Copy> progress(Uuid topicId, int partition) {
    return Optional.ofNullable(copied.get(new PartitionId(topicId, partition)))
        .filter(CopiedPartition::isLeader)
        .map(CopiedPartition::report);
  }

  private void run() {
    while (signal.sleepUnlessClosed(RETRY_NANOS)) {
      mustRetry = false;
      reconcile(newest);
      if (!mustRetry) {
        signal.pause(RECHECK_NANOS);
      }
    }
    routers.values().forEach(SourceRouter::stop);
    routerThreads.forEach(WorldThread::join);
  }

  private void reconcile(ClusterImage image) {
    Map<PartitionId, CopiedPartition> all = new HashMap<>();
    Set<Link> used = new HashSet<>();
    for (Mirror mirror : image.mirrors().byName().values()) {
      List<CopiedPartition> led = new ArrayList<>();
      image
          .mirrors()
          .topicsOf(mirror.name())
          .forEach((id, topic) ->
              image
                  .topicById(id)
                  .filter(_ -> topic.isReadOnly())
                  .ifPresent(here -> led.addAll(reconcile(image, here, topic, mirror.isPaused()))));
      led.forEach(each -> all.put(idOf(each.replica()), each));
      if (!led.isEmpty()) {
        route(image.mirrors(), mirror, led).ifPresent(used::add);
      }
    }
    copied = all;
    routers.forEach((link, router) -> {
      if (!used.contains(link)) {
        router.stop();
      }
    });
    routers.keySet().retainAll(used);
    routerThreads.removeIf(each -> !each.isAlive());
  }

  /** Returns the partitions of the topic that this node copies. */
  private List<CopiedPartition> reconcile(
      ClusterImage image, TopicImage here, MirrorTopic topic, boolean isPaused) {
    long deleteRetentionMs = deleteRetentionMs(image, here);
    List<CopiedPartition> led = new ArrayList<>();
    here.partitions()
        .forEach((index, state) -> {
          if (state.leader() != nodeId) {
            return;
          }
          int epoch = state.leaderEpoch();
          Optional<Replica> replica =
              replicas
                  .get(new TopicIdPartition(here.id(), index, here.name()))
                  .filter(found -> found.leadsIn(epoch));
          if (replica.isEmpty()) {
            mustRetry = true;
          } else if (topic.phase() == MirrorTopic.Phase.COPYING) {
            CopiedPartition partition = copyOf(replica.get(), epoch, topic);
            if (ReleaseLevels.hasMirrorMemory(image)) {
              partition.setStoredGap(topic.gap(index));
            }
            partition.configure(
                !isPaused && !topic.stopped().containsKey(index), deleteRetentionMs);
            led.add(partition);
          } else if (topic.isForced()) {
            abortOpenTransactions(replica.get(), epoch);
          }
        });
    return led;
  }

  private CopiedPartition copyOf(Replica replica, int epoch, MirrorTopic topic) {
    CopiedPartition known = copied.get(idOf(replica));
    CopiedPartition partition =
        known != null && known.isOf(replica, epoch)
            ? known
            : new CopiedPartition(world.clock(), replica, epoch, topic.sourceId());
    if (topic.beginsAtZero(replica.id().partition())) {
      partition.progress().beginAtZero();
    }
    return partition;
  }

  private static PartitionId idOf(Replica replica) {
    return new PartitionId(replica.id().topicId(), replica.id().partition());
  }

  private static long deleteRetentionMs(ClusterImage image, TopicImage topic) {
    String value =
        image
            .configsOf(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()))
            .get(TopicConfig.DELETE_RETENTION_MS_CONFIG);
    return value == null ? DEFAULT_DELETE_RETENTION_MS : Long.parseLong(value.trim());
  }

  private void abortOpenTransactions(Replica replica, int epoch) {
    try {
      for (ActiveProducer each : replica.mirror().abortOpenTransactions(epoch)) {
        LOG.warn(
            "The forced promotion of {} aborted the transaction of producer {} at offset {}",
            replica.id().topicPartition(),
            each.producerId(),
            each.currentTxnStartOffset());
      }
    } catch (ApiException e) {
      // The mirror's status shows that the promotion waits for this partition.
      LOG.debug("The transactions of {} cannot be aborted yet", replica.id(), e);
      mustRetry = true;
    }
  }

  private Optional<Link> route(MirrorsImage mirrors, Mirror mirror, List<CopiedPartition> led) {
    try {
      Link link =
          new Link(
              mirror.name(),
              sources.withSecretsResolved(mirror.source()),
              mirrors.status(mirror.name()).sourceClusterId());
      routers
          .computeIfAbsent(link, this::startRouter)
          .update(led, mirror.bytesPerSecond(), mirrors.byName().size());
      return Optional.of(link);
    } catch (InvalidConfigurationException e) {
      led.forEach(each -> each.dropRoute(String.valueOf(e.getMessage())));
      return Optional.empty();
    }
  }

  private SourceRouter startRouter(Link link) {
    SourceRouter router = new SourceRouter(world, sources.open(link.source()), link.clusterId());
    routerThreads.add(router.thread());
    return router;
  }

  /** Returns when all threads have ended. */
  @Override
  public void close() {
    signal.close();
    thread.join();
  }
}
