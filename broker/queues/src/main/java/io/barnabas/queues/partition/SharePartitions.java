package io.barnabas.queues.partition;

import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.world.Monitor;
import io.barnabas.world.Printable;
import io.barnabas.world.RareLog;
import io.barnabas.world.heap.HeapShare;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The share partitions that this node has loaded. A fetch loads one. Thread-safe. */
public final class SharePartitions implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SharePartitions.class);
  private static final int PARTITION_BYTES =
      2_048 + WindowMemory.RESERVED_RECORDS * QueueMemory.RECORD_BYTES;
  private static final String NO_HEAP =
      "The group has used its part of the broker's heap for queues; give the broker a larger heap.";

  /**
   * How long a group counts as lacking heap after a refused reservation. A refused member retries
   * much sooner, which renews it.
   */
  private static final long REFUSAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final int MAX_REFUSED_GROUPS = 500;
  private static final int MAX_NAME_CHARACTERS = 200;

  private final QueueContext context;
  private final Replicas replicas;
  private final RareLog evictions;
  private final RareLog warnings;
  private final Map<SharePartitionKey, SharePartition> loaded =
      new ConcurrentSkipListMap<>(
          Comparator.comparing(SharePartitionKey::group)
              .thenComparing(SharePartitionKey::topicId)
              .thenComparingInt(SharePartitionKey::partition));

  /** The time of each group's last refused heap reservation, by truncated group ID. */
  private final Map<String, Long> refusedNanos = new ConcurrentHashMap<>();

  /**
   * The lock held while a share partition is added. An unloaded partition removes itself without
   * it.
   */
  private final Monitor adding;

  private boolean closed;

  public SharePartitions(QueueContext context, Replicas replicas) {
    this.context = context;
    this.replicas = replicas;
    adding = context.world().threads().newMonitor();
    evictions = new RareLog(context.world().clock(), TimeUnit.SECONDS.toNanos(1), 1);
    warnings = new RareLog(context.world().clock(), TimeUnit.MINUTES.toNanos(1), 1);
  }

  /**
   * The share partition, if it is loaded.
   *
   * @throws ApiException unless this node leads the partition
   */
  public Optional<SharePartition> find(SharePartitionKey key) {
    SharePartition known = loaded.get(key);
    if (known != null) {
      if (known.isStillLeader()) {
        return Optional.of(known);
      }
      known.end(known.notLeader());
    }
    Replica _ = leader(key);
    return Optional.empty();
  }

  /**
   * Returns the share partition, creating it if necessary. Its state may not be loaded yet.
   *
   * @throws ApiException if this node is not the leader, or REPLICA_NOT_AVAILABLE if the heap is
   *     used up
   */
  public SharePartition open(SharePartitionKey key) {
    return find(key).orElseGet(() -> adding.locked(() -> find(key).orElseGet(() -> add(key))));
  }

  public List<SharePartition> all() {
    return List.copyOf(loaded.values());
  }

  private SharePartition add(SharePartitionKey key) {
    if (closed) {
      throw new NotLeaderOrFollowerException("The broker is stopping.");
    }
    Replica replica = leader(key);
    long bytes = PARTITION_BYTES + HeapShare.bytesOf(key.group());
    if (!reserve(key.group(), bytes)) {
      throw new ReplicaNotAvailableException(NO_HEAP);
    }
    SharePartition partition =
        new SharePartition(
            context,
            key,
            replica,
            ended -> {
              loaded.remove(key, ended);
              context.memory().add(key.group(), -bytes);
            });
    loaded.put(key, partition);
    partition.start();
    return partition;
  }

  /**
   * Reserves heap for a group's share partition or session, unloading idle partitions if necessary.
   * Returns false if it does not fit.
   */
  public boolean reserve(String group, long bytes) {
    if (context.memory().tryTake(group, bytes)) {
      return true;
    }
    if (evictions.isDue("")) {
      all().forEach(SharePartition::endIfIdle);
    }
    boolean taken = context.memory().tryTake(group, bytes);
    if (!taken) {
      context.memory().refused();
      if (refusedNanos.size() >= MAX_REFUSED_GROUPS) {
        refusedNanos.clear();
      }
      refusedNanos.put(printableGroupId(group), context.world().clock().nanoTime());
      if (warnings.isDue("")) {
        LOG.warn("Group {}: {}", printableGroupId(group), NO_HEAP);
      }
    }
    return taken;
  }

  /** Returns whether a heap reservation for the group was refused within the last 30 seconds. */
  public boolean lacksHeap(String group) {
    Long nanos = refusedNanos.get(printableGroupId(group));
    return nanos != null && context.world().clock().nanoTime() - nanos < REFUSAL_NANOS;
  }

  private static String printableGroupId(String group) {
    return Printable.line(group, MAX_NAME_CHARACTERS);
  }

  private Replica leader(SharePartitionKey key) {
    Replica replica = replicas.require(key.topicId(), key.partition());
    if (!replica.isLeader()) {
      throw new NotLeaderOrFollowerException(
          "This broker does not lead %s.".formatted(replica.id().topicPartition()));
    }
    return replica;
  }

  @Override
  public void close() {
    adding.runLocked(() -> closed = true);
    all().forEach(each -> each.end(each.notLeader()));
  }
}
