package io.barnabas.replica.manager;

import io.barnabas.replica.Replica;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Finds the replicas for one request, and waits briefly for those that are about to lead on this
 * node. A client can learn that this node leads a new partition before the node has that metadata
 * or has opened the log, and many clients do not retry their first request.
 *
 * <p>A request waits for at most two seconds in all. It blocks its connection meanwhile, so later
 * requests cannot overtake it. Only one thread at a time may use this.
 */
public final class ReplicaLookup {
  private final Replicas replicas;
  private final ReplicaWaits waits;
  private final boolean mayWait;
  private final LongConsumer waited;

  private boolean hasDeadline;
  private long deadlineNanos;
  private boolean hasCaughtUp;

  ReplicaLookup(Replicas replicas, ReplicaWaits waits, boolean mayWait, LongConsumer waited) {
    this.replicas = replicas;
    this.waits = waits;
    this.mayWait = mayWait;
    this.waited = waited;
  }

  /**
   * Returns the replica of a partition, after waiting briefly if it is unknown or not open yet. It
   * throws the same exceptions as {@link Replicas#require(TopicPartition)}.
   */
  public Replica require(TopicPartition partition) {
    try {
      return replicas.require(partition);
    } catch (UnknownTopicOrPartitionException | NotLeaderOrFollowerException e) {
      awaitOpen(partition);
      return replicas.require(partition);
    }
  }

  /**
   * Returns the replica of a partition that is named by its topic ID, after waiting briefly if it
   * is unknown or not open yet. It throws the same exceptions as {@link Replicas#require(Uuid,
   * int)}.
   */
  public Replica require(Uuid topicId, int partition) {
    try {
      return replicas.require(topicId, partition);
    } catch (UnknownTopicIdException
        | UnknownTopicOrPartitionException
        | NotLeaderOrFollowerException e) {
      awaitOpen(topicId, partition);
      return replicas.require(topicId, partition);
    }
  }

  /**
   * Waits briefly if the partition is unknown, or if its replica is being opened to lead on this
   * node. Returns whether the replica is open.
   */
  public boolean awaitOpen(TopicPartition partition) {
    return awaitOpen(partition.hashCode(), () -> replicas.id(partition));
  }

  /**
   * Waits briefly if the partition with this topic ID is unknown, or if its replica is being opened
   * to lead on this node. Returns whether the replica is open.
   */
  public boolean awaitOpen(Uuid topicId, int partition) {
    return awaitOpen(31 * topicId.hashCode() + partition, () -> replicas.id(topicId, partition));
  }

  private boolean awaitOpen(int hash, Supplier<Optional<TopicIdPartition>> known) {
    if (mayWait && known.get().flatMap(replicas::get).isEmpty()) {
      long beginNanos = waits.nanoTime();
      if (!hasDeadline) {
        hasDeadline = true;
        deadlineNanos = beginNanos + ReplicaWaits.REQUEST_NANOS;
      }
      if (known.get().isEmpty() && !waits.wasRecentlyUnknown(hash)) {
        if (!hasCaughtUp) {
          hasCaughtUp = true;
          waits.awaitMetadata(deadlineNanos);
        }
        if (known.get().isEmpty()) {
          waits.rememberUnknown(hash);
        }
      }
      known
          .get()
          .ifPresent(id -> waits.awaitOpening(id, replicas::prioritizeIfOpening, deadlineNanos));
      waited.accept(waits.nanoTime() - beginNanos);
    }
    return known.get().flatMap(replicas::get).isPresent();
  }
}
