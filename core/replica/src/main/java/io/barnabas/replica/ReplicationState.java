package io.barnabas.replica;

import io.barnabas.log.LogView;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.partition.OffsetWaiters;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.replica.isr.FollowerPosition;
import io.barnabas.replica.isr.LeaderState;
import io.barnabas.replica.isr.LogBounds;
import io.barnabas.replica.isr.Role;
import io.barnabas.replica.isr.TopicMode;
import io.barnabas.replica.link.IsrProposals.IsrProposal;
import io.barnabas.replica.link.IsrProposals.IsrResponse;
import io.barnabas.replica.remote.TieredLeadership;
import io.barnabas.replica.remote.TieredRange;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replication state of one replica: its role, its high watermark, and the callbacks that wait
 * for appends to be flushed or replicated. One lock guards it, and callbacks run after that lock is
 * released. Thread-safe.
 */
public final class ReplicationState {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicationState.class);

  /**
   * How long after the end of a leadership clients with outdated metadata are expected to keep
   * writing to the former leader.
   */
  private static final long RECENT_LEADERSHIP_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final PartitionLog log;
  private final ReplicaContext context;
  private final ReplicaListeners listeners = new ReplicaListeners();

  /**
   * The time at which this node last stopped leading, or at which a request last timed out waiting
   * for it to become the leader.
   */
  private volatile long lastLedNanos;

  /**
   * The leader epoch in which an ISR proposal from before the replica was closed may still take
   * effect, or -1 if there is none.
   */
  private volatile int unresolvedProposalEpoch;

  private volatile Optional<String> fetchError = Optional.empty();
  private volatile boolean wasReadAsFollower;

  /**
   * Guards the replication state. It must be taken before the log's locks, never while one of them
   * is held.
   */
  private final ReentrantLock lock = new ReentrantLock();

  // The following fields are guarded by the lock.
  private final OffsetWaiters<AppendListener> replicationWaiters =
      new OffsetWaiters<>(AppendListener::isAbandoned);
  private final OffsetWaiters<AppendListener> flushWaiters =
      new OffsetWaiters<>(AppendListener::isAbandoned);
  private final OffsetWaiters<AppendListener> deletionWaiters =
      new OffsetWaiters<>(AppendListener::isAbandoned);
  private @Nullable LeaderState leaderState;

  private long leaderWatermark = -1;

  // The following fields are written under the lock, and may be read without it.
  private volatile boolean closed;
  private volatile Role role = Role.Follower.withoutLeader(-1, -1);
  private volatile TopicMode mode = TopicMode.ORDINARY;
  private volatile TieredLeadership tiered = TieredLeadership.NONE;
  private volatile int minInsyncReplicas = 1;
  private volatile long highWatermark;

  /**
   * The first leader epoch of this node's uninterrupted leadership. It is written before the role,
   * so that a reader without the lock never sees a new role with an old value.
   */
  private volatile int ledSinceEpoch;

  /**
   * Whether some follower may have had all of the leader's records at its last fetch or report, and
   * nothing was appended since. Only then must an append take the lock to update the followers'
   * progress.
   */
  private volatile boolean someFollowerWasAtEnd;

  /**
   * Creates the state of a replica that has no role yet.
   *
   * @param unresolvedProposalEpoch if the replica is reopened, the {@link
   *     #unresolvedProposalEpoch()} of the closed one; otherwise -1
   */
  ReplicationState(PartitionLog log, ReplicaContext context, int unresolvedProposalEpoch) {
    this.log = log;
    this.context = context;
    this.unresolvedProposalEpoch = unresolvedProposalEpoch;
    highWatermark = log.recoveredHighWatermark();
    lastLedNanos = context.clock().nanoTime() - RECENT_LEADERSHIP_NANOS;
  }

  public Role role() {
    return role;
  }

  /**
   * Whether this node leads the partition but refuses its clients, because its disk is hung and
   * another in-sync replica can lead.
   */
  boolean refusesClientsForHungDisk() {
    return context.hungDiskGuard().isDiskHung()
        && role instanceof Role.Leader leader
        && leader.isr().size() > 1;
  }

  /**
   * Whether this node has led the partition without interruption from the given leader epoch until
   * now.
   */
  boolean leadsSince(int epoch) {
    return role instanceof Role.Leader leader
        && ledSinceEpoch <= epoch
        && epoch <= leader.leaderEpoch();
  }

  /**
   * Whether this replica may be about to become the leader: it is an open in-sync follower that has
   * not led recently.
   */
  boolean mayLeadSoon() {
    return role instanceof Role.Follower follower
        && follower.inSync()
        && !closed
        && context.clock().nanoTime() - lastLedNanos >= RECENT_LEADERSHIP_NANOS;
  }

  /**
   * Records that a request has timed out waiting for this replica to become the leader, so that
   * further requests do not wait for a while.
   */
  void recordLeadershipWaitTimedOut() {
    lastLedNanos = context.clock().nanoTime();
  }

  public int minInsyncReplicas() {
    return minInsyncReplicas;
  }

  TopicMode mode() {
    return mode;
  }

  TieredLeadership tiered() {
    return tiered;
  }

  long highWatermark() {
    return highWatermark;
  }

  Registration addListener(Runnable listener, boolean ofAppends) {
    return listeners.add(listener, ofAppends);
  }

  /**
   * Runs all listeners, because a waiting read may now have another result. It does not take the
   * replica's lock.
   */
  void wakeListeners() {
    listeners.all().forEach(each -> Callbacks.run(log.id(), each));
  }

  /**
   * Updates the followers' progress and wakes their waiting fetches, after an append by the leader.
   */
  void onAppended() {
    if (someFollowerWasAtEnd) {
      updateFollowersAfterAppend();
    }
    listeners.appendListeners().forEach(each -> Callbacks.run(log.id(), each));
  }

  private void updateFollowersAfterAppend() {
    changeUnderLock(callbacks -> {
      LeaderState leadership = leaderState;
      someFollowerWasAtEnd =
          leadership != null
              && leadership.onAppend(log.view().logEndOffset(), context.clock().nanoTime());
    });
  }

  /**
   * Starts the flush of appends that were made without one, and wakes the followers' waiting
   * fetches.
   */
  void startFlushAndReplication() {
    log.scheduleFlushForAcknowledgement();
    onAppended();
  }

  void whenFlushed(long offset, int epoch, AppendListener callback) {
    whenReached(offset, epoch, callback, flushWaiters, log::acknowledgedEnd);
  }

  void whenReplicated(long offset, int epoch, AppendListener callback) {
    whenReached(offset, epoch, callback, replicationWaiters, () -> highWatermark);
  }

  private void whenReached(
      long offset,
      int epoch,
      AppendListener callback,
      OffsetWaiters<AppendListener> waiters,
      LongSupplier reached) {
    Errors outcome;
    lock.lock();
    try {
      if (!leadsSince(epoch) || !(role instanceof Role.Leader leader)) {
        // Another node may have led since the append, and this node may then have truncated it.
        outcome = Errors.NOT_LEADER_OR_FOLLOWER;
      } else if (reached.getAsLong() >= offset) {
        outcome = Errors.NONE;
      } else if (!mayAdvance()) {
        outcome = errorForWaiters();
      } else if (refusesClientsForHungDisk()) {
        outcome = Errors.NOT_LEADER_OR_FOLLOWER;
      } else if (waiters == replicationWaiters && !leader.meetsMinIsr(minInsyncReplicas)) {
        outcome = Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND;
      } else {
        waiters.add(offset, callback);
        return;
      }
    } finally {
      lock.unlock();
    }
    Callbacks.run(log.id(), () -> callback.accept(outcome));
  }

  private boolean mayAdvance() {
    return !closed && log.isUsable();
  }

  private Errors errorForWaiters() {
    return (role instanceof Role.Leader)
        ? Errors.KAFKA_STORAGE_ERROR
        : Errors.NOT_LEADER_OR_FOLLOWER;
  }

  /**
   * Makes a change under the lock, and runs the callbacks that it has collected after the lock is
   * released.
   */
  private void changeUnderLock(Consumer<Callbacks> change) {
    Callbacks callbacks = new Callbacks(log.id());
    lock.lock();
    try {
      change.accept(callbacks);
    } finally {
      lock.unlock();
    }
    callbacks.runAll();
  }

  /**
   * Advances the high watermark after the log's durable end has moved, and completes the appends
   * that wait for it. If the log has failed, it fails them instead.
   */
  public void advanceHighWatermark() {
    changeUnderLock(this::advanceHighWatermark);
  }

  private void advanceHighWatermark(Callbacks callbacks) {
    long acknowledgedEnd = log.acknowledgedEnd();
    long before = highWatermark;
    boolean may = mayAdvance();
    if (may) {
      highWatermark = Math.max(before, replicatedEnd(acknowledgedEnd));
      if (highWatermark > Math.max(before, acknowledgedEnd)) {
        reportWatermarkBeyond(acknowledgedEnd);
      }
    }
    callbacks.collect(replicationWaiters.removeUpTo(highWatermark), Errors.NONE);
    callbacks.collect(flushWaiters.removeUpTo(acknowledgedEnd), Errors.NONE);
    if (leaderState != null && !deletionWaiters.isEmpty()) {
      long deleted = leaderState.lowestLogStartInIsr(log.view().logStartOffset());
      callbacks.collect(deletionWaiters.removeUpTo(deleted), Errors.NONE);
    }
    if (!may) {
      failAllWaiters(errorForWaiters(), callbacks);
    }
    if (highWatermark != before || !may) {
      callbacks.collect(listeners.all());
    }
  }

  /**
   * Reports the defect that the high watermark has risen above this replica's durable end. Only a
   * rise is a defect: after a restart or a truncation, an earlier high watermark may be above the
   * durable end.
   */
  private void reportWatermarkBeyond(long acknowledgedEnd) {
    String partition = log.id().topicPartition().toString();
    String reason =
        "The high watermark rose to %s, but the log is durable only up to offset %s."
            .formatted(highWatermark, acknowledgedEnd);
    LOG.error("{} is inconsistent, which is a defect. {}", partition, reason);
    context.tasks().of(LogDeclarations.CONSISTENCY_CHECKS).failed(partition, reason);
  }

  private long replicatedEnd(long acknowledgedEnd) {
    LeaderState leadership = leaderState;
    if (leadership == null) {
      return Math.min(leaderWatermark, acknowledgedEnd);
    }
    // The high watermark stands still while the ISR is too small. So every replica that has left
    // the ISR meanwhile still has all acknowledged records.
    return leadership.role().meetsMinIsr(minInsyncReplicas)
        ? leadership.replicatedEndOffset(acknowledgedEnd)
        : -1;
  }

  /**
   * Calls the callback when the log start offset of every in-sync replica has reached the given
   * offset, so that no election can bring the deleted records back. It wakes the followers'
   * fetches, whose responses carry the new start.
   *
   * <p>The callback gets an error if this node stops leading. It also gets one if the ISR becomes
   * too small for acks=all, because replicas outside the ISR may then be elected.
   */
  void whenDeletedEverywhere(long logStart, AppendListener callback) {
    changeUnderLock(callbacks -> {
      deletionWaiters.add(logStart, callback);
      if (leaderState == null) {
        failAllWaiters(errorForWaiters(), callbacks);
      }
      onIsrChanged(callbacks);
      callbacks.collect(listeners.all());
    });
  }

  private void failAllWaiters(Errors reason, Callbacks callbacks) {
    callbacks.collect(deletionWaiters.removeUpTo(Long.MAX_VALUE), reason);
    callbacks.collect(replicationWaiters.removeUpTo(Long.MAX_VALUE), reason);
    callbacks.collect(flushWaiters.removeUpTo(Long.MAX_VALUE), reason);
  }

  /**
   * Returns the role after waiting for a role change in progress, which changes the log before it
   * publishes the new role.
   */
  Role roleAfterChange() {
    lock.lock();
    try {
      return role;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Whether this node leads and its high watermark has reached the first offset of its leader
   * epoch. From then on, no previous leader can have shown clients a higher one.
   */
  boolean hasHighWatermarkReachedEpochStart() {
    lock.lock();
    try {
      LeaderState leadership = leaderState;
      return leadership != null && highWatermark >= leadership.epochStartOffset();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the positions of this leader's followers, or an empty list if this node does not lead.
   *
   * @param mayWait if false, the result is also empty while another thread holds the replica's
   *     lock, because that thread may be waiting for the disk
   */
  public List<FollowerPosition> followers(boolean mayWait) {
    if (mayWait) {
      lock.lock();
    } else if (!lock.tryLock()) {
      return List.of();
    }
    try {
      LeaderState leadership = leaderState;
      return leadership == null ? List.of() : leadership.positions(context.clock().nanoTime());
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the in-sync follower with the longest log, among those of the given brokers that have
   * the offset. It is empty if this node does not lead.
   */
  OptionalInt furthestFollower(Set<Integer> among, long offset) {
    lock.lock();
    try {
      LeaderState leadership = leaderState;
      return leadership == null ? OptionalInt.empty() : leadership.furthestFollower(among, offset);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Records a follower's fetch, which reports the durable range of its log. That may advance the
   * high watermark, and may lead to a proposal to add the follower to the ISR or to remove it. A
   * fetch of another leader epoch is ignored.
   *
   * @param responseHasRecords whether the response to this fetch has records
   * @return whether the follower is fetching the same offset again although the previous response
   *     had records
   */
  boolean onFollowerFetch(
      FollowerFetch follower, LogBounds bounds, int epoch, boolean responseHasRecords) {
    Callbacks callbacks = new Callbacks(log.id());
    boolean again;
    lock.lock();
    try {
      LeaderState leadership = leaderState;
      if (leadership == null || leadership.role().leaderEpoch() != epoch || closed) {
        return false;
      }
      long now = context.clock().nanoTime();
      again =
          leadership.recordIfRepeatedFetch(
              follower.broker(), bounds.end(), responseHasRecords, now);
      long logEnd = log.view().logEndOffset();
      if (leadership.recordFetch(follower.broker(), bounds, follower.brokerEpoch(), logEnd, now)) {
        someFollowerWasAtEnd |= bounds.end() >= logEnd;
        advanceHighWatermark(callbacks);
        LogBounds own = new LogBounds(log.view().logStartOffset(), highWatermark);
        int broker = follower.broker();
        propose(
            leadership.shouldKeepOutOfIsr(broker, minInsyncReplicas, now)
                ? leadership.proposeRemovingIfStuck(broker, now, context::brokerEpoch)
                : leadership.proposeAddingIfCaughtUp(
                    broker, own, now, context::mayJoinIsr, context::brokerEpoch),
            callbacks);
      }
    } finally {
      lock.unlock();
    }
    callbacks.runAll();
    return again;
  }

  /**
   * Updates the followers' progress under the lock, and then advances the high watermark. It does
   * nothing if this node does not lead.
   */
  void updateFollowers(Consumer<LeaderState> update) {
    changeUnderLock(callbacks -> {
      if (leaderState != null) {
        someFollowerWasAtEnd = true;
        update.accept(leaderState);
        advanceHighWatermark(callbacks);
      }
    });
  }

  /**
   * Proposes an ISR without the followers that have lagged for too long.
   *
   * <p>If none lags, but an earlier proposal has an unknown outcome, it proposes the unchanged ISR.
   * That raises the partition epoch, so the earlier proposal cannot take effect later.
   *
   * @return whether a proposal's outcome is still unknown, so that the caller should repeat the
   *     call soon
   */
  boolean proposeIsrShrink(long lagNanos) {
    AtomicBoolean hasUnresolvedProposal = new AtomicBoolean();
    changeUnderLock(callbacks -> {
      LeaderState leadership = leaderState;
      if (leadership != null && !closed) {
        long now = context.clock().nanoTime();
        long logEnd = log.view().logEndOffset();
        propose(
            leadership.proposeRemovingLagging(logEnd, now, lagNanos, context::brokerEpoch),
            callbacks);
        hasUnresolvedProposal.set(leadership.hasUnresolvedProposal());
      }
    });
    return hasUnresolvedProposal.get();
  }

  private void propose(Optional<IsrProposal> wanted, Callbacks callbacks) {
    wanted.ifPresent(each -> callbacks.collect(() -> context.isrProposer().submit(this, each)));
  }

  /**
   * Applies the controller's response to an ISR proposal. The response is null if the request has
   * failed and its outcome is unknown.
   */
  void onIsrResponse(IsrProposal proposal, @Nullable IsrResponse response) {
    changeUnderLock(callbacks -> {
      LeaderState leadership = leaderState;
      if (leadership != null) {
        leadership.onIsrResponse(proposal, response, context.clock().nanoTime());
        role = leadership.role();
        onIsrChanged(callbacks);
      }
    });
  }

  private void onIsrChanged(Callbacks callbacks) {
    if (role instanceof Role.Leader leader && !leader.meetsMinIsr(minInsyncReplicas)) {
      Errors tooFew = Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND;
      callbacks.collect(replicationWaiters.removeUpTo(Long.MAX_VALUE), tooFew);
      callbacks.collect(deletionWaiters.removeUpTo(Long.MAX_VALUE), tooFew);
    }
    advanceHighWatermark(callbacks);
  }

  /**
   * Fails all waiting requests if this leader refuses clients because of a hung disk. It does
   * nothing while another thread holds the replica's lock, because that thread may be waiting for
   * the disk.
   */
  void failWaitersIfDiskHung() {
    if (!refusesClientsForHungDisk() || !lock.tryLock()) {
      return;
    }
    Callbacks callbacks = new Callbacks(log.id());
    try {
      if (refusesClientsForHungDisk()) {
        failAllWaiters(Errors.NOT_LEADER_OR_FOLLOWER, callbacks);
        callbacks.collect(listeners.all());
      }
    } finally {
      lock.unlock();
    }
    callbacks.runAll();
  }

  /**
   * Applies the role, the minimum ISR size and the topic's mode from a new metadata image. A role
   * that is older than the current one is ignored.
   */
  void update(Role assigned, int newMinInsyncReplicas, TopicMode newMode) {
    changeUnderLock(callbacks -> {
      minInsyncReplicas = newMinInsyncReplicas;
      if (!closed && !role.isAfter(assigned)) {
        Role allowed = roleAllowedByLogEpoch(assigned);
        TieredLeadership kept =
            newMode.tieredGeneration().equals(mode.tieredGeneration())
                ? tiered
                : TieredLeadership.NONE;
        mode = newMode;
        tiered = newMode.isTiered() ? kept.with(allowed) : kept;
        Role changed = tiered.allowedRole(role, allowed);
        if (role.isBefore(changed)) {
          applyRole(changed, callbacks);
        }
      }
      onIsrChanged(callbacks);
    });
  }

  /**
   * Returns the assigned role, or that of a follower without a leader if the log has a later leader
   * epoch than the assigned leadership. That happens if the metadata is an older copy. Only a new
   * leadership is checked, because reading the log's epoch takes the log's lock.
   */
  private Role roleAllowedByLogEpoch(Role assigned) {
    if (!(assigned instanceof Role.Leader)
        || leaderState != null
        || log.latestEpoch().value() <= assigned.leaderEpoch()) {
      return assigned;
    }
    Role waiting = Role.Follower.withoutLeader(assigned.leaderEpoch(), assigned.partitionEpoch());
    if (!waiting.equals(role)) {
      LOG.error(
          "{} is not served: its log has the leader epoch {}, but the metadata only {}. If the"
              + " metadata is an older copy, stop this node, run \"barnabas restore\" with its"
              + " data directories, and start it",
          log.id().topicPartition(),
          log.latestEpoch().value(),
          assigned.leaderEpoch());
    }
    return waiting;
  }

  /**
   * Records the partition's committed range in tiered storage, after the caller has checked that
   * the local log continues it. An elected leader that was waiting for the range begins to lead.
   */
  void applyTieredRange(int epoch, TieredRange committed) {
    changeUnderLock(callbacks -> {
      if (!tiered.isElectedIn(epoch)) {
        throw ReplicaErrors.notLeader(log.id());
      }
      tiered = tiered.with(epoch, committed);
      if (leaderState == null) {
        // The tiered records are committed, because a leader uploads only below its high watermark.
        highWatermark =
            Math.max(highWatermark, Math.min(committed.endOffset(), log.acknowledgedEnd()));
        applyRole(tiered.elected().orElseThrow(), callbacks);
        onIsrChanged(callbacks);
      }
      callbacks.collect(listeners.all());
    });
  }

  void markTieredRangeUnconfirmed() {
    changeUnderLock(_ -> tiered = new TieredLeadership(tiered.elected(), -1, tiered.range()));
  }

  /**
   * Begins a leader epoch in the log, and returns the log end offset. A mirror's log does not
   * record the new epoch, because its batches keep the source's epochs.
   */
  private long beginEpoch(int epoch) {
    if (!mode.isMirrored()) {
      return log.assignEpochStart(epoch);
    }
    log.beginToFollow(epoch);
    return log.view().logEndOffset();
  }

  private void applyRole(Role changed, Callbacks callbacks) {
    LeaderState leadership = leaderState;
    boolean same = changed.leaderEpoch() == role.leaderEpoch();
    long now = context.clock().nanoTime();
    boolean changes = !same || role.isReadable() != changed.isReadable();
    switch (changed) {
      case Role.Leader leader when same && leadership != null -> {
        leadership.applyRoleUpdate(leader, now);
        // Listeners are notified, because a follower that has left the ISR must be watched from now
        // on.
        changes = true;
      }
      case Role.Leader leader -> {
        if (leadership == null || leader.leaderEpoch() != leadership.role().leaderEpoch() + 1) {
          failAllWaiters(Errors.NOT_LEADER_OR_FOLLOWER, callbacks);
          ledSinceEpoch = leader.leaderEpoch();
        }
        long start = beginEpoch(leader.leaderEpoch());
        LeaderState begun = new LeaderState(log.id(), context.nodeId(), leader, start, now);
        if (leader.leaderEpoch() == unresolvedProposalEpoch) {
          begun.assumeAllReplicasProposed();
          propose(begun.proposeUnchangedIsrIfUnresolved(now, context::brokerEpoch), callbacks);
        }
        leaderState = begun;
      }
      case Role.Follower follower -> {
        if (!same || leadership != null) {
          // The log is told first, so that it refuses appends of the old role from here on.
          log.beginToFollow(follower.leaderEpoch());
          if (leadership != null) {
            lastLedNanos = context.clock().nanoTime();
          }
          leaderState = null;
          leaderWatermark = -1;
          failAllWaiters(Errors.NOT_LEADER_OR_FOLLOWER, callbacks);
        }
      }
    }
    // A truncation in the old role may have finished without having lowered the high watermark yet.
    highWatermark = Math.min(highWatermark, log.view().logEndOffset());
    role = changed;
    if (changes) {
      // The listeners are collected after the role is set, so that none misses the change.
      callbacks.collect(listeners.all());
    }
    LOG.atDebug()
        .addArgument(() -> log.id().topicPartition())
        .addArgument(changed::describe)
        .log("{} {}");
    if (leaderState != null && leaderState.hasFollowers()) {
      context.isrProposer().watch(this);
    } else {
      context.isrProposer().unwatch(this);
    }
  }

  // The following methods are for a follower.

  /**
   * Returns the reason why this follower's last fetch has failed. It is empty if the fetch
   * succeeded or if this node leads.
   */
  public Optional<String> fetchError() {
    return role instanceof Role.Follower ? fetchError : Optional.empty();
  }

  public void setFetchError(Optional<String> error) {
    fetchError = error;
  }

  /** Whether a consumer has ever read from this replica while it was a follower. */
  public boolean wasReadAsFollower() {
    return wasReadAsFollower;
  }

  void noteReadAsFollower() {
    wasReadAsFollower = true;
  }

  /**
   * Records the leader's high watermark from a fetch response, and advances this follower's own. A
   * response of another leader epoch is ignored.
   */
  public void onLeaderHighWatermark(int epoch, long highWatermarkOfLeader) {
    changeUnderLock(callbacks -> {
      if (leaderState == null && role.leaderEpoch() == epoch) {
        leaderWatermark = highWatermarkOfLeader;
        advanceHighWatermark(callbacks);
      }
    });
  }

  /** Moves the high watermark back within the log's start and end offsets, after a truncation. */
  public void onTruncated() {
    changeUnderLock(callbacks -> {
      LogView view = log.view();
      long end = view.logEndOffset();
      if (end < highWatermark) {
        LOG.warn(
            "Truncated {} to offset {}, below its high watermark {}", log.id(), end, highWatermark);
      }
      highWatermark = Math.clamp(highWatermark, view.logStartOffset(), end);
      leaderWatermark = -1;
    });
  }

  /**
   * Returns the leader epoch in which an ISR proposal of this closed replica may still take effect,
   * or -1. The replica that replaces it after a reopening needs that value.
   */
  public int unresolvedProposalEpoch() {
    return unresolvedProposalEpoch;
  }

  /** Refuses all further requests, and fails those that are waiting. */
  void close() {
    changeUnderLock(callbacks -> {
      closed = true;
      if (leaderState != null) {
        unresolvedProposalEpoch = leaderState.hasFollowers() ? role.leaderEpoch() : -1;
      }
      role = Role.Follower.withoutLeader(role.leaderEpoch(), role.partitionEpoch());
      tiered = tiered.with(role);
      leaderState = null;
      context.isrProposer().unwatch(this);
      advanceHighWatermark(callbacks);
    });
  }
}
