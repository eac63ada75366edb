package io.barnabas.queues.fetch;

import io.barnabas.queues.partition.QueueContext;
import io.barnabas.queues.partition.QueueMemory;
import io.barnabas.queues.partition.SharePartition;
import io.barnabas.queues.partition.SharePartitions;
import io.barnabas.queues.settings.ShareGroupConfig;
import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.world.Monitor;
import io.barnabas.world.Signal;
import io.barnabas.world.heap.HeapShare;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/** The partitions that one member fetches from this broker. Thread-safe. */
final class ShareSession {
  /** The estimated heap use of a share session, including the thread of a waiting fetch. */
  private static final int SESSION_BYTES = 2_048;

  /**
   * The estimated heap use of one partition in a share session, including its part of a waiting
   * fetch.
   */
  private static final int PARTITION_BYTES = 400;

  record Key(String group, String member) {}

  private final Key key;
  private final long connectionId;
  private final SharePartitions partitions;
  private final QueueMemory memory;
  private final Supplier<ShareGroupConfig> config;
  private final Monitor lock;

  // Guarded by lock.
  /**
   * The session's partitions, each with the loaded share partition that the member has joined, once
   * a fetch has opened it.
   */
  private final LinkedHashMap<SharePartitionKey, Optional<SharePartition>> fetched =
      new LinkedHashMap<>();

  private final Set<SharePartitionKey> unreadable = new HashSet<>();
  private Optional<Signal> waitingFetch = Optional.empty();
  private int nextEpoch = 1;
  private long chargedBytes;
  private boolean closed;

  ShareSession(Key key, long connectionId, QueueContext context, SharePartitions partitions) {
    this.key = key;
    this.connectionId = connectionId;
    this.partitions = partitions;
    memory = context.memory();
    config = context.configOf(key.group());
    lock = context.world().threads().newMonitor();
  }

  Key key() {
    return key;
  }

  long connectionId() {
    return connectionId;
  }

  int lockDurationMs() {
    return config.get().lockDurationMs();
  }

  SharePartitionKey keyOf(Uuid topicId, int partition) {
    return new SharePartitionKey(key.group(), topicId, partition);
  }

  int size() {
    return lock.locked(fetched::size);
  }

  /** Advances the session epoch if the request has the expected one, and returns whether it had. */
  boolean advanceEpoch(int epoch) {
    return lock.locked(() -> {
      if (epoch != nextEpoch) {
        return false;
      }
      nextEpoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
      return true;
    });
  }

  /**
   * Adds partitions to the session and removes forgotten ones. Returns false if the heap has no
   * space for them, in which case the caller must close the session.
   *
   * <p>Unknown or unauthorized partitions are kept, because a client may learn of a topic before
   * this broker does. They have a lower heap limit, since a client can invent any number.
   */
  boolean update(
      List<SharePartitionKey> added,
      List<SharePartitionKey> forgotten,
      Predicate<SharePartitionKey> isReadable) {
    return lock.locked(() -> {
      if (closed) {
        return true;
      }
      for (SharePartitionKey each : added) {
        if (fetched.putIfAbsent(each, Optional.empty()) == null && !isReadable.test(each)) {
          if (!memory.tryCountUnreadable(PARTITION_BYTES)) {
            return false;
          }
          unreadable.add(each);
        }
      }
      for (SharePartitionKey each : forgotten) {
        fetched
            .getOrDefault(each, Optional.empty())
            .ifPresent(joined -> joined.leave(key.member(), false));
        fetched.remove(each);
        uncountIfUnreadable(each);
      }
      long moreBytes =
          SESSION_BYTES
              + HeapShare.bytesOf(key.group())
              + (long) PARTITION_BYTES * fetched.size()
              - chargedBytes;
      if (moreBytes < 0) {
        memory.add(key.group(), moreBytes);
      } else if (moreBytes > 0 && !partitions.reserve(key.group(), moreBytes)) {
        return false;
      }
      chargedBytes += moreBytes;
      return true;
    });
  }

  /**
   * Registers a new fetch, ending the previous one's wait, and returns the session's partitions.
   * Their order rotates with each fetch, for fairness.
   */
  List<SharePartitionKey> beginFetch(Signal fetch) {
    return lock.locked(() -> {
      waitingFetch.ifPresent(Signal::close);
      waitingFetch = Optional.of(fetch);
      List<SharePartitionKey> order = List.copyOf(fetched.keySet());
      if (order.size() > 1) {
        fetched.putLast(order.getFirst(), fetched.getOrDefault(order.getFirst(), Optional.empty()));
      }
      return order;
    });
  }

  /**
   * Adds the session's member to a loaded share partition, and returns whether it had not joined
   * that instance yet.
   */
  boolean join(SharePartition partition) {
    return lock.locked(() -> {
      Optional<SharePartition> joined = Optional.of(partition);
      boolean isNew = !fetched.getOrDefault(partition.key(), joined).equals(joined);
      if (isNew) {
        fetched.put(partition.key(), joined);
        partition.join(key.member());
        uncountIfUnreadable(partition.key());
      }
      return isNew;
    });
  }

  private void uncountIfUnreadable(SharePartitionKey partition) {
    if (unreadable.remove(partition)) {
      memory.uncountUnreadable(PARTITION_BYTES);
    }
  }

  /**
   * Ends the session and its waiting fetch, and returns its heap. If {@code release} is true, the
   * records that the member has acquired are released.
   */
  void close(boolean release) {
    lock.runLocked(() -> {
      closed = true;
      waitingFetch.ifPresent(Signal::close);
      fetched
          .values()
          .forEach(each -> each.ifPresent(joined -> joined.leave(key.member(), release)));
      fetched.keySet().forEach(this::uncountIfUnreadable);
      fetched.clear();
      memory.add(key.group(), -chargedBytes);
      chargedBytes = 0;
    });
  }
}
