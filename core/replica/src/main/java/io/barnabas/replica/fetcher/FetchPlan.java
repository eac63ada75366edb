package io.barnabas.replica.fetcher;

import io.barnabas.log.PartitionLog;
import io.barnabas.replica.link.LeaderConnector.FetchPosition;
import io.barnabas.replica.link.LeaderConnector.FetchSessionUpdate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/**
 * Decides which partitions a fetcher requests from its leader in each round, and computes the
 * changes since the previous request. To keep a round cheap, it checks only the partitions that had
 * an event or are waiting for something. A check of all partitions once a second finds changes
 * without an event, such as a new log start offset. A stream has a plan of its own. Guarded by the
 * monitor of the fetcher or the stream.
 */
final class FetchPlan {
  private static final long FULL_CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The longest wait of a fetch while a new log start offset is being made durable. It is short
   * because a DeleteRecords request may be waiting for the leader to learn that offset.
   */
  private static final int PENDING_LOG_START_WAIT_MS = 10;

  /**
   * The longest wait of a fetch while this follower has records above the high watermark that it
   * knows. It needs a recent high watermark in case it becomes the leader or gets a consumer.
   */
  private static final int HIGH_WATERMARK_POLL_MS = 100;

  private record Requested(FollowedPartition partition, FetchPosition wanted) {}

  private final int maxWaitMs;
  private final Map<TopicIdPartition, FollowedPartition> followed = new LinkedHashMap<>();
  private final Map<TopicIdPartition, Requested> requested = new HashMap<>();

  /** The partitions to check once, before the next round. */
  private final Set<TopicIdPartition> due = new LinkedHashSet<>();

  /**
   * The partitions to check before every round, because they are paused or throttled, or have a log
   * start offset to report.
   */
  private final Set<TopicIdPartition> checkedEveryRound = new LinkedHashSet<>();

  /**
   * The partitions with records above the known high watermark. While there is one, a fetch waits
   * at most {@link #HIGH_WATERMARK_POLL_MS}.
   */
  private final Set<TopicIdPartition> awaitingWatermark = new HashSet<>();

  /**
   * The partitions that the fetcher's stream has taken over. They are not fetched until it returns
   * them, not even in a new leader epoch, so that only one thread works on a log.
   */
  private final Set<TopicIdPartition> streamed = new HashSet<>();

  // The partitions to add, change or remove in the next request.
  private final Map<TopicIdPartition, FetchPosition> changed = new LinkedHashMap<>();
  private final Set<TopicIdPartition> unwanted = new LinkedHashSet<>();

  /** The logs whose start offsets were raised since the last round, and are not durable yet. */
  private List<PartitionLog> raised = new ArrayList<>();

  private long allDueNanos;
  private int waitMs;

  FetchPlan(int maxWaitMs, long nowNanos) {
    this.maxWaitMs = maxWaitMs;
    waitMs = maxWaitMs;
    allDueNanos = nowNanos + FULL_CHECK_INTERVAL_NANOS;
  }

  /**
   * Adds a partition. Returns false if it is already followed in the same or a later leader epoch.
   */
  boolean follow(FollowedPartition partition) {
    FollowedPartition before = followed.get(partition.id());
    if (before != null && before.leaderEpoch() >= partition.leaderEpoch()) {
      return false;
    }
    followed.put(partition.id(), partition);
    due.add(partition.id());
    return true;
  }

  void stopFollowing(TopicIdPartition id) {
    if (followed.remove(id) != null) {
      due.add(id);
    }
  }

  long maxLagRecords() {
    return followed.values().stream().mapToLong(FollowedPartition::lagRecords).max().orElse(0);
  }

  int partitionCount() {
    return followed.size();
  }

  boolean followsNothing() {
    return followed.isEmpty();
  }

  boolean isStreamed(TopicIdPartition id) {
    return streamed.contains(id);
  }

  int streamedCount() {
    return streamed.size();
  }

  /**
   * Fetches a partition again that the stream has returned. Returns false if it is no longer
   * followed.
   */
  boolean onReturnedByStream(TopicIdPartition id) {
    streamed.remove(id);
    due.add(id);
    return followed.containsKey(id);
  }

  /** Whether some partition waits for a pause, a throttle or a failed disk. */
  boolean hasWaitingPartitions() {
    return !checkedEveryRound.isEmpty();
  }

  /** Whether the partition is still followed in the same leader epoch. */
  boolean follows(FollowedPartition partition) {
    return partition.equals(followed.get(partition.id()));
  }

  /**
   * Marks a partition as having got a response, so that it is checked before the next round.
   * Returns its state as of the last request, or null if that request did not include it.
   */
  @Nullable FollowedPartition onResponse(TopicIdPartition id) {
    Requested last = requested.get(id);
    if (last == null) {
      return null;
    }
    due.add(id);
    return last.partition();
  }

  /**
   * Checks the partitions that are due, and so prepares the next request. Returns false if no
   * partition can be fetched now. The caller ensures that all appended records are durable.
   *
   * @param tryStream is offered each partition that could be fetched, and returns whether a stream
   *     has taken it over instead
   */
  boolean prepareRequest(long nowNanos, Predicate<FollowedPartition> tryStream) {
    if (nowNanos - allDueNanos >= 0) {
      allDueNanos = nowNanos + FULL_CHECK_INTERVAL_NANOS;
      due.addAll(followed.keySet());
    }
    due.addAll(checkedEveryRound);
    waitMs = maxWaitMs;
    due.forEach(id -> prepareRequest(id, nowNanos, tryStream));
    due.clear();
    if (!awaitingWatermark.isEmpty()) {
      waitMs = Math.min(waitMs, HIGH_WATERMARK_POLL_MS);
    }
    return !requested.isEmpty();
  }

  private void prepareRequest(
      TopicIdPartition id, long nowNanos, Predicate<FollowedPartition> tryStream) {
    FollowedPartition partition = followed.get(id);
    if (partition == null || streamed.contains(id)) {
      checkedEveryRound.remove(id);
      removeFromRequest(id);
      return;
    }
    long pauseNanos = partition.notBeforeNanos() - nowNanos;
    if (pauseNanos > 0) {
      waitMs = Math.min(waitMs, 1 + (int) Math.min(maxWaitMs, pauseNanos / 1_000_000));
      checkedEveryRound.add(id);
      removeFromRequest(id);
    } else if (!partition.log().isUsable() || partition.mustPause()) {
      checkedEveryRound.add(id);
      removeFromRequest(id);
    } else if (tryStream.test(partition)) {
      streamed.add(id);
      checkedEveryRound.remove(id);
      removeFromRequest(id);
    } else {
      addToRequest(partition);
      boolean hasStartToTell = partition.hasUnflushedLogStart();
      if (hasStartToTell) {
        waitMs = Math.min(waitMs, PENDING_LOG_START_WAIT_MS);
      }
      if (hasStartToTell || partition.isThrottled()) {
        checkedEveryRound.add(id);
      } else {
        checkedEveryRound.remove(id);
      }
    }
  }

  private void removeFromRequest(TopicIdPartition id) {
    awaitingWatermark.remove(id);
    if (requested.remove(id) != null) {
      changed.remove(id);
      unwanted.add(id);
    }
  }

  private void addToRequest(FollowedPartition partition) {
    if (partition.raiseLogStartToLeaders()) {
      raised.add(partition.log());
    }
    FetchPosition wanted = partition.nextFetchPosition();
    if (partition.mustPollHighWatermark()) {
      awaitingWatermark.add(partition.id());
    } else {
      awaitingWatermark.remove(partition.id());
    }
    Requested before = requested.put(partition.id(), new Requested(partition, wanted));
    if (before == null || !before.wanted().equals(wanted)) {
      unwanted.remove(partition.id());
      changed.put(partition.id(), wanted);
    }
  }

  /**
   * Returns and clears the list of logs whose start offsets were raised. The caller must make those
   * offsets durable, because only a durable one is reported to the leader.
   */
  List<PartitionLog> drainLogsWithRaisedStart() {
    List<PartitionLog> taken = raised;
    raised = taken.isEmpty() ? taken : new ArrayList<>();
    return taken;
  }

  /**
   * Returns how long the next fetch may wait, which is until a paused partition is due at the
   * latest.
   */
  int waitMs() {
    return waitMs;
  }

  /** Returns the prepared changes for the next request, and clears them. */
  FetchSessionUpdate takeRequest(long brokerEpoch) {
    FetchSessionUpdate order =
        new FetchSessionUpdate(
            brokerEpoch, new ArrayList<>(changed.values()), new ArrayList<>(unwanted), waitMs);
    changed.clear();
    unwanted.clear();
    return order;
  }
}
