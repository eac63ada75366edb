package io.barnabas.records.fetch;

import io.barnabas.log.segment.LogSlice;
import io.barnabas.replica.FetchSpec;
import io.barnabas.replica.FollowerFetch;
import io.barnabas.replica.ReadLimit;
import io.barnabas.replica.Registration;
import io.barnabas.replica.Replica;
import io.barnabas.replica.ReplicaRead;
import io.barnabas.replica.TrafficCounters;
import io.barnabas.replica.manager.Replicas;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Reads the partitions of one fetch, in their order, within its bounds. Never waits. */
final class FetchReader {
  /** The byte limit that stands for reading no records at all, not even a first batch. */
  private static final int NO_RECORDS = -1;

  /**
   * The most bytes that a fetch reads after the first partition that was not in the page cache, and
   * the most that it prefetches for the next fetch. Records are sent only when all are loaded, so
   * many large responses would evict each other's records, which would then be loaded twice.
   */
  private static final int MAX_COLD_BYTES = 8 << 20;

  private final Replicas replicas;
  private final FetchAuthorization acls;
  private final int maxBytes;
  private final ReadLimit upTo;
  private final @Nullable FollowerFetch asks;
  private final @Nullable FollowerFetch waits;
  private final Consumer consumer;

  /**
   * The options of a consumer's fetch.
   *
   * @param committedOnly whether its isolation level is read_committed
   * @param leaderOnly whether its request version is too old to read from followers
   * @param near the IDs of the brokers in its rack, which it should prefer
   */
  record Consumer(boolean committedOnly, boolean leaderOnly, Set<Integer> near) {
    private static final Consumer NONE = new Consumer(false, true, Set.of());
  }

  private FetchReader(
      Replicas replicas,
      FetchAuthorization acls,
      int maxBytes,
      ReadLimit upTo,
      Consumer consumer,
      @Nullable FollowerFetch asks,
      @Nullable FollowerFetch waits) {
    this.replicas = replicas;
    this.acls = acls;
    this.maxBytes = maxBytes;
    this.upTo = upTo;
    this.consumer = consumer;
    this.asks = asks;
    this.waits = waits;
  }

  /**
   * Creates the reader for one fetch request of a consumer.
   *
   * @param maxBytes the limit for all records, which the first batch may exceed
   */
  static FetchReader forConsumer(
      Replicas replicas, FetchAuthorization acls, int maxBytes, Consumer consumer) {
    ReadLimit upTo =
        consumer.committedOnly() ? ReadLimit.LAST_STABLE_OFFSET : ReadLimit.HIGH_WATERMARK;
    return new FetchReader(replicas, acls, maxBytes, upTo, consumer, null, null);
  }

  /**
   * Creates the reader for one fetch request of a follower, which reads up to the log end offset.
   */
  static FetchReader forFollower(
      Replicas replicas, FetchAuthorization acls, int maxBytes, int broker, long brokerEpoch) {
    return new FetchReader(
        replicas,
        acls,
        maxBytes,
        ReadLimit.LOG_END,
        Consumer.NONE,
        new FollowerFetch(broker, brokerEpoch, true),
        new FollowerFetch(broker, brokerEpoch, false));
  }

  /**
   * Returns a copy of this reader that reports offsets and errors but reads no records, for a
   * throttled consumer.
   */
  FetchReader withoutRecords() {
    return new FetchReader(replicas, acls, NO_RECORDS, upTo, consumer, asks, waits);
  }

  /** A callback that gets each partition's replica just before it is read. */
  @FunctionalInterface
  interface Watcher {
    void found(FetchedPartition partition, Replica replica);
  }

  /**
   * Reads the given partitions once. The caller must close the result.
   *
   * @param others the number of the fetch's partitions that are not read in this pass
   * @param first whether this is the request's first read, which reports a follower's progress
   */
  FetchResult read(List<FetchedPartition> partitions, int others, boolean first, Watcher watcher) {
    FetchResult result = new FetchResult(partitions, others, upTo);
    FetchAuthorization.Check check = acls.currentCheck();
    try {
      int freeBytes = Math.max(0, maxBytes);
      boolean atLeastOneBatch = maxBytes != NO_RECORDS;
      boolean hasPrefetched = false;
      long totalBytes = 0;
      for (int i = 0; i < partitions.size(); i++) {
        FetchedPartition partition = partitions.get(i);
        FetchSpec spec = partition.spec(freeBytes, atLeastOneBatch, upTo, consumer.leaderOnly());
        int size =
            isRefused(partition, i, check, result)
                ? 0
                : read(partition, i, spec, first ? asks : waits, watcher, result);
        atLeastOneBatch &= size == 0;
        totalBytes += size;
        freeBytes = Math.max(0, freeBytes - size);
        ReplicaRead read = result.read(i);
        if (read != null && spec.maxBytes() < partition.maxBytes() && hasHitLimit(read.records())) {
          // The response is full. Looking for batches that fit into the rest could read the disk
          // for each further partition.
          freeBytes = 0;
        }
        if (!hasPrefetched && read != null && read.records().wasCold()) {
          hasPrefetched = true;
          freeBytes = Math.min(freeBytes, MAX_COLD_BYTES);
          prefetch(partitions.subList(i + 1, partitions.size()), freeBytes, check);
        }
      }
      if (totalBytes <= MAX_COLD_BYTES) {
        prefetchForNextFetch(partitions, result);
      }
      return result;
    } catch (RuntimeException e) {
      result.close();
      throw e;
    }
  }

  /**
   * Returns whether a read stopped at its byte limit. Batches from tiered storage do not show that,
   * because they always count as cut short.
   */
  private static boolean hasHitLimit(LogSlice records) {
    return records.isCut() && (records.sizeBytes() == 0 || records.hasLocalBatches());
  }

  /**
   * Starts to load the next partitions after one had to wait for the disk, so that they load
   * concurrently and not one after the other.
   */
  private void prefetch(List<FetchedPartition> next, int bytes, FetchAuthorization.Check check) {
    int freeBytes = bytes;
    for (int i = 0; i < next.size() && freeBytes > 0; i++) {
      FetchedPartition partition = next.get(i);
      FetchSpec spec = partition.spec(freeBytes, false, upTo, consumer.leaderOnly());
      try {
        check.accept(partition.key());
        freeBytes -=
            partition
                .replica(replicas)
                .log()
                .prefetch(spec.fetchOffset(), Math.max(0, spec.maxBytes()));
      } catch (ApiException _) {
        // The read of this partition follows, and puts the same error into the response.
      }
    }
  }

  /** Starts to load what follows in the partitions that have more records than were read. */
  private static void prefetchForNextFetch(List<FetchedPartition> partitions, FetchResult result) {
    for (int i = 0; i < partitions.size(); i++) {
      ReplicaRead read = result.read(i);
      Replica replica = result.replica(i);
      if (read != null && replica != null && read.records().isCut()) {
        replica.log().prefetchAfter(read.records(), partitions.get(i).maxBytes());
      }
    }
  }

  private static boolean isRefused(
      FetchedPartition partition, int index, FetchAuthorization.Check check, FetchResult result) {
    try {
      check.accept(partition.key());
      return false;
    } catch (TopicAuthorizationException e) {
      result.recordError(index, Errors.forException(e), -1);
      return true;
    } catch (UnknownTopicIdException e) {
      result.recordUnknownPartition(index, Errors.UNKNOWN_TOPIC_ID);
      return true;
    }
  }

  /**
   * Registers a callback for whenever the replica's readable end moves: the log end offset for a
   * follower, and the high watermark for a consumer.
   */
  Registration listen(Replica replica, Runnable wake) {
    return upTo == ReadLimit.LOG_END ? replica.onLogEnd(wake) : replica.onHighWatermark(wake);
  }

  /**
   * Returns whether the partition at an index needs no further read until its replica changes. That
   * is never true for a follower outside the ISR, whose fetches must be seen so that it can rejoin
   * even without new records.
   */
  boolean isClientUpToDate(FetchResult result, int index) {
    Replica replica = result.replica(index);
    return result.isClientUpToDate(index)
        && (asks == null || (replica != null && replica.inSyncReplicas().contains(asks.broker())));
  }

  private int read(
      FetchedPartition partition,
      int index,
      FetchSpec spec,
      @Nullable FollowerFetch follower,
      Watcher watcher,
      FetchResult result) {
    try {
      Replica replica = partition.replica(replicas);
      watcher.found(partition, replica);
      OptionalInt nearer = replica.preferredReadReplica(consumer.near(), spec.fetchOffset());
      if (nearer.isPresent()) {
        result.recordPreferredReplica(
            index, replica, replica.readOffsetsOnly(spec), nearer.getAsInt());
        return 0;
      }
      ReplicaRead read =
          follower == null ? replica.readForConsumer(spec) : replica.read(spec, follower);
      if (follower != null && follower.isFirstRead() && read.divergingEpoch().isEmpty()) {
        partition.reportCompactedEnd(replica, follower.broker());
      } else if (follower != null && read.divergingEpoch().isPresent()) {
        partition.reportHighWatermark(
            replica, follower.broker(), read.divergingEpoch().get().endOffset());
      }
      result.recordRead(index, replica, read);
      return read.records().chargedBytes();
    } catch (UnknownTopicIdException | UnknownTopicOrPartitionException e) {
      result.recordUnknownPartition(index, Errors.forException(e));
    } catch (OffsetOutOfRangeException e) {
      // A follower needs the log's start offset to begin again there.
      result.recordError(
          index, Errors.forException(e), follower == null ? -1 : partition.foundLogStart());
    } catch (KafkaStorageException e) {
      partition
          .topic()
          .ifPresent(topic -> replicas.traffic().add(topic, TrafficCounters.Kind.FAILED_READS, 1));
      result.recordError(index, Errors.KAFKA_STORAGE_ERROR, -1);
    } catch (ApiException e) {
      result.recordError(index, Errors.forException(e), -1);
    }
    return 0;
  }
}
