package io.barnabas.replica.fetcher;

import io.barnabas.log.LogView;
import io.barnabas.log.PartitionLog;
import io.barnabas.replica.TrafficCounters;
import io.barnabas.replica.link.LeaderConnector.FetchSessionUpdate;
import io.barnabas.replica.link.StreamConnection;
import io.barnabas.replica.link.StreamConnection.StreamedPartition;
import io.barnabas.world.Monitor;
import io.barnabas.world.RecentValues;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the partitions that a {@link LeaderFetcher} has moved to a stream, on its own platform
 * thread, which ends with the stream's connection. Each round appends the responses that have
 * arrived, waits until they are durable, and only then reports the new positions. It never
 * truncates: a partition with any problem is returned to the fetcher, between two rounds.
 */
final class StreamFetcher {
  private static final Logger LOG = LoggerFactory.getLogger(StreamFetcher.class);

  /** The interval at which a stream without responses is checked for having ended. */
  private static final long IDLE_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * What a stream needs of its fetcher.
   *
   * @param brokerEpoch this node's broker epoch when the stream was started
   * @param onReturned gets the partitions that this stream no longer touches. It is called without
   *     the stream's monitor, which must never be held while the fetcher's is taken
   * @param onEnded runs once, when the stream has ended or has failed to open
   */
  record Owner(
      int leader,
      long brokerEpoch,
      int maxWaitMs,
      LogStartCheckpointer starts,
      Consumer<List<FollowedPartition>> onReturned,
      Runnable onEnded) {}

  private final World world;
  private final Owner owner;
  private final StreamConnection connection;
  private final LongAdder fetchedBytes;
  private final LongAdder streamedBytes;
  private final Monitor monitor;
  private final WorldThread thread;

  // The following fields are guarded by the monitor.
  private final FetchPlan plan;
  private final RecentValues rounds;
  private final Map<TopicIdPartition, FollowedPartition> subscribed = new LinkedHashMap<>();

  /** The partitions that are no longer subscribed, and are returned after the current round. */
  private final List<FollowedPartition> returning = new ArrayList<>();

  private int pendingFlushes;
  private boolean hasWork;
  private boolean isOpen;
  private boolean stopped;

  // Only the stream's thread uses the durations of the last two flushes.
  private long lastFlushNanos;
  private long previousFlushNanos;

  StreamFetcher(World world, Owner owner, StreamConnection connection) {
    this.world = world;
    this.owner = owner;
    this.connection = connection;
    fetchedBytes = world.counters().count(TrafficCounters.REPLICATION_IN);
    streamedBytes = world.counters().count(TrafficCounters.STREAMED_IN);
    plan = new FetchPlan(owner.maxWaitMs(), now());
    rounds = new RecentValues(now());
    monitor = world.threads().newMonitor();
    thread = world.threads().startPlatform("barnabas-stream-" + owner.leader(), this::run);
  }

  private long now() {
    return world.clock().nanoTime();
  }

  /**
   * Takes over a partition whose whole log is durable, until it is returned. Returns false if the
   * stream is not open.
   */
  boolean trySubscribe(FollowedPartition partition) {
    return monitor.locked(() -> {
      if (isOpen) {
        subscribed.put(partition.id(), partition);
        plan.follow(partition);
        hasWork = true;
        monitor.signalAll();
      }
      return isOpen;
    });
  }

  /**
   * Ends a partition's subscription, if it has one. No position is computed for it once this method
   * has returned, so another fetcher may then change its log.
   */
  void unsubscribe(TopicIdPartition id) {
    monitor.runLocked(() -> {
      FollowedPartition partition = subscribed.remove(id);
      if (partition != null) {
        plan.stopFollowing(id);
        returning.add(partition);
        hasWork = true;
        monitor.signalAll();
      }
    });
  }

  double roundsPerSecond() {
    return monitor.locked(() -> rounds.perSecond(now()));
  }

  private void run() {
    boolean wasOpen = false;
    try {
      connection.open(() -> monitor.update(() -> hasWork = true));
      wasOpen = true;
      monitor.runLocked(() -> isOpen = !stopped);
      while (awaitWork()) {
        flush(append(connection.takeResponses()));
        reportPositions();
      }
    } catch (IOException e) {
      if (wasOpen && !monitor.locked(() -> stopped)) {
        LOG.info(
            "The stream from node {} has ended: {}. Its partitions are fetched",
            owner.leader(),
            e.getMessage());
      } else {
        LOG.debug("There is no stream from node {}: {}", owner.leader(), e.getMessage());
      }
    } finally {
      owner.onEnded().run();
      owner.onReturned().accept(unsubscribeAll());
      connection.close();
    }
  }

  /** Waits for a response or a change of the subscriptions. Returns false if it was stopped. */
  private boolean awaitWork() {
    return monitor.locked(() -> {
      long deadlineNanos = now() + IDLE_CHECK_NANOS;
      while (!stopped && !hasWork && monitor.awaitUntil(deadlineNanos)) {}
      hasWork = false;
      rounds.add(now(), 1);
      return !stopped;
    });
  }

  /** Appends the entries' records, and returns the logs that must be flushed. */
  private List<PartitionLog> append(List<StreamedPartition> entries) {
    Set<PartitionLog> changed = new LinkedHashSet<>();
    for (StreamedPartition entry : entries) {
      FollowedPartition partition = findSubscribed(entry.fetched().id());
      if (partition != null) {
        append(partition, entry);
        LogView view = partition.log().view();
        if (view.acknowledgedEnd() < view.logEndOffset()) {
          changed.add(partition.log());
        }
      }
    }
    return List.copyOf(changed);
  }

  /** Returns the subscribed partition and marks its position as changed, or returns null. */
  private @Nullable FollowedPartition findSubscribed(TopicIdPartition id) {
    monitor.lock();
    try {
      return subscribed.containsKey(id) ? plan.onResponse(id) : null;
    } finally {
      monitor.unlock();
    }
  }

  private void append(FollowedPartition partition, StreamedPartition entry) {
    if (entry.endsSubscription()) {
      unsubscribe(partition.id());
      return;
    }
    int bytes = entry.fetched().records().remaining();
    fetchedBytes.add(bytes);
    streamedBytes.add(bytes);
    try {
      partition.applyStreamed(entry.fetched(), entry.previousEnd());
    } catch (ApiException | IOException e) {
      // If the problem lasts, the next fetch meets it and reports it.
      LOG.debug("{} returns from its stream to Fetch: {}", partition.id(), e.getMessage());
      unsubscribe(partition.id());
    }
  }

  /** Flushes the logs together, and waits until they are durable or have failed. */
  private void flush(List<PartitionLog> logs) {
    if (logs.isEmpty()) {
      return;
    }
    long beganNanos = now();
    monitor.runLocked(() -> pendingFlushes += logs.size());
    logs.forEach(log -> log.whenFlushed(log.view().logEndOffset(), this::onFlushed));
    PartitionLog.flushForAcknowledgement(logs);
    monitor.runLocked(() -> {
      while (!stopped && pendingFlushes > 0) {
        monitor.await();
      }
    });
    previousFlushNanos = lastFlushNanos;
    lastFlushNanos = now() - beganNanos;
  }

  private void onFlushed() {
    monitor.update(() -> pendingFlushes--);
  }

  /** Sends the changed positions, and returns the unsubscribed partitions to the fetcher. */
  private void reportPositions() {
    FetchSessionUpdate update;
    List<PartitionLog> raised;
    List<FollowedPartition> returned;
    monitor.lock();
    try {
      if (stopped) {
        // The wait for the flush may have been cut short.
        return;
      }
      plan.prepareRequest(now(), _ -> false);
      raised = plan.drainLogsWithRaisedStart();
      update = plan.takeRequest(owner.brokerEpoch());
      // The plan also removes a partition by itself if its log has failed.
      update.removed().forEach(this::unsubscribe);
      returned = takeReturning();
    } finally {
      monitor.unlock();
    }
    owner.starts().persist(raised);
    // The shorter of two flushes is used, so that a single slow fsync does not count.
    connection.send(update, Math.min(lastFlushNanos, previousFlushNanos));
    if (!returned.isEmpty()) {
      owner.onReturned().accept(returned);
    }
  }

  /** Refuses new subscriptions, ends all others, and returns the partitions to give back. */
  private List<FollowedPartition> unsubscribeAll() {
    return monitor.locked(() -> {
      isOpen = false;
      List.copyOf(subscribed.keySet()).forEach(this::unsubscribe);
      return takeReturning();
    });
  }

  private List<FollowedPartition> takeReturning() {
    List<FollowedPartition> taken = List.copyOf(returning);
    returning.clear();
    return taken;
  }

  /** Ends the stream after the current round. It never waits. */
  void requestStop() {
    monitor.update(() -> {
      stopped = true;
      isOpen = false;
    });
  }

  /** Ends the stream, and waits until its thread has ended. */
  void stopAndJoin() {
    requestStop();
    connection.close();
    thread.join();
  }

  boolean hasEnded() {
    return !thread.isAlive();
  }
}
