package io.barnabas.replica;

import io.barnabas.log.LogView;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.batch.RecordCheck;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.partition.Appended;
import io.barnabas.log.partition.OffsetAndTimestamp;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.producer.VerificationGuard;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.replica.isr.RetentionHold;
import io.barnabas.replica.isr.Role;
import io.barnabas.replica.isr.TopicMode;
import io.barnabas.replica.throttle.ReplicaThrottle;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * One partition's replica on this node, through which all requests append to and read from its log.
 * It refuses requests with {@link ApiException}s that carry Kafka's error codes. Records below the
 * high watermark are committed; the high watermark falls only when a follower truncates its log.
 * Thread-safe.
 */
public final class Replica {
  private final PartitionLog log;
  private final ReplicaContext context;
  private final ReplicationState replication;
  private final RoleChecks roleChecks;
  private final TieredReplica tiering;
  private final ReplicaReads reads;
  private final TieredReads tieredReads;
  private final FollowerReads followerReads;
  private final MissedMarkerCheck missedMarkerCheck = new MissedMarkerCheck();
  private final CompactedEnds compactedEnds;
  private volatile boolean deletable;

  /** The replication throttle for sending this partition's records to followers. */
  private final ReplicaThrottle leaderThrottle;

  /** The replication throttle for fetching this partition's records from the leader. */
  private final ReplicaThrottle followerThrottle;

  /**
   * Creates the replica for an open log, in its first role.
   *
   * @param unresolvedProposalEpoch if the replica is reopened, the leader epoch in which an ISR
   *     proposal from before the reopening may still take effect; otherwise -1
   */
  public Replica(
      PartitionLog log,
      ReplicaContext context,
      Role role,
      TopicConfig config,
      int unresolvedProposalEpoch) {
    this.log = log;
    this.context = context;
    leaderThrottle = new ReplicaThrottle(context.throttles().sending());
    followerThrottle = new ReplicaThrottle(context.throttles().fetching());
    replication = new ReplicationState(log, context, unresolvedProposalEpoch);
    roleChecks = new RoleChecks(log.id(), replication);
    tiering = new TieredReplica(log, replication, context.remoteLog());
    reads = new ReplicaReads(log, replication, tiering);
    tieredReads = new TieredReads(log, replication, reads, tiering);
    RetentionHold hold = new RetentionHold(context.clock());
    log.retentionLimits().postponeIf(() -> hold.postponesCheck(replication.role()));
    followerReads =
        new FollowerReads(
            log,
            context,
            replication,
            reads,
            tiering,
            leaderThrottle,
            hold,
            new ConcurrentHashMap<>(0));
    compactedEnds = new CompactedEnds(log, context.nodeId(), replication::role);
    // This must be set before the high watermark, because compaction may begin as soon as the log
    // has that.
    log.watchCompactedEndOfOtherReplicas(
        () -> compactedEnds.compactedEndOfOtherReplicas(context.nodeId()));
    log.watchHighWatermark(replication::highWatermark);
    tiering.connectToRetention();
    // The listener is added before the role is set, because a flush between the two steps would
    // otherwise be missed.
    log.onFlushed(end -> replication.advanceHighWatermark());
    update(role, config);
  }

  public TopicIdPartition id() {
    return log.id();
  }

  /**
   * Returns the offset up to which a reader may read now: the log end offset, the high watermark or
   * the last stable offset.
   */
  public long readableEnd(ReadLimit limit) {
    return switch (limit) {
      case LOG_END -> log.view().logEndOffset();
      case HIGH_WATERMARK -> highWatermark();
      case LAST_STABLE_OFFSET -> lastStableOffset();
    };
  }

  /**
   * Whether consumers may read from this replica. It must be the leader or an in-sync follower, and
   * must not be refusing clients because of a hung disk.
   */
  public boolean isReadable() {
    return replication.role().isReadable() && !replication.refusesClientsForHungDisk();
  }

  /** Whether this node leads the partition and serves clients as its leader. */
  public boolean isLeader() {
    return replication.role() instanceof Role.Leader && !replication.refusesClientsForHungDisk();
  }

  /**
   * Whether this replica may be about to become the leader: it is an in-sync follower and has not
   * led in the last two seconds. A client can learn of a new leadership before the new leader does,
   * so its request should wait briefly. Listeners of {@link #onHighWatermark} are notified when the
   * role changes.
   */
  public boolean mayLeadSoon() {
    return replication.mayLeadSoon();
  }

  /**
   * Records that a request has waited for this replica to become the leader and has timed out.
   * {@link #mayLeadSoon} is then false for two seconds, so that further requests do not wait.
   */
  public void recordLeadershipWaitTimedOut() {
    replication.recordLeadershipWaitTimedOut();
  }

  /**
   * Whether this node leads the partition but refuses its clients, because its disk is hung and
   * another in-sync replica can lead. See {@link HungDiskGuard}.
   */
  public boolean refusesClientsForHungDisk() {
    return replication.refusesClientsForHungDisk();
  }

  /**
   * Whether this node leads the partition in exactly this leader epoch, even if it refuses clients
   * because of a hung disk.
   */
  public boolean leadsIn(int leaderEpoch) {
    return replication.role() instanceof Role.Leader leader && leader.leaderEpoch() == leaderEpoch;
  }

  /**
   * Whether this node has led the partition in the given leader epoch and in every later one, even
   * if it refuses clients because of a hung disk. It is false if the node has skipped an epoch,
   * because another node may have led in that epoch.
   */
  public boolean leadsSince(int leaderEpoch) {
    return replication.leadsSince(leaderEpoch);
  }

  public int leaderEpoch() {
    return replication.role().leaderEpoch();
  }

  /**
   * Returns the high watermark. All records below it are durable on every in-sync replica, and
   * consumers may read them.
   */
  public long highWatermark() {
    return replication.highWatermark();
  }

  /**
   * Returns the last stable offset. All records below it are committed and belong to no open
   * transaction.
   */
  public long lastStableOffset() {
    return log.lastStableOffset(replication.highWatermark());
  }

  /**
   * Returns the partition's start and end offsets. The log start offset includes records in tiered
   * storage; a follower knows only a lower bound for it.
   */
  public LogView view() {
    LogView local = log.view();
    return tiering.isEnabled()
        ? new LogView(
            tiering.startOffset(local.logStartOffset()),
            local.logEndOffset(),
            local.acknowledgedEnd())
        : local;
  }

  /**
   * Returns the log start offset to put into the response to an append. For a tiered partition it
   * includes the records in tiered storage.
   */
  public long logStartOffset(Appended appended) {
    return tiering.isEnabled() ? view().logStartOffset() : appended.logStartOffset();
  }

  /**
   * Returns the broker IDs of the ISR, or an empty list if this node does not lead the partition.
   */
  public List<Integer> inSyncReplicas() {
    return replication.role() instanceof Role.Leader leader ? leader.isr() : List.of();
  }

  /** Returns this replica's log for inspection. Callers must not change it. */
  public PartitionLog log() {
    return log;
  }

  /**
   * Appends batches as the leader, and starts their flush. It writes the offsets, the leader epoch
   * and, if the topic asks for that, the timestamps into the caller's buffer.
   *
   * @throws ApiException with the error for the producer, in which case nothing was appended
   */
  public AppendTicket append(ByteBuffer batches, Origin origin, Acks acks) {
    return append(batches, origin, acks, OptionalInt.empty(), Optional.empty());
  }

  /**
   * Appends batches as the leader, with the further checks that transactions need, and starts their
   * flush.
   *
   * @param currentLeaderEpoch if present, the append is refused in any other leader epoch
   * @param guard proves that the coordinator has verified the transaction; see {@link
   *     PartitionLog#beginTransactionVerification}
   * @throws ApiException with the error for the producer, which is FENCED_LEADER_EPOCH or
   *     UNKNOWN_LEADER_EPOCH in another epoch
   */
  public AppendTicket append(
      ByteBuffer batches,
      Origin origin,
      Acks acks,
      OptionalInt currentLeaderEpoch,
      Optional<VerificationGuard> guard) {
    return append(
        acks,
        currentLeaderEpoch,
        epoch -> log.append(batches, new AppendContext(epoch, origin, guard)));
  }

  /**
   * Appends one partition's batches of a Produce request without starting their flush. The caller
   * appends all partitions first, and then calls {@link AppendTicket#startFlushAndReplication} for
   * each, so that they share one disk write and one response to each follower.
   *
   * @throws ApiException with the error for the producer, in which case nothing was appended
   */
  public AppendTicket appendWithoutFlush(
      ByteBuffer batches,
      Acks acks,
      Optional<VerificationGuard> guard,
      Optional<RecordCheck> check) {
    return write(
        roleChecks.requireWritableLeader(OptionalInt.empty()),
        acks,
        epoch ->
            log.append(
                batches, AppendContext.unflushed(epoch, Origin.CLIENT, guard).withCheck(check)));
  }

  /**
   * Appends the marker that commits or aborts a transaction in this partition. The transaction ends
   * for consumers when all in-sync replicas have the marker.
   *
   * @param currentLeaderEpoch if present, the marker is refused in any other leader epoch
   * @throws ApiException as for an append; INVALID_PRODUCER_EPOCH or TRANSACTION_COORDINATOR_FENCED
   *     if the log has a newer producer epoch or coordinator epoch
   */
  public AppendTicket endTransaction(TransactionEnd end, OptionalInt currentLeaderEpoch) {
    return append(Acks.ALL, currentLeaderEpoch, epoch -> log.endTransaction(end, epoch));
  }

  interface Writing {
    Appended appendInEpoch(int leaderEpoch) throws IOException;
  }

  private AppendTicket append(Acks acks, OptionalInt currentLeaderEpoch, Writing writing) {
    AppendTicket ticket =
        write(roleChecks.requireWritableLeader(currentLeaderEpoch), acks, writing);
    replication.onAppended();
    return ticket;
  }

  AppendTicket write(Role.Leader leader, Acks acks, Writing writing) {
    int enough = leader.effectiveMinIsr(replication.minInsyncReplicas());
    if (acks == Acks.ALL && leader.isr().size() < enough) {
      throw new NotEnoughReplicasException(
          "%s has %s in-sync replicas and needs %s"
              .formatted(id().topicPartition(), leader.isr().size(), enough));
    }
    try {
      int epoch = leader.leaderEpoch();
      return new AppendTicket(replication, acks, epoch, writing.appendInEpoch(epoch));
    } catch (IOException e) {
      throw ReplicaErrors.storageFailure(id(), e);
    }
  }

  /**
   * Adds a listener that runs whenever the high watermark or the replica's role changes. The
   * listener must not block.
   */
  public Registration onHighWatermark(Runnable listener) {
    return replication.addListener(listener, false);
  }

  /**
   * Adds a listener that runs after each append by the leader, and whenever the high watermark or
   * the replica's role changes. The listener must not block.
   */
  public Registration onLogEnd(Runnable listener) {
    return replication.addListener(listener, true);
  }

  /**
   * Reads records for a consumer or for the node itself. It blocks only if the read finds signs of
   * corruption, until the log has been checked. Records that must first be downloaded from tiered
   * storage give a {@link ReplicaRead#isPending pending} result.
   *
   * @throws ApiException NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH,
   *     OFFSET_OUT_OF_RANGE or KAFKA_STORAGE_ERROR
   */
  public ReplicaRead read(FetchSpec spec) {
    Role role = roleChecks.checkReadable(spec);
    if (role instanceof Role.Follower && spec.fetchOffset() > log.view().logEndOffset()) {
      // This follower may merely be behind the reader, so it must not compare leader epochs and
      // report a divergence.
      throw new OffsetOutOfRangeException(
          "Offset %s of %s is not here yet".formatted(spec.fetchOffset(), id().topicPartition()));
    }
    try {
      return tiering.isEnabled() ? tieredReads.read(role, spec) : reads.readLocal(role, spec);
    } catch (IOException e) {
      throw ReplicaErrors.storageFailure(id(), e);
    }
  }

  /**
   * Reads records for an outside consumer. Unlike {@link #read}, it fails with CORRUPT_MESSAGE at
   * lost offsets until an operator has accepted their loss. The node's own readers skip such
   * offsets, which an internal topic has only after an operator's unclean election.
   */
  public ReplicaRead readForConsumer(FetchSpec spec) {
    try {
      reads.checkNotLost(spec.fetchOffset());
    } catch (IOException e) {
      throw ReplicaErrors.storageFailure(id(), e);
    }
    return read(spec);
  }

  /**
   * Returns the partition's offsets without records, whatever the fetch offset is. It is the
   * response for a consumer that is redirected to another replica.
   *
   * @throws ApiException NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH or UNKNOWN_LEADER_EPOCH
   */
  public ReplicaRead readOffsetsOnly(FetchSpec spec) {
    roleChecks.checkReadable(spec);
    return reads.offsetsOnly(spec, highWatermark());
  }

  /**
   * Chooses the follower that a consumer should read from instead of this leader (KIP-392). Of the
   * in-sync followers that are near the consumer and have its offset, it is the one with the
   * longest log. The result is empty if there is none, or if this node is near the consumer itself.
   *
   * @param near the IDs of the brokers in the consumer's rack
   * @param offset the consumer's next offset
   */
  public OptionalInt preferredReadReplica(Set<Integer> near, long offset) {
    return near.isEmpty() || near.contains(context.nodeId())
        ? OptionalInt.empty()
        : replication.furthestFollower(near, offset);
  }

  /**
   * Reads records for a follower up to the log end offset, and records the follower's progress. The
   * result has no records while a replication throttle applies to the follower.
   *
   * @throws ApiException as for a consumer's read; also UNKNOWN_LEADER_EPOCH or
   *     NOT_LEADER_OR_FOLLOWER if the reader is not an assigned replica, or if its broker epoch is
   *     not that of its current registration
   */
  public ReplicaRead read(FetchSpec spec, FollowerFetch follower) {
    return followerReads.read(
        roleChecks.requireLeaderForFollower(spec.currentLeaderEpoch()), spec, follower);
  }

  /**
   * Begins an in-sync follower's subscription at a position, which is checked and recorded like
   * that of a fetch. The follower's next fetch or subscription ends it. Listeners of {@link
   * #onLogEnd} run whenever it may have something to send.
   *
   * @throws ApiException as for a follower's read; also if the follower is not in the ISR, or if
   *     its log diverges
   */
  public FollowerSubscription subscribe(FetchSpec position, int broker, long brokerEpoch) {
    Role.Leader leader = roleChecks.requireLeaderForFollower(position.currentLeaderEpoch());
    return followerReads.subscribe(
        this, leader, position, new FollowerFetch(broker, brokerEpoch, true));
  }

  /** Whether this leader streams its records to a follower. */
  public boolean isStreamedTo(int follower) {
    FollowerSubscription subscription = followerReads.subscriptions().get(follower);
    return subscription != null && subscription.isActive();
  }

  /** Whether this leader streams its records to any follower. */
  public boolean isStreamed() {
    for (FollowerSubscription subscription : followerReads.subscriptions().values()) {
      if (subscription.isActive()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Checks whether this leader has lost acknowledged records. Call it when a follower's high
   * watermark is above the offset at which its log diverges from the leader's.
   *
   * @throws ApiException KAFKA_STORAGE_ERROR if this replica is now reported as corrupt, so that
   *     another one is elected
   */
  public void checkAgainstFollower(
      int follower, int itsLastEpoch, long divergesAt, long itsHighWatermark) {
    followerReads.checkForLossProvedByFollower(
        follower, itsLastEpoch, divergesAt, itsHighWatermark);
  }

  /**
   * Returns the partition's state in this node's newest metadata image; empty if it was deleted.
   */
  public Optional<PartitionImage> partition() {
    return context.image().get().partition(id().topicId(), id().partition());
  }

  /**
   * Whether the metadata proves that no unclean election has happened since the given leader epoch,
   * so that the leader has all records that were acknowledged in it. Below feature level 4 the
   * metadata does not record automatic unclean elections, so the result is false for a topic that
   * allows them.
   */
  public boolean isKnownCleanSince(int epoch) {
    ClusterImage image = context.image().get();
    Uuid topic = id().topicId();
    return image.partition(topic, id().partition()).filter(it -> it.isCleanSince(epoch)).isPresent()
        && (ReleaseLevels.hasReplicaHealth(image)
            || !new Elections(image).rules(image.topicById(topic).orElseThrow()).unclean());
  }

  /** Counts bytes that were sent to a follower against the leader's replication throttle. */
  public void recordBytesSentToFollower(long bytes) {
    leaderThrottle.record(bytes);
  }

  /** Returns the replication throttle that applies when this replica fetches from its leader. */
  public ReplicaThrottle followerThrottle() {
    return followerThrottle;
  }

  /**
   * Looks up an offset in the local log for a ListOffsets request. Any replica responds if the
   * limit is the log end offset; the other limits need the leader.
   *
   * @param timestampMs a record timestamp, or one of the special values of {@link
   *     ListOffsetsRequest}
   * @return the offset and its timestamp, which are both -1 if no record matches
   * @throws ApiException with the same errors as {@link #read}
   */
  public OffsetAndTimestamp listOffset(
      long timestampMs, ReadLimit limit, OptionalInt currentLeaderEpoch) {
    try {
      if (limit != ReadLimit.LOG_END) {
        return reads.listOffset(roleChecks.requireLeader(currentLeaderEpoch), timestampMs, limit);
      }
      roleChecks.requireRoleInEpoch(currentLeaderEpoch);
      return reads.findOffsetBelow(
          timestampMs, log.view().logEndOffset(), log.latestEpoch().value());
    } catch (IOException e) {
      throw ReplicaErrors.storageFailure(id(), e);
    }
  }

  /**
   * Looks up an offset for a ListOffsets request. Unlike {@link #listOffset}, a consumer's search
   * also covers the records in tiered storage.
   */
  public CompletableFuture<OffsetAndTimestamp> findOffset(
      long timestampMs, ReadLimit limit, OptionalInt currentLeaderEpoch) {
    OffsetAndTimestamp local = listOffset(timestampMs, limit, currentLeaderEpoch);
    return limit == ReadLimit.LOG_END
        ? CompletableFuture.completedFuture(local)
        : tiering.searchByTimestamp(timestampMs, local);
  }

  /**
   * Returns the offset at which a leader epoch ends in this leader's log, for an
   * OffsetForLeaderEpoch request.
   *
   * @throws ApiException NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH or UNKNOWN_LEADER_EPOCH
   */
  public EpochEnd endOffsetForEpoch(int epoch, OptionalInt currentLeaderEpoch) {
    return reads.endOffsetForEpoch(roleChecks.requireLeader(currentLeaderEpoch), epoch);
  }

  /**
   * Deletes the records below an offset by raising the log start offset. The work runs on the data
   * directory's thread, and followers learn the new start from their fetches.
   *
   * @param offset the first offset to keep, or -1 for the high watermark
   * @return the new log start offset, once all in-sync replicas have it and the ISR is large enough
   *     for acks=all; otherwise the future fails with an {@link ApiException}
   */
  public CompletableFuture<Long> deleteRecords(long offset) {
    if (!tiering.isEnabled()) {
      return context.deletions().submit(this, offset);
    }
    try {
      int epoch = leaderEpoch();
      long start = logStartAfterDeletion(offset);
      return tiering
          .raiseLogStart(epoch, start)
          .thenCompose(_ -> context.deletions().submit(this, start))
          .thenApply(_ -> view().logStartOffset());
    } catch (ApiException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Raises the log start offset for a DeleteRecords request, and returns the new value, which is
   * not durable yet. Must run on the data directory's worker thread.
   */
  long raiseLogStart(long offset) {
    return log.raiseStartOffset(logStartAfterDeletion(offset));
  }

  private long logStartAfterDeletion(long offset) {
    roleChecks.requireWritableLeader(OptionalInt.empty());
    if (!deletable) {
      throw new PolicyViolationException(
          "The cleanup.policy of " + id().topic() + " does not allow deleting records");
    }
    long watermark = highWatermark();
    if (offset < -1 || offset > watermark) {
      throw new OffsetOutOfRangeException(
          "Offset %s is above the high watermark %s of %s"
              .formatted(offset, watermark, id().topicPartition()));
    }
    return offset == -1 ? watermark : offset;
  }

  RoleChecks roleChecks() {
    return roleChecks;
  }

  public MirrorReplica mirror() {
    return new MirrorReplica(this);
  }

  public TieredReplica tiering() {
    return tiering;
  }

  public CompactedEnds compactedEnds() {
    return compactedEnds;
  }

  public MissedMarkerCheck missedMarkerCheck() {
    return missedMarkerCheck;
  }

  public ReplicationState replication() {
    return replication;
  }

  /**
   * Applies a role and the topic's settings. A role that is older than the current one is ignored.
   */
  void update(Role changed, TopicConfig config) {
    applySettings(config);
    replication.update(changed, config.minInsyncReplicas(), config.mode());
  }

  /**
   * Applies the topic's settings, except {@code min.insync.replicas}, which changes together with
   * the role. Must run on a platform thread.
   */
  public void applySettings(TopicConfig config) {
    // A topic may have an empty cleanup policy. It then keeps its records until a client deletes
    // them.
    deletable = !config.log().isCompacted() || config.log().cleanupPolicy().contains("delete");
    leaderThrottle.setApplies(
        config.throttledSenders().contains(id().partition(), context.nodeId()));
    followerThrottle.setApplies(
        config.throttledFetchers().contains(id().partition(), context.nodeId()));
    missedMarkerCheck.setDeleteRetentionMs(config.log().deleteRetentionMs());
    log.updateConfig(config.log());
  }

  /** Applies a new role, unless it is older than the current one. It does not wait for an fsync. */
  public void changeRole(Role changed, int minInsyncReplicas, TopicMode mode) {
    replication.update(changed, minInsyncReplicas, mode);
    tiering.requestRangeIfNeeded();
  }

  /** Refuses all further requests, and fails those that are waiting. */
  public void close() {
    replication.close();
  }
}
