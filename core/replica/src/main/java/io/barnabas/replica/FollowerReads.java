package io.barnabas.replica;

import io.barnabas.log.PartitionLog;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.replica.isr.LogBounds;
import io.barnabas.replica.isr.RetentionHold;
import io.barnabas.replica.isr.Role;
import io.barnabas.replica.remote.RemotePrefix;
import io.barnabas.replica.throttle.MoveThrottle;
import io.barnabas.replica.throttle.ReplicaThrottle;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.UnknownLeaderEpochException;
import org.jspecify.annotations.Nullable;

/**
 * Serves the fetches of a leader's followers, and records their progress. Followers read only the
 * local log, never tiered storage. Thread-safe.
 *
 * @param subscriptions a concurrent map with the current subscription of each streamed follower, by
 *     broker ID
 */
record FollowerReads(
    PartitionLog log,
    ReplicaContext context,
    ReplicationState replication,
    ReplicaReads reads,
    RemotePrefix prefix,
    ReplicaThrottle sending,
    RetentionHold retentionHold,
    Map<Integer, FollowerSubscription> subscriptions) {
  private static final int MIN_BURST_BYTES = 1 << 20;

  /**
   * Reads records for a follower up to the log end offset, and records the follower's progress. The
   * result has no records while a replication throttle applies to the follower.
   */
  ReplicaRead read(Role.Leader leader, FetchSpec spec, FollowerFetch follower) {
    if (!leader.replicas().contains(follower.broker()) || follower.broker() == context.nodeId()) {
      String message = "The reader is not a replica of " + log.id().topicPartition();
      throw spec.currentLeaderEpoch().isPresent()
          ? new UnknownLeaderEpochException(message)
          : new NotLeaderOrFollowerException(message);
    }
    if (!context.isCurrentBrokerEpoch(follower.broker(), follower.brokerEpoch())) {
      throw new NotLeaderOrFollowerException(
          "This is not from broker %s as it is registered here".formatted(follower.broker()));
    }
    if (follower.isFirstRead()) {
      endSubscription(subscriptions.get(follower.broker()));
    }
    try {
      ReplicaRead read = reads.readLocal(leader, limitBurst(leader, spec, follower));
      boolean held = isThrottled(leader, follower, read);
      if (follower.isFirstRead()
          && spec.currentLeaderEpoch().isPresent()
          && read.divergingEpoch().isEmpty()) {
        LogBounds bounds = new LogBounds(spec.readerLogStartOffset(), spec.fetchOffset());
        boolean sends = !held && read.records().sizeBytes() > 0;
        if (replication.onFollowerFetch(follower, bounds, leader.leaderEpoch(), sends) && sends) {
          // The follower is fetching the same records again, perhaps because they are corrupt here.
          reads.verify(spec, read);
        }
      }
      return held ? read.withoutRecords() : read;
    } catch (OffsetOutOfRangeException e) {
      if (spec.fetchOffset() < log.view().logStartOffset()) {
        retentionHold.beginFor(follower.broker());
      }
      throw e;
    } catch (IOException e) {
      throw ReplicaErrors.storageFailure(log.id(), e);
    }
  }

  /**
   * Checks and records a follower's position as an ordinary fetch does, and begins a subscription
   * there. It replaces the follower's earlier subscription.
   */
  FollowerSubscription subscribe(
      Replica replica, Role.Leader leader, FetchSpec position, FollowerFetch follower) {
    if (position.currentLeaderEpoch().isEmpty() || !leader.isr().contains(follower.broker())) {
      throw new NotLeaderOrFollowerException("The follower is not in the ISR of this leader epoch");
    }
    try (ReplicaRead read = read(leader, position, follower)) {
      if (read.divergingEpoch().isPresent()) {
        throw new OffsetOutOfRangeException("The follower's log diverges from the leader's");
      }
    }
    LogBounds bounds = new LogBounds(position.readerLogStartOffset(), position.fetchOffset());
    var begun = new FollowerSubscription(replica, this, follower, leader.leaderEpoch(), bounds);
    endSubscription(subscriptions.put(follower.broker(), begun));
    return begun;
  }

  /** Ends a subscription, if there is one, and wakes its stream so that the follower is told. */
  private void endSubscription(@Nullable FollowerSubscription subscription) {
    if (subscription != null) {
      subscription.end();
      replication.wakeListeners();
    }
  }

  /**
   * Reports this leader's log as corrupt if a follower proves that it lacks acknowledged records.
   * The proof is a follower's high watermark above the offset at which the two logs diverge,
   * without an unclean election that would explain it. The leader's own files may look intact,
   * because all of them may be an older copy.
   *
   * <p>The controller then elects a replica that has the records. If this leader has already
   * committed other records at those offsets, it stays the leader: the follower sets its own
   * records aside, and the status reports the loss.
   */
  void checkForLossProvedByFollower(
      int follower, int itsLastEpoch, long divergesAt, long itsHighWatermark) {
    ClusterImage image = context.image().get();
    Optional<TopicImage> topic = image.topicById(log.id().topicId());
    boolean mayGiveWay =
        image
            .partition(log.id().topicId(), log.id().partition())
            .filter(known -> known.isCleanSince(itsLastEpoch))
            // A controller of an earlier release elects only members of the ISR and the ELR.
            .filter(known ->
                known.isr().size() + known.elr().size() > 1 || ReleaseLevels.comparesLogs(image))
            .isPresent();
    if (mayGiveWay
        && replication.highWatermark() <= divergesAt
        && !new Elections(image).rules(topic.orElseThrow()).unclean()) {
      throw log.markRecordsMissing(
          divergesAt, itsHighWatermark, "ends below the high watermark of node " + follower);
    }
  }

  /**
   * Limits a throttled follower's read to what its throttles allow in a second, but not below
   * Kafka's default for a fetch. A throttle only delays the response after one that has exceeded
   * it, so it would not slow down a partition that fits into one large response.
   */
  private FetchSpec limitBurst(Role.Leader leader, FetchSpec spec, FollowerFetch follower) {
    if (spec.maxBytes() <= MIN_BURST_BYTES || leader.isr().contains(follower.broker())) {
      return spec;
    }
    Optional<MoveThrottle> move = context.throttles().balancing().of(log.id(), follower.broker());
    long burstBytes =
        Math.min(sending.burstBytes(), move.map(MoveThrottle::burstBytes).orElse(Long.MAX_VALUE));
    return spec.withMaxBytes(Math.clamp(burstBytes, MIN_BURST_BYTES, spec.maxBytes()));
  }

  /**
   * Whether a replication throttle withholds the records of this read from the follower. Followers
   * in the ISR are never throttled, because producers with acks=all wait for them.
   */
  private boolean isThrottled(Role.Leader leader, FollowerFetch follower, ReplicaRead read) {
    if (sending.isExceeded() && !leader.isr().contains(follower.broker())) {
      return true;
    }
    Optional<MoveThrottle> move = context.throttles().balancing().of(log.id(), follower.broker());
    return move.isPresent()
        && !leader.isr().contains(follower.broker())
        && !move.get().tryAcquire(read.records().sizeBytes(), prefix.bytesToCopy());
  }
}
