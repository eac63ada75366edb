package io.barnabas.replica.fetcher;

import io.barnabas.log.LogView;
import io.barnabas.log.PartitionLog;
import io.barnabas.replica.Replica;
import io.barnabas.replica.TrafficCounters;
import io.barnabas.replica.link.LeaderConnector;
import io.barnabas.replica.link.LeaderConnector.FetchSessionUpdate;
import io.barnabas.replica.link.LeaderConnector.FetchedPartition;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.replica.link.StreamConnection;
import io.barnabas.world.Monitor;
import io.barnabas.world.RecentValues;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches some or all of the partitions that this node follows from one leader, on its own platform
 * thread. Each round fetches records, appends them and waits until they are durable, so the next
 * fetch offset tells the leader what is on disk. The thread does most steps itself, because waking
 * another thread would cost more than they do.
 *
 * <p>Between two rounds, in-sync partitions may move to the fetcher's {@link StreamFetcher}.
 */
final class LeaderFetcher {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderFetcher.class);
  private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final int MAX_BACKOFF_DOUBLINGS = 4;

  /**
   * The shortest time between two interruptions of a waiting fetch for newly followed partitions.
   * Each interruption costs a new connection.
   */
  private static final long MIN_INTERRUPT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /**
   * The interval at which a fetcher with nothing to fetch sends a request, to keep its connection
   * open.
   */
  private static final long KEEP_OPEN_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final World world;
  private final int leader;
  private final LeaderConnector.FetchConnection connection;
  private final LongSupplier brokerEpoch;
  private final LogStartCheckpointer starts;
  private final int maxWaitMs;
  private final LongAdder fetchedBytes;
  private final LongAdder fallbacks;
  private final Monitor monitor;
  private final WorldThread thread;

  // The following fields are guarded by the monitor.
  private final FetchPlan plan;
  private final RecentValues completedFetches;
  private final RetryPause streamPause;
  private @Nullable StreamFetcher stream;
  private int pendingFlushes;
  private boolean fetching;
  private boolean interrupted;
  private boolean stopped;

  /**
   * Whether the connection is kept open while there is nothing to fetch, because the broker is
   * expected to become a leader.
   */
  private boolean keepsOpen;

  /** Whether partitions were added after the fetch in flight was sent. */
  private boolean hasUnrequestedPartitions;

  /** Whether a timer is scheduled to interrupt the fetch in flight. */
  private boolean isInterruptScheduled;

  private long lastResetNanos;

  // Only the fetcher's thread uses the following fields.
  private final FetchFailureLog failureLog;

  /** The logs with a raised start offset that the next round must make durable. */
  private List<PartitionLog> raised = List.of();

  private int failures;
  private long notBeforeNanos;
  private long keepOpenNanos;

  LeaderFetcher(
      World world,
      int leader,
      ReplicaLinks links,
      LongSupplier brokerEpoch,
      LogStartCheckpointer starts) {
    this.world = world;
    this.leader = leader;
    this.brokerEpoch = brokerEpoch;
    this.starts = starts;
    fetchedBytes = world.counters().count(TrafficCounters.REPLICATION_IN);
    fallbacks = world.counters().count(TrafficCounters.STREAM_FALLBACKS);
    maxWaitMs = links.fetchWaitMaxMs();
    plan = new FetchPlan(maxWaitMs, now());
    streamPause = new RetryPause(now());
    completedFetches = new RecentValues(now());
    failureLog = new FetchFailureLog(leader);
    connection = links.leaders().connectionTo(leader);
    monitor = world.threads().newMonitor();
    notBeforeNanos = now();
    keepOpenNanos = now();
    lastResetNanos = now() - MIN_INTERRUPT_INTERVAL_NANOS;
    thread = world.threads().startPlatform("barnabas-follow-" + leader, this::run);
  }

  private long now() {
    return world.clock().nanoTime();
  }

  /**
   * Adds a replica's partition to this fetcher, in the given leader epoch. It does not interrupt a
   * waiting fetch; the caller does that once for all partitions with {@link
   * #refetchForNewPartitions}.
   */
  void follow(Replica replica, int leaderEpoch) {
    FollowedPartition partition = new FollowedPartition(replica, leaderEpoch, now());
    monitor.lock();
    try {
      if (!plan.follow(partition)) {
        return;
      }
      pendingFlushes++;
      hasUnrequestedPartitions |= fetching && !plan.isStreamed(partition.id());
      if (stream != null) {
        stream.unsubscribe(partition.id());
      }
    } finally {
      monitor.unlock();
    }
    // Records that the replica has appended as the leader may not be durable yet, so the first
    // fetch waits for their flush.
    partition.log().whenFlushed(partition.log().view().logEndOffset(), this::onFlushed);
  }

  /**
   * Interrupts the fetch in flight if partitions were added since it was sent. A leader without new
   * records would respond late, and a new leader cannot acknowledge records until its followers
   * fetch from it.
   */
  void refetchForNewPartitions() {
    long pauseNanos;
    monitor.lock();
    try {
      if (!hasUnrequestedPartitions || !fetching || stopped || isInterruptScheduled) {
        return;
      }
      pauseNanos = lastResetNanos + MIN_INTERRUPT_INTERVAL_NANOS - now();
      if (pauseNanos <= 0) {
        lastResetNanos = now();
        interrupted = true;
        hasUnrequestedPartitions = false;
      } else {
        isInterruptScheduled = true;
      }
    } finally {
      monitor.unlock();
    }
    if (pauseNanos <= 0) {
      connection.reset();
    } else {
      world.clock().schedule(pauseNanos, this::onInterruptTimer);
    }
  }

  private void onInterruptTimer() {
    monitor.runLocked(() -> isInterruptScheduled = false);
    refetchForNewPartitions();
  }

  /**
   * Opens the connection now and keeps it open, because the broker is expected to become a leader.
   */
  void preconnect() {
    monitor.update(() -> keepsOpen = true);
  }

  /** Stops fetching a partition from the next round on. */
  void stopFollowing(TopicIdPartition id) {
    monitor.runLocked(() -> {
      plan.stopFollowing(id);
      if (stream != null) {
        stream.unsubscribe(id);
        if (plan.followsNothing()) {
          stream.requestStop();
        }
      }
    });
  }

  /**
   * Moves a partition to the stream if both are ready for that, and starts a stream if there should
   * be one. The caller holds the monitor, between two rounds.
   */
  private boolean tryStream(FollowedPartition partition, long now) {
    if (!streamPause.isOver(now) || !partition.mayStream(now)) {
      return false;
    }
    if (stream == null || stream.hasEnded()) {
      stream = startStream(now);
      return false;
    }
    partition.subscriptionPause().recordAttemptBegan(now);
    return stream.trySubscribe(partition);
  }

  private @Nullable StreamFetcher startStream(long now) {
    long epoch = brokerEpoch.getAsLong();
    Optional<StreamConnection> wanted = connection.newStream(epoch);
    if (wanted.isEmpty()) {
      streamPause.recordAttemptSkipped(now);
      return null;
    }
    streamPause.recordAttemptBegan(now);
    Runnable onEnded = () -> monitor.runLocked(() -> streamPause.recordAttemptEnded(now()));
    var owner =
        new StreamFetcher.Owner(leader, epoch, maxWaitMs, starts, this::onReturned, onEnded);
    return new StreamFetcher(world, owner, wanted.get());
  }

  /** Fetches the partitions again that the stream has returned, once their logs are durable. */
  private void onReturned(List<FollowedPartition> returned) {
    List<PartitionLog> resumed = new ArrayList<>();
    monitor.runLocked(() -> {
      for (FollowedPartition partition : returned) {
        if (plan.onReturnedByStream(partition.id())) {
          resumed.add(partition.log());
          pendingFlushes++;
          hasUnrequestedPartitions |= fetching;
          partition.subscriptionPause().recordAttemptEnded(now());
          fallbacks.add(plan.follows(partition) ? 1 : 0);
        }
      }
    });
    resumed.forEach(log -> log.whenFlushed(log.view().logEndOffset(), this::onFlushed));
    refetchForNewPartitions();
  }

  boolean isIdle() {
    return monitor.locked(plan::followsNothing);
  }

  int partitionCount() {
    return monitor.locked(plan::partitionCount);
  }

  FetcherStats stats() {
    return monitor.locked(() ->
        new FetcherStats(
            plan.maxLagRecords(),
            completedFetches.perSecond(now()) + (stream == null ? 0 : stream.roundsPerSecond()),
            plan.streamedCount()));
  }

  private void onFlushed() {
    monitor.lock();
    try {
      pendingFlushes--;
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
  }

  private void run() {
    for (Runnable step = awaitNextRequest(); step != null; step = awaitNextRequest()) {
      step.run();
    }
  }

  private void runFetchRound(FetchSessionUpdate order) {
    starts.persist(raised);
    List<FetchedPartition> response = fetch(order);
    if (response != null) {
      failures = 0;
      List<PartitionLog> changed = new ArrayList<>(response.size());
      response.forEach(fetched -> applyResponse(fetched, changed));
      PartitionLog.flushForAcknowledgement(changed);
      failureLog.takeWarningIfFailuresPersist(this::isFollowed, now()).ifPresent(LOG::warn);
    }
  }

  private void keepOpen() {
    try {
      connection.keepOpen();
      endFetch(false);
    } catch (IOException e) {
      endFetch(true);
      // No partition needs this connection yet. The first fetch connects again, and warns if that
      // fails.
      LOG.debug("Node {} cannot be reached ahead of a fetch", leader, e);
    }
    keepOpenNanos = now() + KEEP_OPEN_NANOS;
  }

  /**
   * Sends a fetch request and waits for the response. After a failure it sets the backoff and
   * returns null.
   */
  private @Nullable List<FetchedPartition> fetch(FetchSessionUpdate order) {
    try {
      List<FetchedPartition> response = connection.fetch(order);
      endFetch(false);
      return response;
    } catch (IOException e) {
      if (!endFetch(true)) {
        if (failures == 0) {
          LOG.warn(
              "Records cannot be fetched from node {}: {}. Trying again", leader, e.getMessage());
        }
        notBeforeNanos = now() + (FIRST_PAUSE_NANOS << Math.min(failures++, MAX_BACKOFF_DOUBLINGS));
      }
      return null;
    }
  }

  /**
   * Records the end of a request. Returns whether a failure was to be expected, because the request
   * was interrupted or the fetcher was stopped.
   */
  private boolean endFetch(boolean failed) {
    monitor.lock();
    try {
      fetching = false;
      completedFetches.add(now(), failed ? 0 : 1);
      boolean expected = interrupted || stopped;
      interrupted &= !failed;
      return expected;
    } finally {
      monitor.unlock();
    }
  }

  private boolean isFollowed(FollowedPartition partition) {
    monitor.lock();
    try {
      return plan.follows(partition);
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Applies one partition's part of a fetch response to its log.
   *
   * @param changed receives the partition's log if it has records to flush
   */
  private void applyResponse(FetchedPartition fetched, List<PartitionLog> changed) {
    FollowedPartition partition;
    monitor.lock();
    try {
      // A response for a partition that the last request did not name is ignored.
      partition = plan.onResponse(fetched.id());
      if (partition == null) {
        return;
      }
      pendingFlushes++;
    } finally {
      monitor.unlock();
    }
    try {
      fetchedBytes.add(fetched.records().remaining());
      partition.applyResponse(fetched, now());
      failureLog.recordOutcome(partition);
    } finally {
      LogView view = partition.log().view();
      if (view.acknowledgedEnd() < view.logEndOffset()) {
        changed.add(partition.log());
      }
      partition.log().whenFlushed(view.logEndOffset(), this::onFlushed);
    }
  }

  /**
   * Waits until the previous round's records are durable and a request is due, and returns the step
   * that sends it. Returns null when the fetcher is stopped.
   */
  private @Nullable Runnable awaitNextRequest() {
    monitor.lock();
    try {
      while (!stopped) {
        long now = now();
        if (pendingFlushes > 0) {
          monitor.await();
        } else if (notBeforeNanos - now > 0) {
          monitor.awaitUntil(notBeforeNanos);
        } else {
          if (plan.prepareRequest(now, partition -> tryStream(partition, now))) {
            fetching = true;
            hasUnrequestedPartitions = false;
            raised = plan.drainLogsWithRaisedStart();
            FetchSessionUpdate order = plan.takeRequest(brokerEpoch.getAsLong());
            return () -> runFetchRound(order);
          }
          if (plan.hasWaitingPartitions()) {
            monitor.awaitUntil(now + TimeUnit.MILLISECONDS.toNanos(plan.waitMs()));
          } else if (!keepsOpen && plan.followsNothing()) {
            monitor.await();
          } else if (keepOpenNanos - now > 0) {
            monitor.awaitUntil(keepOpenNanos);
          } else {
            fetching = true;
            hasUnrequestedPartitions = false;
            return this::keepOpen;
          }
        }
      }
      return null;
    } finally {
      monitor.unlock();
    }
  }

  void stop() {
    monitor.update(() -> {
      stopped = true;
      if (stream != null) {
        stream.requestStop();
      }
    });
    connection.close();
  }

  /** Waits until the fetcher's threads have ended. Call {@link #stop} first. */
  void join() {
    thread.join();
    monitor.locked(() -> Optional.ofNullable(stream)).ifPresent(StreamFetcher::stopAndJoin);
  }
}
