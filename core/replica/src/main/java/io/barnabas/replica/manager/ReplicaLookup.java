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
 * Finds the replicas for one request. A client may learn that this node leads a new partition
 * before the node has that metadata, or has opened the log. Many clients do not repeat their first
 * request, so it waits for both, for two seconds in all. It blocks its connection meanwhile, so
 * later requests cannot overtake it. For one thread at a time.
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

  /** As {@link Replicas#require(TopicPartition)}, after the wait. */
  public Replica require(TopicPartition partition) {
    try {
      return replicas.require(partition);
    } catch (UnknownTopicOrPartitionException | NotLeaderOrFollowerException e) {
      await(partition);
      return replicas.require(partition);
    }
  }

  /** As {@link Replicas#require(Uuid, int)}, after the wait. */
  public Replica require(Uuid topicId, int partition) {
    try {
      return replicas.require(topicId, partition);
    } catch (UnknownTopicIdException
        | UnknownTopicOrPartitionException
        | NotLeaderOrFollowerException e) {
      await(topicId, partition);
      return replicas.require(topicId, partition);
    }
  }

  /** Waits if the replica may be about to lead here. Returns whether it is open. */
  public boolean await(TopicPartition partition) {
    return await(partition.hashCode(), () -> replicas.id(partition));
  }

  /** The same for a request with a topic id. */
  public boolean await(Uuid topicId, int partition) {
    return await(31 * topicId.hashCode() + partition, () -> replicas.id(topicId, partition));
  }

  private boolean await(int hash, Supplier<Optional<TopicIdPartition>> known) {
    if (mayWait && known.get().flatMap(replicas::get).isEmpty()) {
      long beginNanos = waits.nanoTime();
      if (!hasDeadline) {
        hasDeadline = true;
        deadlineNanos = beginNanos + ReplicaWaits.REQUEST_NANOS;
      }
      if (known.get().isEmpty() && !waits.wasUnknownLately(hash)) {
        if (!hasCaughtUp) {
          hasCaughtUp = true;
          waits.awaitMetadata(deadlineNanos);
        }
        if (known.get().isEmpty()) {
          waits.noteUnknown(hash);
        }
      }
      known.get().ifPresent(id -> waits.awaitOpening(id, replicas::hurry, deadlineNanos));
      waited.accept(waits.nanoTime() - beginNanos);
    }
    return known.get().flatMap(replicas::get).isPresent();
  }
}
