package io.barnabas.replica.fetcher;

import io.barnabas.log.LogView;
import io.barnabas.log.PartitionLog;
import io.barnabas.replica.Replica;
import io.barnabas.replica.TrafficCounters;
import io.barnabas.replica.link.LeaderConnector;
import io.barnabas.replica.link.LeaderConnector.FetchOrder;
import io.barnabas.replica.link.LeaderConnector.Fetched;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.world.Monitor;
import io.barnabas.world.RecentValues;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows one leader in some or all of its partitions, on a platform thread. Each round fetches
 * records, appends them and fsyncs them, so the next fetch tells the leader what is on disk. The
 * thread does as much as possible itself, because waking another one costs more than most steps.
 */
final class LeaderFetcher {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderFetcher.class);
  private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final int MOST_DOUBLINGS = 4;

  /** Newly followed partitions interrupt a waiting fetch, at most once in this time. */
  private static final long RESET_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** How often a fetcher without partitions uses its connection, so that it stays open. */
  private static final long KEEP_OPEN_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final World world;
  private final int leader;
  private final LeaderConnector.Line line;
  private final LongSupplier brokerEpoch;
  private final LogStartCheckpointer starts;
  private final LongAdder fetchedBytes;
  private final Monitor monitor;
  private final WorldThread thread;

  // Under the monitor.
  private final FetchPlan plan;
  private final RecentValues completedFetches;
  private int flushing;
  private boolean fetching;
  private boolean interrupted;
  private boolean stopped;

  /** Whether the connection stays open while there is nothing to fetch. */
  private boolean keepsOpen;

  /** Whether partitions were added during the present fetch, which does not include them. */
  private boolean missed;

  /** Whether a timer will interrupt the fetch. */
  private boolean timed;

  private long lastResetNanos;

  // Only the thread uses these.
  private final FetchFailureLog failureLog;

  /** The logs from {@link FetchPlan#takeRaised} for the next round. */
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
    plan = new FetchPlan(links.fetchWaitMaxMs(), now());
    completedFetches = new RecentValues(now());
    failureLog = new FetchFailureLog(leader);
    line = links.leaders().line(leader);
    monitor = world.threads().newMonitor();
    notBeforeNanos = now();
    keepOpenNanos = now();
    lastResetNanos = now() - RESET_NANOS;
    thread = world.threads().startPlatform("barnabas-follow-" + leader, this::run);
  }

  private long now() {
    return world.clock().nanoTime();
  }

  /** Follows a replica in this epoch. A waiting fetch is only interrupted by {@link #hurry}. */
  void follow(Replica replica, int leaderEpoch) {
    FollowedPartition partition = new FollowedPartition(replica, leaderEpoch, now());
    monitor.lock();
    try {
      if (!plan.follow(partition)) {
        return;
      }
      flushing++;
      missed |= fetching;
    } finally {
      monitor.unlock();
    }
    // Records that it appended as a leader may not be on disk yet.
    partition.log().whenFlushed(partition.log().view().logEndOffset(), this::flushed);
  }

  /**
   * Interrupts a waiting fetch once for all newly followed partitions. A leader without new records
   * would respond late, and a new leader cannot acknowledge records before its followers fetch.
   */
  void hurry() {
    long pauseNanos;
    monitor.lock();
    try {
      if (!missed || !fetching || stopped || timed) {
        return;
      }
      pauseNanos = lastResetNanos + RESET_NANOS - now();
      if (pauseNanos <= 0) {
        lastResetNanos = now();
        interrupted = true;
        missed = false;
      } else {
        timed = true;
      }
    } finally {
      monitor.unlock();
    }
    if (pauseNanos <= 0) {
      line.reset();
    } else {
      world.clock().schedule(pauseNanos, this::hurryNow);
    }
  }

  private void hurryNow() {
    monitor.lock();
    try {
      timed = false;
    } finally {
      monitor.unlock();
    }
    hurry();
  }

  /** Opens the connection now, because the broker is about to lead. */
  void expect() {
    monitor.lock();
    try {
      keepsOpen = true;
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
  }

  /** Stops following a partition. The response to a present fetch is ignored for it. */
  void forget(TopicIdPartition id) {
    monitor.runLocked(() -> plan.forget(id));
  }

  boolean isIdle() {
    return monitor.locked(plan::followsNothing);
  }

  int partitionCount() {
    return monitor.locked(plan::partitionCount);
  }

  FetcherStats following() {
    return monitor.locked(
        () -> new FetcherStats(plan.maxLagRecords(), completedFetches.perSecond(now())));
  }

  private void flushed() {
    monitor.lock();
    try {
      flushing--;
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
  }

  private void run() {
    for (Runnable step = next(); step != null; step = next()) {
      step.run();
    }
  }

  private void round(FetchOrder order) {
    starts.persist(raised);
    List<Fetched> response = fetch(order);
    if (response != null) {
      failures = 0;
      List<PartitionLog> changed = new ArrayList<>(response.size());
      response.forEach(fetched -> take(fetched, changed));
      PartitionLog.makeSafe(changed);
      failureLog.lasting(this::isFollowed, now()).ifPresent(LOG::warn);
    }
  }

  private void keepOpen() {
    try {
      line.keepOpen();
      endFetch(false);
    } catch (IOException e) {
      endFetch(true);
      // No partition needs this broker yet. The first fetch connects again, and warns if it fails.
      LOG.debug("Node {} cannot be reached ahead of its election", leader, e);
    }
    keepOpenNanos = now() + KEEP_OPEN_NANOS;
  }

  /** The response to a fetch; null if it failed. */
  private @Nullable List<Fetched> fetch(FetchOrder order) {
    try {
      List<Fetched> response = line.fetch(order);
      endFetch(false);
      return response;
    } catch (IOException e) {
      if (!endFetch(true)) {
        if (failures == 0) {
          LOG.warn(
              "Records cannot be fetched from node {}: {}. Trying again", leader, e.getMessage());
        }
        notBeforeNanos = now() + (FIRST_PAUSE_NANOS << Math.min(failures++, MOST_DOUBLINGS));
      }
      return null;
    }
  }

  /**
   * Ends a fetch. Returns whether a failure was expected, because this fetcher was interrupted or
   * stopped.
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
   * Takes the response for one partition.
   *
   * @param changed receives the partition's log if it has records to fsync
   */
  private void take(Fetched fetched, List<PartitionLog> changed) {
    FollowedPartition partition;
    monitor.lock();
    try {
      // A response from an earlier leader epoch of the partition is ignored.
      partition = plan.responded(fetched.id());
      if (partition == null) {
        return;
      }
      flushing++;
    } finally {
      monitor.unlock();
    }
    try {
      fetchedBytes.add(fetched.records().remaining());
      partition.take(fetched, now());
      failureLog.note(partition);
    } finally {
      LogView view = partition.log().view();
      if (view.acknowledgedEnd() < view.logEndOffset()) {
        changed.add(partition.log());
      }
      partition.log().whenFlushed(view.logEndOffset(), this::flushed);
    }
  }

  /** Waits for the next use of the connection; null at the end. */
  private @Nullable Runnable next() {
    monitor.lock();
    try {
      while (!stopped) {
        long now = now();
        if (flushing > 0) {
          monitor.await();
        } else if (notBeforeNanos - now > 0) {
          monitor.awaitUntil(notBeforeNanos);
        } else {
          if (plan.look(now)) {
            fetching = true;
            missed = false;
            raised = plan.takeRaised();
            FetchOrder order = plan.order(brokerEpoch.getAsLong());
            return () -> round(order);
          }
          if (!plan.followsNothing()) {
            // All partitions are paused, held back, or on a failed disk.
            monitor.awaitUntil(now + TimeUnit.MILLISECONDS.toNanos(plan.waitMs()));
          } else if (!keepsOpen) {
            monitor.await();
          } else if (keepOpenNanos - now > 0) {
            monitor.awaitUntil(keepOpenNanos);
          } else {
            fetching = true;
            missed = false;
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
    monitor.update(() -> stopped = true);
    line.close();
  }

  /** Waits until the thread has ended, after {@link #stop}. */
  void join() {
    thread.join();
  }
}
