package io.barnabas.replica.fetcher;

import io.barnabas.log.PartitionLog;
import io.barnabas.replica.link.LeaderConnector.FetchOrder;
import io.barnabas.replica.link.LeaderConnector.Wanted;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/**
 * The partitions to fetch from one leader, from round to round. A round only checks partitions
 * after an event, and those that wait. Changes without an event, such as a new log start, are found
 * by a check of all partitions once a second. Guarded by the fetcher's monitor.
 */
final class FetchPlan {
  private static final long LOOK_AT_ALL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The time limit of a fetch while a new log start is being written, because a client may wait for
   * the leader to learn it.
   */
  private static final int START_TO_TELL_MS = 10;

  /**
   * The time limit of a fetch while this node has records above the high watermark that it knows.
   * It needs a recent one if it becomes the leader or gets a consumer.
   */
  private static final int WATERMARK_MS = 100;

  private record Asked(FollowedPartition partition, Wanted wanted) {}

  private final int maxWaitMs;
  private final Map<TopicIdPartition, FollowedPartition> followed = new LinkedHashMap<>();
  private final Map<TopicIdPartition, Asked> asked = new HashMap<>();

  /** The partitions to check before the next round. */
  private final Set<TopicIdPartition> due = new LinkedHashSet<>();

  /** The partitions to check before every round, because they wait or may have to. */
  private final Set<TopicIdPartition> restless = new LinkedHashSet<>();

  /** The partitions for which fetches are limited to {@link #WATERMARK_MS}. */
  private final Set<TopicIdPartition> awaitingWatermark = new HashSet<>();

  // The changes that the next order contains.
  private final Map<TopicIdPartition, Wanted> changed = new LinkedHashMap<>();
  private final Set<TopicIdPartition> unwanted = new LinkedHashSet<>();

  /** The logs whose starts were raised since the last round, not yet durably. */
  private List<PartitionLog> raised = new ArrayList<>();

  private long allDueNanos;
  private int waitMs;

  FetchPlan(int maxWaitMs, long nowNanos) {
    this.maxWaitMs = maxWaitMs;
    waitMs = maxWaitMs;
    allDueNanos = nowNanos + LOOK_AT_ALL_NANOS;
  }

  /** Follows a partition. Returns false if it is already followed in this epoch or a later one. */
  boolean follow(FollowedPartition partition) {
    FollowedPartition before = followed.get(partition.id());
    if (before != null && before.leaderEpoch() >= partition.leaderEpoch()) {
      return false;
    }
    followed.put(partition.id(), partition);
    due.add(partition.id());
    return true;
  }

  void forget(TopicIdPartition id) {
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

  /** Whether the partition is still followed in this epoch. */
  boolean follows(FollowedPartition partition) {
    return partition.equals(followed.get(partition.id()));
  }

  /** The partition that the last round has fetched; null if it has not. */
  @Nullable FollowedPartition responded(TopicIdPartition id) {
    Asked last = asked.get(id);
    if (last == null) {
      return null;
    }
    due.add(id);
    return last.partition();
  }

  /** Prepares the next round. Returns false if there is nothing to fetch. */
  boolean look(long nowNanos) {
    if (nowNanos - allDueNanos >= 0) {
      allDueNanos = nowNanos + LOOK_AT_ALL_NANOS;
      due.addAll(followed.keySet());
    }
    due.addAll(restless);
    waitMs = maxWaitMs;
    due.forEach(id -> look(id, nowNanos));
    due.clear();
    if (!awaitingWatermark.isEmpty()) {
      waitMs = Math.min(waitMs, WATERMARK_MS);
    }
    return !asked.isEmpty();
  }

  private void look(TopicIdPartition id, long nowNanos) {
    FollowedPartition partition = followed.get(id);
    if (partition == null) {
      restless.remove(id);
      rest(id);
      return;
    }
    long pauseNanos = partition.notBeforeNanos() - nowNanos;
    if (pauseNanos > 0) {
      waitMs = Math.min(waitMs, 1 + (int) Math.min(maxWaitMs, pauseNanos / 1_000_000));
      restless.add(id);
      rest(id);
    } else if (!partition.log().isUsable() || partition.isHeldBack()) {
      restless.add(id);
      rest(id);
    } else {
      ask(partition);
      boolean hasStartToTell = partition.hasStartToTell();
      if (hasStartToTell) {
        waitMs = Math.min(waitMs, START_TO_TELL_MS);
      }
      if (hasStartToTell || partition.isThrottled()) {
        restless.add(id);
      } else {
        restless.remove(id);
      }
    }
  }

  private void rest(TopicIdPartition id) {
    awaitingWatermark.remove(id);
    if (asked.remove(id) != null) {
      changed.remove(id);
      unwanted.add(id);
    }
  }

  private void ask(FollowedPartition partition) {
    if (partition.raiseStart()) {
      raised.add(partition.log());
    }
    Wanted wanted = partition.wanted();
    if (partition.mustAskForWatermark()) {
      awaitingWatermark.add(partition.id());
    } else {
      awaitingWatermark.remove(partition.id());
    }
    Asked before = asked.put(partition.id(), new Asked(partition, wanted));
    if (before == null || !before.wanted().equals(wanted)) {
      unwanted.remove(partition.id());
      changed.put(partition.id(), wanted);
    }
  }

  /**
   * Takes the logs whose new starts must be written to disk soon, because the leader only learns
   * durable ones.
   */
  List<PartitionLog> takeRaised() {
    List<PartitionLog> taken = raised;
    raised = taken.isEmpty() ? taken : new ArrayList<>();
    return taken;
  }

  /** The time until further partitions may be due. */
  int waitMs() {
    return waitMs;
  }

  /** The order for the prepared round. */
  FetchOrder order(long brokerEpoch) {
    FetchOrder order =
        new FetchOrder(
            brokerEpoch, new ArrayList<>(changed.values()), new ArrayList<>(unwanted), waitMs);
    changed.clear();
    unwanted.clear();
    return order;
  }
}
