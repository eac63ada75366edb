package io.barnabas.replica.manager;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.LogMove;
import io.barnabas.log.directory.DataDirectory;
import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.settings.TopicSettings;
import io.barnabas.replica.HungDiskGuard;
import io.barnabas.replica.IsrProposer;
import io.barnabas.replica.RecordDeletions;
import io.barnabas.replica.Replica;
import io.barnabas.replica.ReplicaContext;
import io.barnabas.replica.TrafficCounters;
import io.barnabas.replica.Worker;
import io.barnabas.replica.fetcher.FetcherStats;
import io.barnabas.replica.fetcher.Fetchers;
import io.barnabas.replica.link.LogEnds;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.replica.recovery.BatchSupplier;
import io.barnabas.replica.remote.RemoteLog;
import io.barnabas.replica.throttle.ReplicationQuotas;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Mutex;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;

/**
 * The replicas on this node. It opens, changes and deletes them as the newest image demands, on a
 * platform thread for each data directory. Thread-safe.
 */
public final class Replicas implements AutoCloseable {
  private final int nodeId;
  private final ReplicaContext context;
  private final IsrProposer isrProposer;
  private final Fetchers fetchers;
  private final OpenReplicas roles;
  private final ReplicaReconciler reconciler;
  private final TrafficCounters traffic;
  private final LogEnds others;
  private final ReplicaWaits waits;
  private final Function<ClusterImage, Map<String, String>> topicDefaults;

  /** Held so that all parts get the images in the same order. */
  private final Mutex lock = new Mutex();

  /** For each directory, whether its replicas match the newest image. Guarded by the lock. */
  private final Map<LogDirectory, CompletableFuture<Void>> matching = new LinkedHashMap<>();

  private volatile Optional<RemoteLog> remoteLog = Optional.empty();
  private volatile ClusterImage image = ClusterImage.empty("");

  /** For a standalone node, with defaults that never change. */
  public Replicas(
      World world, LogDirectories directories, int nodeId, Map<String, String> topicDefaults) {
    this(world, directories, nodeId, image -> topicDefaults, ReplicaLinks.none());
  }

  /**
   * Starts the threads. There are no replicas before {@link #reconcile}.
   *
   * @param topicDefaults returns the values for topic settings that a topic does not set itself
   * @param links connects the replicas with those on other nodes
   */
  public Replicas(
      World world,
      LogDirectories directories,
      int nodeId,
      Function<ClusterImage, Map<String, String>> topicDefaults,
      ReplicaLinks links) {
    this.nodeId = nodeId;
    this.topicDefaults = topicDefaults;
    traffic = new TrafficCounters(world.counters());
    others = links.recovery().logEnds();
    directories.all().forEach(each -> matching.put(each, CompletableFuture.completedFuture(null)));
    isrProposer =
        new IsrProposer(
            world,
            links.proposals(),
            this::brokerEpoch,
            TimeUnit.MILLISECONDS.toNanos(links.lagTimeMaxMs()));
    fetchers = new Fetchers(world, links, this::brokerEpoch);
    NodeInImage self = new NodeInImage(nodeId, topicDefaults, links.incarnation());
    roles = new OpenReplicas(world, self, fetchers, directories.all());
    waits = roles.waits();
    Map<DataDirectory, Worker> workers = new LinkedHashMap<>();
    directories.all().forEach(each -> workers.put(each, new Worker(world, "barnabas-replicas")));
    context =
        new ReplicaContext(
            nodeId,
            world.clock(),
            world.tasks(),
            () -> image,
            new RecordDeletions(workers),
            isrProposer,
            new ReplicationQuotas(world.clock(), links.throttles()),
            new HungDiskGuard(roles.replicas()),
            () -> remoteLog);
    reconciler = new ReplicaReconciler(world, directories, workers, context, self, links, roles);
  }

  /** The value that a topic setting has in an image, also for a topic with no replica here. */
  public String topicSetting(ClusterImage known, String topic, String name) {
    Map<String, String> own = known.configsOf(new ConfigResource(ConfigResource.Type.TOPIC, topic));
    Map<String, String> inherited = TopicSettings.inheritedBy(topic, topicDefaults.apply(known));
    return TopicSettings.valueOf(name, own, inherited).trim();
  }

  /**
   * Begins to move replicas to other directories of this node. They are served from there once they
   * are copied. Completes when the moves have begun, with the result for each.
   */
  public CompletableFuture<Map<TopicPartition, Errors>> move(
      Map<TopicPartition, LogDirectory> targets) {
    Map<TopicPartition, Errors> results = new HashMap<>();
    Map<Replica, LogDirectory> open = new LinkedHashMap<>();
    targets.forEach((partition, target) ->
        get(partition)
            .ifPresentOrElse(
                replica -> open.put(replica, target),
                () -> results.put(partition, whyNotMoved(partition))));
    return reconciler
        .move(open)
        .thenApply(begun -> {
          begun.forEach((id, error) -> results.put(id.topicPartition(), error));
          return results;
        });
  }

  private Errors whyNotMoved(TopicPartition partition) {
    Optional<TopicIdPartition> id = id(partition);
    if (id.isEmpty()) {
      return Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }
    return reconciler.whyOffline(id.get()).isPresent()
        ? Errors.KAFKA_STORAGE_ERROR
        : Errors.REPLICA_NOT_AVAILABLE;
  }

  Optional<TopicIdPartition> id(Uuid topicId, int partition) {
    return image
        .topicById(topicId)
        .filter(topic -> topic.partitions().containsKey(partition))
        .map(topic -> new TopicIdPartition(topicId, partition, topic.name()));
  }

  Optional<TopicIdPartition> id(TopicPartition partition) {
    return image
        .topicByName(partition.topic())
        .filter(topic -> topic.partitions().containsKey(partition.partition()))
        .map(topic -> new TopicIdPartition(topic.id(), partition));
  }

  /** Connects the replicas with tiered storage, before the first {@link #reconcile}. */
  public void useRemoteLog(RemoteLog remote) {
    remoteLog = Optional.of(remote);
  }

  /**
   * Lets requests for unknown partitions wait for newer metadata.
   *
   * @param barrier completes when {@link #reconcile} has got all that was committed before
   */
  public void useReadBarrier(Supplier<CompletableFuture<Void>> barrier) {
    waits.useReadBarrier(barrier);
  }

  public Collection<LogMove> moves() {
    return reconciler.moves();
  }

  /**
   * The ids of the failed data directories that may be reported to the cluster. A directory is not
   * reported while the metadata still places a replica there that has moved to another one. That
   * replica would count as lost, and a partition that only this node has would get no leader.
   *
   * @param known the present image
   */
  public Set<Uuid> failedDirectories(ClusterImage known) {
    return reconciler.failedDirectories(known);
  }

  private long brokerEpoch() {
    return context.brokerEpoch(nodeId);
  }

  /** The replica of this partition, if it is open here. */
  public Optional<Replica> get(TopicPartition partition) {
    return id(partition).flatMap(roles::replica);
  }

  /** The replica of this topic id and partition, if it is open here. */
  public Optional<Replica> get(TopicIdPartition id) {
    return roles.replica(id);
  }

  /**
   * The replica for a request that names the topic.
   *
   * @throws UnknownTopicOrPartitionException if the cluster has no such partition
   * @throws KafkaStorageException if its log could not be opened
   * @throws NotLeaderOrFollowerException if it is not on this node, or not open yet
   */
  public Replica require(TopicPartition partition) {
    TopicImage topic = image.topicByName(partition.topic()).orElseThrow(() -> unknown(partition));
    return require(topic, partition.partition());
  }

  private static UnknownTopicOrPartitionException unknown(TopicPartition partition) {
    return new UnknownTopicOrPartitionException("There is no partition " + partition);
  }

  private Replica require(TopicImage topic, int partition) {
    TopicIdPartition id = new TopicIdPartition(topic.id(), partition, topic.name());
    Optional<Replica> replica = roles.replica(id);
    if (replica.isPresent()) {
      return replica.get();
    }
    if (!topic.partitions().containsKey(partition)) {
      throw unknown(id.topicPartition());
    }
    Optional<String> reason = reconciler.whyOffline(id);
    if (reason.isPresent()) {
      throw new KafkaStorageException(reason.get());
    }
    reconciler.ask(id.topicPartition());
    throw new NotLeaderOrFollowerException(id.topicPartition() + " is not served here (yet)");
  }

  /**
   * The replica for a request with a topic id.
   *
   * @throws UnknownTopicIdException if the cluster has no such topic; otherwise as by name
   */
  public Replica require(Uuid topicId, int partition) {
    TopicImage topic =
        image
            .topicById(topicId)
            .orElseThrow(() -> new UnknownTopicIdException("There is no topic " + topicId));
    return require(topic, partition);
  }

  /**
   * Finds the replicas for one request, and waits briefly for those that are about to lead here.
   *
   * @param mayWait false if the thread has other work, so that the request is refused at once
   * @param waited hears of the nanoseconds of each wait
   */
  public ReplicaLookup lookup(boolean mayWait, LongConsumer waited) {
    return new ReplicaLookup(this, waits, mayWait, waited);
  }

  /** Whether a replica is being opened to lead here. It is then opened before others. */
  boolean hurry(TopicIdPartition id) {
    boolean isOpening = isOpening(id);
    if (isOpening) {
      reconciler.ask(id.topicPartition());
    }
    return isOpening;
  }

  private boolean isOpening(TopicIdPartition id) {
    return image
            .partition(id.topicId(), id.partition())
            .filter(it -> it.leader() == nodeId)
            .isPresent()
        && roles.replica(id).isEmpty()
        && reconciler.whyOffline(id).isEmpty();
  }

  /**
   * Makes this node refuse clients of all partitions that other in-sync replicas can lead,
   * including clients that wait. They get NOT_LEADER_OR_FOLLOWER. Must be repeated while that
   * lasts. Never waits.
   */
  public void standAside(boolean aside) {
    context.aside().ask(aside);
  }

  /** Whether this is the given broker, and it refuses clients of a partition that it leads. */
  public boolean standsAside(int broker) {
    return broker == nodeId && context.aside().isSeen();
  }

  /** As {@link LogEnds#highWatermarks}. */
  public CompletableFuture<Map<TopicIdPartition, Long>> highWatermarks(
      int leader, Collection<TopicIdPartition> ids) {
    return others.highWatermarks(leader, ids);
  }

  /** As {@link LogEnds#lastStableOffsets}. */
  public CompletableFuture<Map<TopicIdPartition, Long>> lastStableOffsets(
      int leader, Collection<TopicIdPartition> ids) {
    return others.lastStableOffsets(leader, ids);
  }

  /** As {@link LogEnds#withoutNewerEpoch}. */
  public CompletableFuture<Set<TopicIdPartition>> withoutNewerEpoch(
      int broker, Map<TopicIdPartition, Integer> leaderEpochs) {
    return others.withoutNewerEpoch(broker, leaderEpochs);
  }

  public FetcherStats following() {
    return fetchers.following();
  }

  public TrafficCounters traffic() {
    return traffic;
  }

  /**
   * The size of a replica, without what it has uploaded as the leader; 0 if it is not open here.
   */
  public long sizeBytes(TopicIdPartition id) {
    return get(id).map(replica -> replica.tiering().bytesToCopy()).orElse(0L);
  }

  public List<Replica> all() {
    return List.copyOf(roles.replicas());
  }

  /**
   * What a replica has that is not served, because its log is damaged or its tail is ambiguous.
   * Empty for all other replicas, and if nothing of the log is left.
   */
  public Optional<ReplicaLog> unservedLog(TopicPartition partition) {
    return id(partition).flatMap(reconciler::unservedLog);
  }

  /** Reads from the files of this node's replicas for the repair of others. */
  public BatchSupplier batches() {
    return reconciler.batches();
  }

  /** The offline partitions, with the reasons. */
  public Map<TopicPartition, String> offline() {
    return reconciler.offline();
  }

  /**
   * Opens, creates, changes and deletes replicas as an image demands, in the order of calls. Skips
   * an image if the next one arrives before its pass has begun. Open replicas get their new roles
   * at once, whatever else is being opened or deleted. A partition whose log cannot be opened is
   * reported, and the others go on.
   *
   * @return completes when the node matches the image; fails if the node stops before
   */
  public CompletableFuture<Void> reconcile(ClusterImage wanted) {
    lock.lock();
    try {
      image = wanted;
      context.throttles().update(wanted);
      traffic.accept(wanted);
      waits.retain(this::isOpening);
      matching.replaceAll((directory, _) ->
          CompletableFuture.allOf(
              roles.accept(wanted, directory), reconciler.accept(wanted, directory)));
      return CompletableFuture.allOf(matching.values().toArray(CompletableFuture<?>[]::new));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Completes when the replicas match the newest image so far. Does not wait for those on disks
   * that have not responded for this long.
   */
  public CompletableFuture<Void> reconciled(long hungNanos) {
    return lock.locked(() ->
        CompletableFuture.allOf(
            matching.entrySet().stream()
                .filter(each -> each.getKey().busyNanos() < hungNanos)
                .map(Map.Entry::getValue)
                .toArray(CompletableFuture<?>[]::new)));
  }

  /**
   * Finishes opening the present partition, opens no further ones, then refuses all requests. The
   * directories stay open.
   */
  @Override
  public void close() {
    reconciler.stop();
    roles.stop();
    fetchers.stop();
    isrProposer.stop();
    roles.takeOutAll();
  }
}
