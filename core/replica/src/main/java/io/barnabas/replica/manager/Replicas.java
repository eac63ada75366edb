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
 * All replicas on this node, and the entry point by which requests find them. It opens,
 * reconfigures and deletes replicas as the newest metadata image demands, on platform threads for
 * each data directory. Thread-safe.
 */
public final class Replicas implements AutoCloseable {
  private final int nodeId;
  private final ReplicaContext context;
  private final IsrProposer isrProposer;
  private final Fetchers fetchers;
  private final OpenReplicas openReplicas;
  private final ReplicaReconciler reconciler;
  private final TrafficCounters traffic;
  private final LogEnds logEnds;
  private final ReplicaWaits waits;
  private final Function<ClusterImage, Map<String, String>> topicDefaults;

  /** Held while an image is passed on, so that all parts get the images in the same order. */
  private final Mutex lock = new Mutex();

  /**
   * For each data directory, a future that completes when its replicas match the newest image.
   * Guarded by the lock.
   */
  private final Map<LogDirectory, CompletableFuture<Void>> matching = new LinkedHashMap<>();

  private volatile Optional<RemoteLog> remoteLog = Optional.empty();
  private volatile ClusterImage image = ClusterImage.empty("");

  /**
   * Starts the worker threads. No replica is opened before the first call of {@link #reconcile}.
   *
   * @param topicDefaults returns the values of the settings that a topic does not set itself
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
    logEnds = links.recovery().logEnds();
    directories.all().forEach(each -> matching.put(each, CompletableFuture.completedFuture(null)));
    isrProposer =
        new IsrProposer(
            world,
            links.proposals(),
            this::brokerEpoch,
            TimeUnit.MILLISECONDS.toNanos(links.lagTimeMaxMs()));
    fetchers = new Fetchers(world, links, this::brokerEpoch);
    NodeInImage self = new NodeInImage(nodeId, topicDefaults, links.incarnation());
    openReplicas = new OpenReplicas(world, self, fetchers, directories.all());
    waits = openReplicas.waits();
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
            new HungDiskGuard(openReplicas.replicas()),
            () -> remoteLog);
    reconciler =
        new ReplicaReconciler(world, directories, workers, context, self, links, openReplicas);
  }

  /** The value that a topic setting has in an image, also for a topic with no replica here. */
  public String topicSetting(ClusterImage known, String topic, String name) {
    Map<String, String> own = known.configsOf(new ConfigResource(ConfigResource.Type.TOPIC, topic));
    Map<String, String> inherited = TopicSettings.inheritedBy(topic, topicDefaults.apply(known));
    return TopicSettings.valueOf(name, own, inherited).trim();
  }

  /**
   * Begins to move replicas to other data directories of this node, from which they are served once
   * they are copied. The future completes with each partition's result when the moves have begun.
   */
  public CompletableFuture<Map<TopicPartition, Errors>> move(
      Map<TopicPartition, LogDirectory> targets) {
    Map<TopicPartition, Errors> results = new HashMap<>();
    Map<Replica, LogDirectory> open = new LinkedHashMap<>();
    targets.forEach((partition, target) ->
        get(partition)
            .ifPresentOrElse(
                replica -> open.put(replica, target),
                () -> results.put(partition, moveErrorForClosedReplica(partition))));
    return reconciler
        .move(open)
        .thenApply(begun -> {
          begun.forEach((id, error) -> results.put(id.topicPartition(), error));
          return results;
        });
  }

  private Errors moveErrorForClosedReplica(TopicPartition partition) {
    Optional<TopicIdPartition> id = id(partition);
    if (id.isEmpty()) {
      return Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }
    return reconciler.offlineReason(id.get()).isPresent()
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

  /** Connects the replicas with tiered storage. Call it before the first {@link #reconcile}. */
  public void useRemoteLog(RemoteLog remote) {
    remoteLog = Optional.of(remote);
  }

  /**
   * Sets the read barrier with which requests for unknown partitions wait for newer metadata.
   *
   * @param barrier returns a future that completes when {@link #reconcile} has got all metadata
   *     that was committed before the call
   */
  public void useReadBarrier(Supplier<CompletableFuture<Void>> barrier) {
    waits.useReadBarrier(barrier);
  }

  public Collection<LogMove> moves() {
    return reconciler.moves();
  }

  /**
   * Returns the IDs of the failed data directories that may be reported to the controller. A
   * directory is left out while the metadata still places a replica in it that has moved to a
   * working one. That replica would count as lost, and a partition that only this node has would
   * get no leader.
   *
   * @param known the current metadata image
   */
  public Set<Uuid> failedDirectories(ClusterImage known) {
    return reconciler.failedDirectories(known);
  }

  private long brokerEpoch() {
    return context.brokerEpoch(nodeId);
  }

  /** Returns the replica of a partition, if it is open on this node. */
  public Optional<Replica> get(TopicPartition partition) {
    return id(partition).flatMap(openReplicas::replica);
  }

  /** Returns the replica of a partition with this topic ID, if it is open on this node. */
  public Optional<Replica> get(TopicIdPartition id) {
    return openReplicas.replica(id);
  }

  /**
   * Returns the open replica of a partition, or throws the exception for the client.
   *
   * @throws UnknownTopicOrPartitionException if the cluster has no such partition
   * @throws KafkaStorageException if the replica is offline
   * @throws NotLeaderOrFollowerException if the replica is not on this node, or is not open yet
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
    Optional<Replica> replica = openReplicas.replica(id);
    if (replica.isPresent()) {
      return replica.get();
    }
    if (!topic.partitions().containsKey(partition)) {
      throw unknown(id.topicPartition());
    }
    Optional<String> reason = reconciler.offlineReason(id);
    if (reason.isPresent()) {
      throw new KafkaStorageException(reason.get());
    }
    reconciler.prioritizeOpening(id.topicPartition());
    throw new NotLeaderOrFollowerException(id.topicPartition() + " is not served here (yet)");
  }

  /**
   * Returns the open replica of a partition that is named by its topic ID, or throws the exception
   * for the client, as {@link #require(TopicPartition)} does.
   *
   * @throws UnknownTopicIdException if the cluster has no topic with this ID
   */
  public Replica require(Uuid topicId, int partition) {
    TopicImage topic =
        image
            .topicById(topicId)
            .orElseThrow(() -> new UnknownTopicIdException("There is no topic " + topicId));
    return require(topic, partition);
  }

  /**
   * Returns an object that finds the replicas for one request, and waits briefly for those that are
   * about to lead on this node.
   *
   * @param mayWait false if the calling thread must not block, so that the request is refused
   *     immediately
   * @param waited is passed the duration of each wait, in nanoseconds
   */
  public ReplicaLookup lookup(boolean mayWait, LongConsumer waited) {
    return new ReplicaLookup(this, waits, mayWait, waited);
  }

  /**
   * Whether a replica is being opened to lead on this node. If so, this moves it to the front of
   * the replicas that wait to be opened.
   */
  boolean prioritizeIfOpening(TopicIdPartition id) {
    boolean isOpening = isOpening(id);
    if (isOpening) {
      reconciler.prioritizeOpening(id.topicPartition());
    }
    return isOpening;
  }

  private boolean isOpening(TopicIdPartition id) {
    return image
            .partition(id.topicId(), id.partition())
            .filter(it -> it.leader() == nodeId)
            .isPresent()
        && openReplicas.replica(id).isEmpty()
        && reconciler.offlineReason(id).isEmpty();
  }

  /**
   * Begins or ends refusing the clients of all partitions that another in-sync replica could lead,
   * because this node's disk is hung. Clients get NOT_LEADER_OR_FOLLOWER, also those that are
   * already waiting. The caller repeats the call while the disk is hung. It never blocks.
   */
  public void setDiskHung(boolean isHung) {
    context.hungDiskGuard().setDiskHung(isHung);
  }

  /**
   * Whether the given broker is this node, and is refusing the clients of some partition that it
   * leads because its disk is hung.
   */
  public boolean refusesClientsForHungDisk(int broker) {
    return broker == nodeId && context.hungDiskGuard().isRefusingClients();
  }

  /**
   * Asks another broker for the high watermarks of partitions. The result omits those that it does
   * not lead.
   */
  public CompletableFuture<Map<TopicIdPartition, Long>> highWatermarks(
      int leader, Collection<TopicIdPartition> ids) {
    return logEnds.highWatermarks(leader, ids);
  }

  /**
   * Asks another broker for the last stable offsets of partitions. The result omits those that it
   * does not lead.
   */
  public CompletableFuture<Map<TopicIdPartition, Long>> lastStableOffsets(
      int leader, Collection<TopicIdPartition> ids) {
    return logEnds.lastStableOffsets(leader, ids);
  }

  /**
   * Asks another broker for which of these partitions it has a replica and knows no newer leader
   * epoch than the given one.
   */
  public CompletableFuture<Set<TopicIdPartition>> partitionsWithoutNewerEpoch(
      int broker, Map<TopicIdPartition, Integer> leaderEpochs) {
    return logEnds.partitionsWithoutNewerEpoch(broker, leaderEpochs);
  }

  public FetcherStats fetcherStats() {
    return fetchers.stats();
  }

  public TrafficCounters traffic() {
    return traffic;
  }

  /**
   * Returns the size of a replica's log, or 0 if it is not open on this node. For the leader of a
   * tiered partition it leaves out what is uploaded, because a new replica would not copy that.
   */
  public long sizeBytes(TopicIdPartition id) {
    return get(id).map(replica -> replica.tiering().bytesToCopy()).orElse(0L);
  }

  public List<Replica> all() {
    return List.copyOf(openReplicas.replicas());
  }

  /**
   * Returns a summary of the log of a replica that is not served because it is damaged or has an
   * ambiguous tail. It is empty for all other replicas, and if nothing of the log is left.
   */
  public Optional<ReplicaLog> unservedLog(TopicPartition partition) {
    return id(partition).flatMap(reconciler::unservedLog);
  }

  /** Returns the service that reads batches from this node's files for other brokers' repairs. */
  public BatchSupplier batchSupplier() {
    return reconciler.batches();
  }

  /** Returns the partitions that are offline on this node, each with the reason. */
  public Map<TopicPartition, String> offline() {
    return reconciler.offline();
  }

  /**
   * Opens, creates, reconfigures and deletes replicas in the background, so that they match a new
   * metadata image. An image is skipped if a newer one arrives before its pass has begun. Open
   * replicas get their new roles without waiting for others to be opened or deleted. A partition
   * whose log cannot be opened goes offline, and does not affect the others.
   *
   * @return a future that completes when the node matches the image, and fails if the node stops
   *     first
   */
  public CompletableFuture<Void> reconcile(ClusterImage wanted) {
    lock.lock();
    try {
      image = wanted;
      context.throttles().update(wanted);
      traffic.removeDeletedTopics(wanted);
      waits.forgetSlowUnlessOpening(this::isOpening);
      matching.replaceAll((directory, _) ->
          CompletableFuture.allOf(
              openReplicas.accept(wanted, directory), reconciler.accept(wanted, directory)));
      return CompletableFuture.allOf(matching.values().toArray(CompletableFuture<?>[]::new));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns a future that completes when the replicas match the newest image that has arrived so
   * far. It does not wait for data directories whose disk has been blocked for at least {@code
   * hungNanos}.
   */
  public CompletableFuture<Void> whenReconciled(long hungNanos) {
    return lock.locked(() ->
        CompletableFuture.allOf(
            matching.entrySet().stream()
                .filter(each -> each.getKey().oldestDiskCallNanos() < hungNanos)
                .map(Map.Entry::getValue)
                .toArray(CompletableFuture<?>[]::new)));
  }

  /**
   * Stops all threads after their current steps, and closes all replicas, which then refuse
   * requests. The data directories stay open.
   */
  @Override
  public void close() {
    reconciler.stop();
    openReplicas.stop();
    fetchers.stop();
    isrProposer.stop();
    openReplicas.closeAll();
  }
}
