package io.barnabas.records.fetch;

import io.barnabas.api.fetch.FetchSource;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.net.ClientActivity;
import io.barnabas.net.RefusedRequest;
import io.barnabas.replica.ReadLimit;
import io.barnabas.replica.Replica;
import io.barnabas.replica.ReplicaRead;
import io.barnabas.replica.TrafficCounters;
import io.barnabas.replica.manager.ReplicaLookup;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * The results of one pass over a fetch's partitions, by their index in the list. It owns the reads
 * until they are put into a response or closed. Used by one thread at a time.
 */
final class FetchResult implements FetchSource.Result {
  /** The preferred read replica that means that the client should keep reading from this broker. */
  static final int NONE_NEARER = FetchResponse.INVALID_PREFERRED_REPLICA_ID;

  private static final Set<Errors> LACKING =
      Set.of(
          Errors.UNKNOWN_TOPIC_ID,
          Errors.UNKNOWN_TOPIC_OR_PARTITION,
          Errors.NOT_LEADER_OR_FOLLOWER);

  private final List<FetchedPartition> partitions;
  private final ReadLimit upTo;
  private final @Nullable Replica[] replicas;
  private final @Nullable ReplicaRead[] reads;
  private final @Nullable Errors[] errors;
  private final long[] logStarts;
  private final int[] nearerReplicas;
  private long bytes;
  private boolean urgent;
  private boolean news;
  private int known;
  private boolean lacksReplicas;

  /**
   * Creates an empty result for the given partitions.
   *
   * @param others the number of the fetch's other partitions, which are unchanged and not read
   */
  FetchResult(List<FetchedPartition> partitions, int others, ReadLimit upTo) {
    this.partitions = partitions;
    known = others;
    this.upTo = upTo;
    replicas = new Replica[partitions.size()];
    reads = new ReplicaRead[partitions.size()];
    errors = new Errors[partitions.size()];
    logStarts = new long[partitions.size()];
    nearerReplicas = new int[partitions.size()];
    Arrays.fill(nearerReplicas, NONE_NEARER);
  }

  int size() {
    return reads.length;
  }

  FetchedPartition partition(int index) {
    return partitions.get(index);
  }

  /** Stores the successful read of the partition at an index, and takes ownership of it. */
  void recordRead(int index, Replica replica, ReplicaRead read) {
    replicas[index] = replica;
    reads[index] = read;
    bytes += bytesTowardsMinimum(index, read.records());
    urgent |= read.divergingEpoch().isPresent();
    news |=
        partitions
            .get(index)
            .isFollowerBehindOnOffsets(read.highWatermark(), read.logStartOffset());
    known++;
  }

  /**
   * Stores that the client should read the partition at an index from another broker, which makes
   * the fetch respond at once.
   *
   * @param read a read with offsets but no records
   */
  void recordPreferredReplica(int index, Replica replica, ReplicaRead read, int broker) {
    recordRead(index, replica, read);
    nearerReplicas[index] = broker;
    urgent = true;
  }

  /** The broker that the client should read from, or {@link #NONE_NEARER}. */
  int nearerReplica(int index) {
    return nearerReplicas[index];
  }

  /**
   * Returns the bytes that a read counts towards the fetch's minimum. A read truncated by the size
   * limit counts as full, because waiting would not enlarge it.
   */
  private int bytesTowardsMinimum(int index, LogSlice records) {
    return records.isCut()
        ? Math.max(records.sizeBytes(), partitions.get(index).maxBytes())
        : records.sizeBytes();
  }

  /**
   * Notes a partition that the cluster does not know. The fetch may wait, because the partition may
   * be created soon.
   */
  void recordUnknownPartition(int index, Errors error) {
    errors[index] = error;
    lacksReplicas = true;
  }

  /**
   * Notes a partition that cannot be read. The fetch must not wait then.
   *
   * @param logStartOffset -1 if the client does not need it
   */
  void recordError(int index, Errors error, long logStartOffset) {
    errors[index] = error;
    logStarts[index] = logStartOffset;
    urgent = true;
    known++;
    lacksReplicas |= error == Errors.NOT_LEADER_OR_FOLLOWER;
  }

  /** Returns whether any partition was unknown or is not served by this node. */
  boolean lacksReplicas() {
    return lacksReplicas;
  }

  /**
   * Waits briefly for this node to open the replicas of the partitions that were unknown or not
   * served here. Returns whether any of them is open now.
   */
  boolean awaitReplicas(ReplicaLookup lookup) {
    boolean isAnyOpen = false;
    for (int i = 0; i < errors.length; i++) {
      if (LACKING.contains(error(i))) {
        FetchedPartition.Key key = partitions.get(i).key();
        isAnyOpen |=
            key.byId()
                ? lookup.awaitOpen(key.topicId(), key.partition())
                : lookup.awaitOpen(new TopicPartition(key.topic(), key.partition()));
      }
    }
    return isAnyOpen;
  }

  /** Returns the error of the partition at an index, or NONE if it was read. */
  Errors error(int index) {
    Errors error = errors[index];
    return error == null ? Errors.NONE : error;
  }

  /**
   * Returns the log start offset to report with OFFSET_OUT_OF_RANGE for the partition at an index,
   * and -1 for any other result.
   */
  long logStartOffset(int index) {
    return error(index) == Errors.OFFSET_OUT_OF_RANGE ? logStarts[index] : -1;
  }

  /**
   * Returns the read of the partition at an index, or null if it failed. Its offsets remain
   * available after it is closed.
   */
  @Nullable ReplicaRead read(int index) {
    return reads[index];
  }

  /** Returns the replica of the partition at an index, or null if it could not be read. */
  @Nullable Replica replica(int index) {
    return replicas[index];
  }

  boolean hasRecords(int index) {
    ReplicaRead read = reads[index];
    return read != null && read.records().sizeBytes() > 0;
  }

  /** Returns whether any partition with records in this result is also streamed to a follower. */
  boolean hasStreamedRecords() {
    for (int i = 0; i < reads.length; i++) {
      Replica replica = replicas[i];
      if (replica != null && hasRecords(i) && replica.isStreamed()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether the client is up to date on the partition at an index, so that it needs no read
   * until its replica changes. The caller must hold the session's lock.
   */
  boolean isClientUpToDate(int index) {
    ReplicaRead read = reads[index];
    return read != null
        && nearerReplicas[index] == NONE_NEARER
        && read.divergingEpoch().isEmpty()
        && partitions
            .get(index)
            .isClientUpToDate(read.highWatermark(), read.logStartOffset(), read.readableEnd());
  }

  /**
   * Returns whether a replica has changed since it was read, or a download was pending, so that
   * reading again might give another result.
   */
  boolean isOutdated() {
    for (int i = 0; i < reads.length; i++) {
      Replica replica = replicas[i];
      ReplicaRead read = reads[i];
      if (replica != null
          && read != null
          && (replica.readableEnd(upTo) != read.readableEnd()
              || replica.highWatermark() != read.highWatermark()
              || read.isPending()
              || !replica.isReadable())) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean isEnough(int minBytes) {
    return bytes >= minBytes || urgent || known == 0;
  }

  @Override
  public boolean hasNewerOffsetsForFollower() {
    return news;
  }

  /**
   * Adds the sent bytes to the metrics.
   *
   * @param toFollower whether another node gets them
   */
  void recordTraffic(TrafficCounters traffic, boolean toFollower) {
    for (int i = 0; i < reads.length; i++) {
      Replica replica = replicas[i];
      ReplicaRead read = reads[i];
      if (replica != null && read != null) {
        String topic = replica.id().topic();
        int sentBytes = read.records().sizeBytes();
        traffic.add(topic, TrafficCounters.Kind.READS, 1);
        if (toFollower) {
          replica.recordBytesSentToFollower(sentBytes);
          traffic.addBytesSentToFollower(sentBytes);
        } else {
          traffic.add(topic, TrafficCounters.Kind.BYTES_OUT, sentBytes);
        }
      }
    }
  }

  /** Notes a consumer's reads and errors in the table of clients. */
  void recordClientActivity(ClientActivity client) {
    for (int i = 0; i < reads.length; i++) {
      FetchedPartition partition = partitions.get(i);
      int index = partition.key().partition();
      long offset = partition.fetchOffset();
      Replica replica = replicas[i];
      ReplicaRead read = reads[i];
      if (replica != null && read != null) {
        int sentBytes = read.records().sizeBytes();
        client.recordFetch(
            replica.id().topic(), index, offset, sentBytes, offset >= read.readableEnd());
      } else {
        client.recordRefusal(
            RefusedRequest.of(ApiKeys.FETCH, error(i))
                .withResource(partition.topic(), index)
                .withOffset(offset)
                .withMessage(
                    error(i) == Errors.OFFSET_OUT_OF_RANGE
                        ? partition.describeOffsetRange()
                        : null));
      }
    }
  }

  @Override
  public void close() {
    for (ReplicaRead read : reads) {
      if (read != null) {
        read.close();
      }
    }
  }
}
