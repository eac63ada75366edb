package io.barnabas.records.fetch;

import io.barnabas.replica.Replica;
import io.barnabas.world.heap.HeapShare;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.kafka.common.requests.FetchMetadata;

/**
 * The partitions that a client fetches (KIP-227). The client's next request names only the changes,
 * and the node reads only the partitions that may have news. Thread-safe.
 */
final class FetchSession {
  /**
   * The interval at which all partitions of a session are read, because a log start offset can move
   * without a notification.
   */
  private static final long FULL_READ_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * The estimated heap use of one partition in a session, with its map entries and listener but
   * without its topic name.
   */
  private static final int PARTITION_BYTES = 400;

  private final int id;
  private final boolean usesTopicIds;
  private final long createdMs;
  private final ReentrantLock lock = new ReentrantLock();
  private final ReadyPartitions ready = new ReadyPartitions();

  // Guarded by lock.
  private final Map<FetchedPartition.Key, FetchedPartition> partitions = new LinkedHashMap<>();
  private long bytes;
  private long allReadNanos;
  private boolean closed;

  /** The epoch that the next request must have. */
  private int epoch = FetchMetadata.nextEpoch(FetchMetadata.INITIAL_EPOCH);

  /** The monotonic time of the session's last use. */
  private volatile long lastUsedMs;

  /** The accounted heap bytes, which change only under a lock of {@link FetchSessions}. */
  private volatile long size;

  /** Creates a session in which all partitions are due for a read. */
  FetchSession(int id, boolean usesTopicIds, long nowMs, List<FetchedPartition> fetched) {
    this.id = id;
    this.usesTopicIds = usesTopicIds;
    createdMs = nowMs;
    lastUsedMs = nowMs;
    allReadNanos = TimeUnit.MILLISECONDS.toNanos(nowMs) - FULL_READ_INTERVAL_NANOS;
    for (FetchedPartition partition : fetched) {
      partitions.put(partition.key(), partition);
      bytes += bytesOf(partition.key());
    }
    size = bytes;
  }

  /** An upper estimate of the heap that a session needs for a partition. */
  static long bytesOf(FetchedPartition.Key key) {
    // The map keeps the name of the first request, and the partition that of the last.
    return PARTITION_BYTES + (key.byId() ? 0 : 2 * HeapShare.bytesOf(key.topic()));
  }

  int id() {
    return id;
  }

  boolean usesTopicIds() {
    return usesTopicIds;
  }

  <T> T locked(Supplier<T> action) {
    lock.lock();
    try {
      return action.get();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the set of the session's partitions that may have changed and must be read. */
  ReadyPartitions ready() {
    return ready;
  }

  /**
   * Removes and returns the partitions that are due for a read, which every five seconds are all of
   * them. The caller must add back those on which the client is not up to date.
   */
  ReadyPartitions.Taken takeReady(long nowNanos) {
    lock.lock();
    try {
      if (nowNanos - allReadNanos >= FULL_READ_INTERVAL_NANOS) {
        allReadNanos = nowNanos;
        ready.add(partitions.keySet());
      }
      return ready.take();
    } finally {
      lock.unlock();
    }
  }

  /** The partitions with these keys that are still in the session. */
  List<FetchedPartition> partitions(List<FetchedPartition.Key> keys) {
    lock.lock();
    try {
      List<FetchedPartition> found = new ArrayList<>(keys.size());
      for (FetchedPartition.Key key : keys) {
        FetchedPartition partition = partitions.get(key);
        if (partition != null) {
          found.add(partition);
        }
      }
      return found;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Subscribes to a replica so that each of its changes marks the partition as due for a read. It
   * must be called before the partition is read.
   */
  void listenTo(FetchedPartition partition, Replica replica, FetchReader reader) {
    lock.lock();
    try {
      // A partition that has replaced this one is ready, and begins to listen at its own read.
      if (!closed && partition.equals(partitions.get(partition.key()))) {
        partition.listenTo(replica, reader, () -> onChange(partition.key()));
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Marks a partition as due for a read, and stops listening until that read if it is overdue.
   * Otherwise the sessions of clients that are gone would slow down every append.
   */
  private void onChange(FetchedPartition.Key key) {
    // A thread that appends or fsyncs must not wait for the lock. The next change tries again.
    if (ready.changed(key) && lock.tryLock()) {
      try {
        FetchedPartition partition = partitions.get(key);
        if (partition != null && ready.isOverdue(key)) {
          partition.stopListening();
        }
      } finally {
        lock.unlock();
      }
    }
  }

  int partitionCount() {
    lock.lock();
    try {
      return partitions.size();
    } finally {
      lock.unlock();
    }
  }

  /** Stops listening to all replicas. */
  void close() {
    lock.lock();
    try {
      closed = true;
      partitions.values().forEach(FetchedPartition::stopListening);
    } finally {
      lock.unlock();
    }
  }

  // --- under locked()

  long bytes() {
    return bytes;
  }

  int epoch() {
    return epoch;
  }

  /** Applies a request's changes. The next request must have the next epoch. */
  void update(Collection<FetchedPartition> asked, Collection<FetchedPartition.Key> forgotten) {
    List<FetchedPartition.Key> keys = new ArrayList<>(asked.size());
    for (FetchedPartition partition : asked) {
      keys.add(partition.key());
      FetchedPartition before = partitions.put(partition.key(), partition);
      if (before != null) {
        partition.inheritSessionState(before);
      } else {
        bytes += bytesOf(partition.key());
      }
    }
    ready.add(keys);
    for (FetchedPartition.Key key : forgotten) {
      FetchedPartition before = partitions.remove(key);
      if (before != null) {
        before.stopListening();
        bytes -= bytesOf(key);
      }
    }
    epoch = FetchMetadata.nextEpoch(epoch);
  }

  // --- for the caches of sessions

  long createdMs() {
    return createdMs;
  }

  long lastUsedMs() {
    return lastUsedMs;
  }

  void usedAt(long nowMs) {
    lastUsedMs = nowMs;
  }

  /** Returns the session's heap bytes as last accounted by the session cache. */
  long size() {
    return size;
  }

  void setAccountedBytes(long countedBytes) {
    size = countedBytes;
  }
}
