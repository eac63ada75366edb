package io.barnabas.replica;

import io.barnabas.log.LogView;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.partition.OffsetWaiters;
import io.barnabas.replica.isr.FollowerPosition;
import io.barnabas.replica.isr.LeaderState;
import io.barnabas.replica.isr.LogBounds;
import io.barnabas.replica.isr.Role;
import io.barnabas.replica.isr.TopicMode;
import io.barnabas.replica.link.IsrProposals.IsrProposal;
import io.barnabas.replica.link.IsrProposals.IsrResponse;
import io.barnabas.replica.remote.TieredLeadership;
import io.barnabas.replica.remote.TieredRange;
import io.barnabas.world.tasks.BackgroundTask;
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
 * The state of one replica's replication: its role, its high watermark, and the callbacks that wait
 * for progress. Callbacks run without a lock held. Thread-safe.
 */
public final class ReplicationState {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicationState.class);

  /** For this long after a leadership, clients may write here, not having heard of its end. */
  private static final long LATELY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final PartitionLog log;
  private final ReplicaContext context;
  private final ReplicaListeners listeners = new ReplicaListeners();

  /** When this node last led the partition, or was expected in vain to lead it. */
  private volatile long lastLedNanos;

  /** The leader epoch in which an earlier proposal may still take effect; -1 if there is none. */
  private volatile int epochInDoubt;

  private volatile Optional<String> fetchError = Optional.empty();
  private volatile boolean wasReadAsFollower;

  /** Must be taken before the log's own locks, never within them. */
  private final ReentrantLock lock = new ReentrantLock();

  // Under the lock.
  private final OffsetWaiters<AppendListener> forReplication =
      new OffsetWaiters<>(AppendListener::hasGivenUp);
  private final OffsetWaiters<AppendListener> forFlush =
      new OffsetWaiters<>(AppendListener::hasGivenUp);
  private final OffsetWaiters<AppendListener> forDeletion =
      new OffsetWaiters<>(AppendListener::hasGivenUp);
  private @Nullable LeaderState leading;

  private long leaderWatermark = -1;

  // Written under the lock.
  private volatile boolean closed;
  private volatile Role role = Role.Follower.ofNobody(-1, -1);
  private volatile TopicMode mode = TopicMode.ORDINARY;
  private volatile TieredLeadership tiered = TieredLeadership.NONE;
  private volatile int minInsyncReplicas = 1;
  private volatile long highWatermark;

  /** The epoch since which this node has led without interruption. Written before the role. */
  private volatile int ledSince;

  /** Whether a follower had all records at its last fetch, and none was appended since. */
  private volatile boolean someHadAll;

  /**
   * Has no role yet.
   *
   * @param epochInDoubt the {@link #epochInDoubt()} of the previous object if the replica is
   *     reopened; otherwise -1
   */
  ReplicationState(PartitionLog log, ReplicaContext context, int epochInDoubt) {
    this.log = log;
    this.context = context;
    this.epochInDoubt = epochInDoubt;
    highWatermark = log.recoveredHighWatermark();
    lastLedNanos = context.clock().nanoTime() - LATELY_NANOS;
  }

  public Role role() {
    return role;
  }

  /** Whether this node leads but refuses clients: its disk is hung, and others in sync can lead. */
  boolean standsAside() {
    return context.aside().isAsked()
        && role instanceof Role.Leader leader
        && leader.isr().size() > 1;
  }

  /** As {@link Replica#leadsSince}. */
  boolean leadsSince(int epoch) {
    return role instanceof Role.Leader leader && ledSince <= epoch && epoch <= leader.leaderEpoch();
  }

  /** As {@link Replica#mayLeadSoon}. */
  boolean mayLeadSoon() {
    return role instanceof Role.Follower follower
        && follower.inSync()
        && !closed
        && context.clock().nanoTime() - lastLedNanos >= LATELY_NANOS;
  }

  /** As {@link Replica#doesNotLeadSoon}. */
  void doesNotLeadSoon() {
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

  /** Tells the listeners that a read may have another result. Takes no lock of the replica. */
  void wakeListeners() {
    listeners.all().forEach(each -> Callbacks.run(log.id(), each));
  }

  /** Called after an append as the leader. */
  void appended() {
    if (someHadAll) {
      noteAppend();
    }
    listeners.ofAppends().forEach(each -> Callbacks.run(log.id(), each));
  }

  private void noteAppend() {
    change(callbacks -> {
      LeaderState leads = leading;
      someHadAll =
          leads != null && leads.appended(log.view().logEndOffset(), context.clock().nanoTime());
    });
  }

  /** Has the leader's last appends brought to the disk; they have not asked for that themselves. */
  void makeSafe() {
    log.makeSafeSoon();
    appended();
  }

  void whenFlushed(long offset, int epoch, AppendListener callback) {
    whenReached(offset, epoch, callback, forFlush, log::acknowledgedEnd);
  }

  void whenReplicated(long offset, int epoch, AppendListener callback) {
    whenReached(offset, epoch, callback, forReplication, () -> highWatermark);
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
        // Another node may have led in between, and this node may then have truncated the append.
        outcome = Errors.NOT_LEADER_OR_FOLLOWER;
      } else if (reached.getAsLong() >= offset) {
        outcome = Errors.NONE;
      } else if (!mayAdvance()) {
        outcome = whyNever();
      } else if (standsAside()) {
        outcome = Errors.NOT_LEADER_OR_FOLLOWER;
      } else if (waiters == forReplication && !leader.suffices(minInsyncReplicas)) {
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

  private Errors whyNever() {
    return (role instanceof Role.Leader)
        ? Errors.KAFKA_STORAGE_ERROR
        : Errors.NOT_LEADER_OR_FOLLOWER;
  }

  /** Changes the state under the lock, and runs the collected callbacks after its release. */
  private void change(Consumer<Callbacks> change) {
    Callbacks callbacks = new Callbacks(log.id());
    lock.lock();
    try {
      change.accept(callbacks);
    } finally {
      lock.unlock();
    }
    callbacks.runAll();
  }

  /** Takes the log's new durable end, or its failure. */
  public void advance() {
    change(this::advance);
  }

  private void advance(Callbacks callbacks) {
    long acknowledgedEnd = log.acknowledgedEnd();
    long before = highWatermark;
    boolean may = mayAdvance();
    if (may) {
      highWatermark = Math.max(before, replicatedEnd(acknowledgedEnd));
      if (highWatermark > Math.max(before, acknowledgedEnd)) {
        reportWatermarkBeyond(acknowledgedEnd);
      }
    }
    callbacks.collect(forReplication.takeUpTo(highWatermark), Errors.NONE);
    callbacks.collect(forFlush.takeUpTo(acknowledgedEnd), Errors.NONE);
    if (leading != null && !forDeletion.isEmpty()) {
      long deleted = leading.deletedTo(log.view().logStartOffset());
      callbacks.collect(forDeletion.takeUpTo(deleted), Errors.NONE);
    }
    if (!may) {
      refuse(whyNever(), callbacks);
    }
    if (highWatermark != before || !may) {
      callbacks.collect(listeners.all());
    }
  }

  /**
   * Reports a defect: the high watermark has risen above the records that this replica may
   * acknowledge. An earlier high watermark may be above them after a restart or a truncation.
   */
  private void reportWatermarkBeyond(long acknowledgedEnd) {
    String partition = log.id().topicPartition().toString();
    String reason =
        "The high watermark rose to %s, but the log is durable only up to offset %s."
            .formatted(highWatermark, acknowledgedEnd);
    LOG.error("{} is inconsistent, which is a defect. {}", partition, reason);
    context.tasks().of(BackgroundTask.CONSISTENCY_CHECKS).failed(partition, reason);
  }

  private long replicatedEnd(long acknowledgedEnd) {
    LeaderState leads = leading;
    if (leads == null) {
      return Math.min(leaderWatermark, acknowledgedEnd);
    }
    // Nothing is acknowledged then, so all that were in sync have every acknowledged record.
    return leads.role().suffices(minInsyncReplicas) ? leads.replicatedEnd(acknowledgedEnd) : -1;
  }

  /**
   * Calls back when all in-sync replicas begin at this offset or later, so that no election can
   * bring back the deleted records. Calls back with an error if this node stops leading, or if too
   * few replicas are in sync to acknowledge records, because others may lead then. Also wakes the
   * followers' fetches, which bring them the new start.
   */
  void whenDeletedEverywhere(long logStart, AppendListener callback) {
    change(callbacks -> {
      forDeletion.add(logStart, callback);
      if (leading == null) {
        refuse(whyNever(), callbacks);
      }
      inSyncChanged(callbacks);
      callbacks.collect(listeners.all());
    });
  }

  private void refuse(Errors reason, Callbacks callbacks) {
    callbacks.collect(forDeletion.takeUpTo(Long.MAX_VALUE), reason);
    callbacks.collect(forReplication.takeUpTo(Long.MAX_VALUE), reason);
    callbacks.collect(forFlush.takeUpTo(Long.MAX_VALUE), reason);
  }

  /** Waits for a change that is under way, because it changes the log before the role. */
  Role roleAfterChange() {
    lock.lock();
    try {
      return role;
    } finally {
      lock.unlock();
    }
  }

  /** Whether this node still leads, and no other can have shown a higher high watermark. */
  boolean isSettled() {
    lock.lock();
    try {
      LeaderState leads = leading;
      return leads != null && highWatermark >= leads.epochStart();
    } finally {
      lock.unlock();
    }
  }

  /**
   * The followers of this leader; none if it does not lead.
   *
   * @param mayWait if not, none are known while the lock is held: its holder may wait for the disk
   */
  public List<FollowerPosition> followers(boolean mayWait) {
    if (mayWait) {
      lock.lock();
    } else if (!lock.tryLock()) {
      return List.of();
    }
    try {
      LeaderState leads = leading;
      return leads == null ? List.of() : leads.positions(context.clock().nanoTime());
    } finally {
      lock.unlock();
    }
  }

  /** As {@link Replica#nearerReplica}. */
  OptionalInt furthestFollower(Set<Integer> among, long offset) {
    lock.lock();
    try {
      LeaderState leads = leading;
      return leads == null ? OptionalInt.empty() : leads.furthestFollower(among, offset);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Takes a follower's statement about its durable records, made in a leader epoch.
   *
   * @param responded whether the follower gets records now
   * @return whether it repeats a request whose response had records
   */
  boolean fetched(FollowerFetch follower, LogBounds bounds, int epoch, boolean responded) {
    Callbacks callbacks = new Callbacks(log.id());
    boolean again;
    lock.lock();
    try {
      LeaderState leads = leading;
      if (leads == null || leads.role().leaderEpoch() != epoch || closed) {
        return false;
      }
      long now = context.clock().nanoTime();
      again = leads.asksAgain(follower.broker(), bounds.end(), responded, now);
      long logEnd = log.view().logEndOffset();
      if (leads.fetched(follower.broker(), bounds, follower.brokerEpoch(), logEnd, now)) {
        someHadAll |= bounds.end() >= logEnd;
        advance(callbacks);
        LogBounds own = new LogBounds(log.view().logStartOffset(), highWatermark);
        int broker = follower.broker();
        propose(
            leads.canSpare(broker, minInsyncReplicas, now)
                ? leads.reduction(broker, now, context::brokerEpoch)
                : leads.expansion(broker, own, now, context::isEligible, context::brokerEpoch),
            callbacks);
      }
    } finally {
      lock.unlock();
    }
    callbacks.runAll();
    return again;
  }

  /**
   * Proposes to remove followers that have lagged for too long. Without any, proposes to keep all
   * if that would end a doubt.
   *
   * @return whether there is a doubt, so that this should be called again soon
   */
  boolean proposeShrinking(long lagNanos) {
    AtomicBoolean inDoubt = new AtomicBoolean();
    change(callbacks -> {
      LeaderState leads = leading;
      if (leads != null && !closed) {
        long now = context.clock().nanoTime();
        long logEnd = log.view().logEndOffset();
        propose(leads.shrinking(logEnd, now, lagNanos, context::brokerEpoch), callbacks);
        inDoubt.set(leads.isInDoubt());
      }
    });
    return inDoubt.get();
  }

  private void propose(Optional<IsrProposal> wanted, Callbacks callbacks) {
    wanted.ifPresent(each -> callbacks.collect(() -> context.isrProposer().submit(this, each)));
  }

  /** Takes the response to a proposal; null if the outcome is unknown. */
  void responded(IsrProposal proposal, @Nullable IsrResponse response) {
    change(callbacks -> {
      LeaderState leads = leading;
      if (leads != null) {
        leads.responded(proposal, response, context.clock().nanoTime());
        role = leads.role();
        inSyncChanged(callbacks);
      }
    });
  }

  private void inSyncChanged(Callbacks callbacks) {
    if (role instanceof Role.Leader leader && !leader.suffices(minInsyncReplicas)) {
      Errors tooFew = Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND;
      callbacks.collect(forReplication.takeUpTo(Long.MAX_VALUE), tooFew);
      callbacks.collect(forDeletion.takeUpTo(Long.MAX_VALUE), tooFew);
    }
    advance(callbacks);
  }

  /** Refuses waiting clients, unless the lock is held: its holder may wait for the disk. */
  void standAside() {
    if (!standsAside() || !lock.tryLock()) {
      return;
    }
    Callbacks callbacks = new Callbacks(log.id());
    try {
      if (standsAside()) {
        refuse(Errors.NOT_LEADER_OR_FOLLOWER, callbacks);
        callbacks.collect(listeners.all());
      }
    } finally {
      lock.unlock();
    }
    callbacks.runAll();
  }

  /** Takes a new role. Ignores an older one. */
  void update(Role assigned, int newMinInsyncReplicas, TopicMode newMode) {
    change(callbacks -> {
      minInsyncReplicas = newMinInsyncReplicas;
      if (!closed && !role.isAfter(assigned)) {
        Role allowed = unlessLogIsAhead(assigned);
        TieredLeadership kept =
            newMode.tieredGeneration().equals(mode.tieredGeneration())
                ? tiered
                : TieredLeadership.NONE;
        mode = newMode;
        tiered = newMode.isTiered() ? kept.with(allowed) : kept;
        Role changed = tiered.admit(role, allowed);
        if (role.isBefore(changed)) {
          take(changed, callbacks);
        }
      }
      inSyncChanged(callbacks);
    });
  }

  /** A replica does not lead in an epoch below its log's. Only a new leadership takes its lock. */
  private Role unlessLogIsAhead(Role assigned) {
    if (!(assigned instanceof Role.Leader)
        || leading != null
        || log.latestEpoch().value() <= assigned.leaderEpoch()) {
      return assigned;
    }
    Role waiting = Role.Follower.ofNobody(assigned.leaderEpoch(), assigned.partitionEpoch());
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
   * Takes a tiered range that the log continues. A leader that has waited for it begins to lead.
   */
  void takeRange(int epoch, TieredRange committed) {
    change(callbacks -> {
      if (!tiered.isElectedIn(epoch)) {
        throw ReplicaErrors.notLeader(log.id());
      }
      tiered = tiered.with(epoch, committed);
      if (leading == null) {
        // An earlier leader has seen the tiered records replicated.
        highWatermark =
            Math.max(highWatermark, Math.min(committed.endOffset(), log.acknowledgedEnd()));
        take(tiered.elected().orElseThrow(), callbacks);
        inSyncChanged(callbacks);
      }
      callbacks.collect(listeners.all());
    });
  }

  void doubtRange() {
    change(_ -> tiered = new TieredLeadership(tiered.elected(), -1, tiered.range()));
  }

  /** Returns the log end. A mirror's log goes on in the source's epochs, as a follower's does. */
  private long beginEpoch(int epoch) {
    if (!mode.isMirrored()) {
      return log.assignEpochStart(epoch);
    }
    log.beginToFollow(epoch);
    return log.view().logEndOffset();
  }

  private void take(Role changed, Callbacks callbacks) {
    LeaderState leads = leading;
    boolean same = changed.leaderEpoch() == role.leaderEpoch();
    long now = context.clock().nanoTime();
    boolean changes = !same || role.isReadable() != changed.isReadable();
    switch (changed) {
      case Role.Leader leader when same && leads != null -> {
        leads.changed(leader, now);
        // A follower that is out of sync must be watched from now on.
        changes = true;
      }
      case Role.Leader leader -> {
        if (leads == null || leader.leaderEpoch() != leads.role().leaderEpoch() + 1) {
          refuse(Errors.NOT_LEADER_OR_FOLLOWER, callbacks);
          ledSince = leader.leaderEpoch();
        }
        long start = beginEpoch(leader.leaderEpoch());
        LeaderState begun = new LeaderState(log.id(), context.nodeId(), leader, start, now);
        if (leader.leaderEpoch() == epochInDoubt) {
          begun.doubtOthers();
          propose(begun.barrier(now, context::brokerEpoch), callbacks);
        }
        leading = begun;
      }
      case Role.Follower follower -> {
        if (!same || leads != null) {
          // The log comes first, so that no append of the old role can follow the change.
          log.beginToFollow(follower.leaderEpoch());
          if (leads != null) {
            lastLedNanos = context.clock().nanoTime();
          }
          leading = null;
          leaderWatermark = -1;
          refuse(Errors.NOT_LEADER_OR_FOLLOWER, callbacks);
        }
      }
    }
    // A truncation in the old role may have ended without having lowered the high watermark yet.
    highWatermark = Math.min(highWatermark, log.view().logEndOffset());
    role = changed;
    if (changes) {
      // Collected last: a listener that was added before has seen the old role.
      callbacks.collect(listeners.all());
    }
    LOG.atDebug()
        .addArgument(() -> log.id().topicPartition())
        .addArgument(changed::inWords)
        .log("{} {}");
    if (leading != null && leading.hasFollowers()) {
      context.isrProposer().watch(this);
    } else {
      context.isrProposer().unwatch(this);
    }
  }

  // --- as a follower

  /** Why the last fetch in the present role could not be used; empty if it could. */
  public Optional<String> fetchError() {
    return role instanceof Role.Follower ? fetchError : Optional.empty();
  }

  public void noteFetchError(Optional<String> error) {
    fetchError = error;
  }

  /** Whether a consumer has ever read here while another node led. */
  public boolean wasReadAsFollower() {
    return wasReadAsFollower;
  }

  void noteReadAsFollower() {
    wasReadAsFollower = true;
  }

  /** Takes the high watermark of the leader of this epoch. */
  public void followed(int epoch, long highWatermarkOfLeader) {
    change(callbacks -> {
      if (leading == null && role.leaderEpoch() == epoch) {
        leaderWatermark = highWatermarkOfLeader;
        advance(callbacks);
      }
    });
  }

  /** Brings the high watermark within the bounds of a log that was truncated. */
  public void truncated() {
    change(callbacks -> {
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

  /** After {@link #close}: the epoch in which more may be in the ISR than the image has, or -1. */
  public int epochInDoubt() {
    return epochInDoubt;
  }

  /** Refuses all requests from now on, also those that wait. */
  void close() {
    change(callbacks -> {
      closed = true;
      if (leading != null) {
        epochInDoubt = leading.hasFollowers() ? role.leaderEpoch() : -1;
      }
      role = Role.Follower.ofNobody(role.leaderEpoch(), role.partitionEpoch());
      tiered = tiered.with(role);
      leading = null;
      context.isrProposer().unwatch(this);
      advance(callbacks);
    });
  }
}
