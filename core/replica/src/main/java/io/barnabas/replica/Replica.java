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
import io.barnabas.replica.manager.Replicas;
import io.barnabas.replica.throttle.ReplicaThrottle;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * One partition's replica on this node. Requests that it refuses get {@link ApiException}s with
 * Kafka's codes. Its records count as replicated up to the high watermark, which only goes back
 * when a follower has to truncate its log. Thread-safe.
 */
public final class Replica {
  private final PartitionLog log;
  private final ReplicaContext context;
  private final ReplicationState replication;
  private final RoleChecks roles;
  private final TieredReplica tiering;
  private final ReplicaReads reads;
  private final TieredReads tieredReads;
  private final FollowerReads followerReads;
  private final MissedMarkerCheck missedMarkerCheck = new MissedMarkerCheck();
  private final CompactedEnds compactedEnds;
  private volatile boolean deletable;

  /** Of sending its records to followers. */
  private final ReplicaThrottle sending;

  /** Of fetching its records from the leader. */
  private final ReplicaThrottle fetching;

  /**
   * Begins with a role.
   *
   * @param epochInDoubt as in {@link ReplicationState}
   */
  public Replica(
      PartitionLog log, ReplicaContext context, Role role, TopicConfig config, int epochInDoubt) {
    this.log = log;
    this.context = context;
    sending = new ReplicaThrottle(context.throttles().sending());
    fetching = new ReplicaThrottle(context.throttles().fetching());
    replication = new ReplicationState(log, context, epochInDoubt);
    roles = new RoleChecks(log.id(), replication);
    tiering = new TieredReplica(log, replication, context.remoteLog());
    reads = new ReplicaReads(log, replication, tiering);
    tieredReads = new TieredReads(log, replication, reads, tiering);
    RetentionHold hold = new RetentionHold(context.clock());
    log.retentionLimits().postponeIf(() -> hold.postponesCheck(replication.role()));
    followerReads = new FollowerReads(log, context, replication, reads, tiering, sending, hold);
    compactedEnds = new CompactedEnds(log, context.nodeId(), replication::role);
    // Before the high watermark, which lets compaction begin.
    log.watchCompactedByOthers(() -> compactedEnds.ofOthers(context.nodeId()));
    log.watchHighWatermark(replication::highWatermark);
    tiering.watchLog();
    // The listener comes first: a flush between the two steps would go unnoticed.
    log.onFlushed(end -> replication.advance());
    update(role, config);
  }

  public TopicIdPartition id() {
    return log.id();
  }

  /** The offset up to which a reader with this limit may read now. */
  public long readableEnd(ReadLimit limit) {
    return switch (limit) {
      case LOG_END -> log.view().logEndOffset();
      case HIGH_WATERMARK -> highWatermark();
      case LAST_STABLE_OFFSET -> lastStableOffset();
    };
  }

  /** Whether consumers may read here: from the leader or an in-sync follower. */
  public boolean isReadable() {
    return replication.role().isReadable() && !replication.standsAside();
  }

  /** Whether this node leads the partition and serves clients as its leader. */
  public boolean isLeader() {
    return replication.role() instanceof Role.Leader && !replication.standsAside();
  }

  /**
   * Whether this node may become the leader soon: it is in sync and has not led recently. A client
   * may hear of the new leadership before this node does. {@link #onHighWatermark} reports changes.
   */
  public boolean mayLeadSoon() {
    return replication.mayLeadSoon();
  }

  /**
   * Notes that a client has waited in vain for this node to become the leader, so that others do
   * not wait for a while.
   */
  public void doesNotLeadSoon() {
    replication.doesNotLeadSoon();
  }

  /**
   * Whether this node leads the partition but refuses clients because its disk is hung and other
   * in-sync replicas can lead ({@link Replicas#standAside}).
   */
  public boolean standsAside() {
    return replication.standsAside();
  }

  /** Whether this node leads the partition in this epoch, even if it stands aside. */
  public boolean leadsIn(int leaderEpoch) {
    return replication.role() instanceof Role.Leader leader && leader.leaderEpoch() == leaderEpoch;
  }

  /**
   * Whether this node has led in this epoch and in every later one, even if it stands aside. False
   * if it has missed an epoch, because another node may have led in that one.
   */
  public boolean leadsSince(int leaderEpoch) {
    return replication.leadsSince(leaderEpoch);
  }

  public int leaderEpoch() {
    return replication.role().leaderEpoch();
  }

  /** All records below this offset are on every in-sync replica and may be read. */
  public long highWatermark() {
    return replication.highWatermark();
  }

  /** All records below this offset may be read and belong to no open transaction. */
  public long lastStableOffset() {
    return log.lastStableOffset(replication.highWatermark());
  }

  /** The bounds, including tiered records. Of their start, a follower knows only a lower bound. */
  public LogView view() {
    LogView local = log.view();
    return tiering.isEnabled()
        ? new LogView(
            tiering.startOffset(local.logStartOffset()),
            local.logEndOffset(),
            local.acknowledgedEnd())
        : local;
  }

  /** The log start offset for the response to an append. */
  public long logStartOffset(Appended appended) {
    return tiering.isEnabled() ? view().logStartOffset() : appended.logStartOffset();
  }

  /** The in-sync replicas in the cluster metadata; none if this node does not lead. */
  public List<Integer> inSyncReplicas() {
    return replication.role() instanceof Role.Leader leader ? leader.isr() : List.of();
  }

  /** The log of this replica. Callers must not change it. */
  public PartitionLog log() {
    return log;
  }

  /**
   * Appends batches as the leader. Changes them in place: offsets, leader epoch, perhaps
   * timestamps.
   *
   * @throws ApiException with the code for the producer; nothing was appended then
   */
  public AppendTicket append(ByteBuffer batches, Origin origin, Acks acks) {
    return append(batches, origin, acks, OptionalInt.empty(), Optional.empty());
  }

  /**
   * Appends batches that may begin a transaction, perhaps only within one leader epoch.
   *
   * @param guard as {@link PartitionLog#guard} gave it
   * @throws ApiException as above; FENCED_LEADER_EPOCH or UNKNOWN_LEADER_EPOCH in another epoch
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
   * Appends a client's batches that are one part of a request. The caller then calls {@link
   * AppendTicket#makeSafe} for all parts, so that one write to the disk and one response to a
   * follower take them together.
   *
   * @throws ApiException as above
   */
  public AppendTicket appendPart(
      ByteBuffer batches,
      Acks acks,
      Optional<VerificationGuard> guard,
      Optional<RecordCheck> check) {
    return write(
        roles.writableLeader(OptionalInt.empty()),
        acks,
        epoch ->
            log.append(batches, AppendContext.unflushed(epoch, Origin.CLIENT, guard).with(check)));
  }

  /**
   * Ends a transaction in this partition, as its coordinator has decided. The end takes effect once
   * all in-sync replicas have its marker.
   *
   * @param currentLeaderEpoch the leader epoch that the caller knows, if it states one
   * @throws ApiException as above; INVALID_PRODUCER_EPOCH or TRANSACTION_COORDINATOR_FENCED if a
   *     newer decision exists
   */
  public AppendTicket endTransaction(TransactionEnd end, OptionalInt currentLeaderEpoch) {
    return append(Acks.ALL, currentLeaderEpoch, epoch -> log.endTransaction(end, epoch));
  }

  interface Writing {
    Appended in(int leaderEpoch) throws IOException;
  }

  private AppendTicket append(Acks acks, OptionalInt currentLeaderEpoch, Writing writing) {
    AppendTicket ticket = write(roles.writableLeader(currentLeaderEpoch), acks, writing);
    replication.appended();
    return ticket;
  }

  AppendTicket write(Role.Leader leader, Acks acks, Writing writing) {
    int enough = leader.enough(replication.minInsyncReplicas());
    if (acks == Acks.ALL && leader.isr().size() < enough) {
      throw new NotEnoughReplicasException(
          "%s has %s in-sync replicas and needs %s"
              .formatted(id().topicPartition(), leader.isr().size(), enough));
    }
    try {
      int epoch = leader.leaderEpoch();
      return new AppendTicket(replication, acks, epoch, writing.in(epoch));
    } catch (IOException e) {
      throw ReplicaErrors.storage(id(), e);
    }
  }

  /**
   * Adds a listener for each change of the high watermark or of the replica's role. It must not
   * block.
   */
  public Registration onHighWatermark(Runnable listener) {
    return replication.addListener(listener, false);
  }

  /** Like {@link #onHighWatermark}, and also for each append. */
  public Registration onLogEnd(Runnable listener) {
    return replication.addListener(listener, true);
  }

  /**
   * Reads records from an immutable view of the log. Waits only if the read shows corruption, until
   * the log was checked. Tiered records may be {@link ReplicaRead#isPending pending}.
   *
   * @throws ApiException NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH,
   *     OFFSET_OUT_OF_RANGE or KAFKA_STORAGE_ERROR
   */
  public ReplicaRead read(FetchSpec spec) {
    Role role = roles.checkReadable(spec);
    if (role instanceof Role.Follower && spec.fetchOffset() > log.view().logEndOffset()) {
      // The epoch of the reader's last record must not be compared here: this log may only be
      // behind.
      throw new OffsetOutOfRangeException(
          "Offset %s of %s is not here yet".formatted(spec.fetchOffset(), id().topicPartition()));
    }
    try {
      return tiering.isEnabled() ? tieredReads.read(role, spec) : reads.readLocal(role, spec);
    } catch (IOException e) {
      throw ReplicaErrors.storage(id(), e);
    }
  }

  /**
   * As {@link #read}, but fails with CORRUPT_MESSAGE at offsets whose loss is not accepted. The
   * node's own readers skip those, or one corrupt batch would stop all groups of a coordinator.
   */
  public ReplicaRead readForConsumer(FetchSpec spec) {
    reads.checkNotLost(spec.fetchOffset());
    return read(spec);
  }

  /**
   * Responds like {@link #read} but without records, at any offset, for a consumer that should read
   * from another replica.
   *
   * @throws ApiException NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH or UNKNOWN_LEADER_EPOCH
   */
  public ReplicaRead readNothing(FetchSpec spec) {
    roles.checkReadable(spec);
    return reads.nothing(spec, highWatermark());
  }

  /**
   * The follower that a consumer should read from instead of this leader: near, in sync, with the
   * offset in its log; of several the one with the longest log. Empty if there is none, or if this
   * node is near itself.
   *
   * @param near the brokers that are near the consumer
   * @param offset the consumer's next offset
   */
  public OptionalInt nearerReplica(Set<Integer> near, long offset) {
    return near.isEmpty() || near.contains(context.nodeId())
        ? OptionalInt.empty()
        : replication.furthestFollower(near, offset);
  }

  /**
   * Reads records for a follower, up to the log end, and notes the follower's progress. Returns no
   * records while the copy quota holds the follower back.
   *
   * @throws ApiException as {@link #read}; also UNKNOWN_LEADER_EPOCH or NOT_LEADER_OR_FOLLOWER if
   *     the reader is no follower or its broker epoch is not the registered one
   */
  public ReplicaRead read(FetchSpec spec, FollowerFetch follower) {
    return followerReads.read(roles.leaderOfFollowers(spec.currentLeaderEpoch()), spec, follower);
  }

  /**
   * Checks this leader's log against a follower's high watermark, which is above the offset where
   * their logs diverge.
   *
   * @throws ApiException KAFKA_STORAGE_ERROR if this replica must give way to another
   */
  public void checkAgainstFollower(
      int follower, int itsLastEpoch, long divergesAt, long itsHighWatermark) {
    followerReads.checkAgainst(follower, itsLastEpoch, divergesAt, itsHighWatermark);
  }

  /** The partition's state in this node's newest image. */
  public Optional<PartitionImage> partition() {
    return context.image().get().partition(id().topicId(), id().partition());
  }

  /**
   * Whether the metadata shows that the leader has all acknowledged records of a leader epoch.
   * Below level 4 an automatic unclean election leaves no trace, so the topic must not allow one.
   */
  public boolean isKnownCleanSince(int epoch) {
    ClusterImage image = context.image().get();
    Uuid topic = id().topicId();
    return image.partition(topic, id().partition()).filter(it -> it.isCleanSince(epoch)).isPresent()
        && (ReleaseLevels.hasReplicaHealth(image)
            || !new Elections(image).rules(image.topicById(topic).orElseThrow()).unclean());
  }

  /** Counts the bytes of records in a response to a follower. */
  public void sent(long bytes) {
    sending.record(bytes);
  }

  /** Whether and how fetching its records from the leader is slowed down. */
  public ReplicaThrottle fetching() {
    return fetching;
  }

  /**
   * Finds an offset by time, below a limit. Any replica responds for the log end, only the leader
   * for the other limits. Searches only the local log.
   *
   * @param timestampMs milliseconds, or one of the special values of {@link ListOffsetsRequest}
   * @return offset and timestamp -1 if there is none
   * @throws ApiException as {@link #read}
   */
  public OffsetAndTimestamp listOffset(
      long timestampMs, ReadLimit limit, OptionalInt currentLeaderEpoch) {
    try {
      if (limit != ReadLimit.LOG_END) {
        return reads.listOffset(roles.leader(currentLeaderEpoch), timestampMs, limit);
      }
      roles.role(currentLeaderEpoch);
      return reads.offsetBelow(timestampMs, log.view().logEndOffset(), log.latestEpoch().value());
    } catch (IOException e) {
      throw ReplicaErrors.storage(id(), e);
    }
  }

  /** As {@link #listOffset}, but a search for a consumer includes tiered storage. */
  public CompletableFuture<OffsetAndTimestamp> findOffset(
      long timestampMs, ReadLimit limit, OptionalInt currentLeaderEpoch) {
    OffsetAndTimestamp local = listOffset(timestampMs, limit, currentLeaderEpoch);
    return limit == ReadLimit.LOG_END
        ? CompletableFuture.completedFuture(local)
        : tiering.search(timestampMs, local);
  }

  /**
   * The end of an epoch, for OffsetForLeaderEpoch.
   *
   * @throws ApiException NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH or UNKNOWN_LEADER_EPOCH
   */
  public EpochEnd endOffsetForEpoch(int epoch, OptionalInt currentLeaderEpoch) {
    return reads.endOffsetForEpoch(roles.leader(currentLeaderEpoch), epoch);
  }

  /**
   * Deletes the records below an offset, on the disk's own thread, and makes the followers do the
   * same.
   *
   * @param offset the first offset to keep; -1 for the high watermark
   * @return the new log start offset, once all in-sync replicas have it and enough for acks=all are
   *     in sync; fails with an {@link ApiException}
   */
  public CompletableFuture<Long> deleteRecords(long offset) {
    if (!tiering.isEnabled()) {
      return context.deletions().submit(this, offset);
    }
    try {
      int epoch = leaderEpoch();
      long start = startAfterDeletion(offset);
      return tiering
          .raiseStart(epoch, start)
          .thenCompose(_ -> context.deletions().submit(this, start))
          .thenApply(_ -> view().logStartOffset());
    } catch (ApiException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Raises the log start on the worker's thread and returns it. It is not durable yet. */
  long raiseStart(long offset) {
    return log.raiseStart(startAfterDeletion(offset));
  }

  private long startAfterDeletion(long offset) {
    roles.writableLeader(OptionalInt.empty());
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

  RoleChecks roles() {
    return roles;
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

  /** Takes a new role and the topic's settings. Ignores an older role. */
  void update(Role changed, TopicConfig config) {
    takeSettings(config);
    replication.update(changed, config.minInsyncReplicas(), config.mode());
  }

  /** Takes the topic's settings, except min.insync.replicas. Must run on a platform thread. */
  public void takeSettings(TopicConfig config) {
    // A topic may have neither policy. It then keeps all records that are not deleted explicitly.
    deletable = !config.log().compacted() || config.log().cleanupPolicy().contains("delete");
    sending.apply(config.throttledSenders().contains(id().partition(), context.nodeId()));
    fetching.apply(config.throttledFetchers().contains(id().partition(), context.nodeId()));
    missedMarkerCheck.takeDeleteRetention(config.log().deleteRetentionMs());
    log.updateConfig(config.log());
  }

  /** Takes a new role. Ignores an older one. Does not wait for an fsync. */
  public void changeRole(Role changed, int minInsyncReplicas, TopicMode mode) {
    replication.update(changed, minInsyncReplicas, mode);
    tiering.askForRange();
  }

  /** Refuses all requests from now on, also those that wait. */
  public void close() {
    replication.close();
  }
}
